import type { Finding } from '#model/monitoring/doctor-report.js'
import { isCache } from '../../data/rules/own-files.js'
import { findBackupPlace } from '../../stack-copies/rules/place.js'
import { wantsBackups } from '../../stack-copies/rules/policy.js'
import type { ReadTx } from '../../store/store.js'
import type { NodeAnswers } from './node-answers.js'

/** Only the managers know whether such a finding of a node counts. */
export const isAboutUnsavedData = ({ Code }: Finding): boolean =>
  Code === 'container-backup-missing' || Code === 'database-outside-volumes'

/** Drops the findings about data that nobody expects in a backup. */
export function reviewUnsaved(tx: ReadTx, given: NodeAnswers): NodeAnswers {
  const answers = new Map(given)
  for (const [nodeId, answer] of given) {
    if (typeof answer === 'string' || !answer.report.Findings.some(isAboutUnsavedData)) continue
    const Findings = answer.report.Findings.filter((one) => !isAboutUnsavedData(one) || counts(tx, one))
    answers.set(nodeId, { ...answer, report: { ...answer.report, Findings } })
  }
  return answers
}

function counts(tx: ReadTx, { Code, Subject, Key = '' }: Finding): boolean {
  // Until the swarm has backups, being a service would not protect a container.
  if (Code === 'container-backup-missing') return findBackupPlace(tx) !== undefined
  const service = tx.get('service', Subject?.ID ?? '')
  return service !== undefined && !isCache(service.spec, Key) && wantsBackups(tx, service)
}
