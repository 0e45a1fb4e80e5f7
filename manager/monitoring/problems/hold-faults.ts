import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import { describeLateBackup } from '#model/data/backup-status.js'
import { swarmSubject, type Fault } from '#model/monitoring/problem.js'
import { holdsSchedules, scheduleHoldRemedy, scheduleHoldText } from '../../activities/rules/schedule-hold.js'
import { stackBackupStatusOf } from '../../stack-copies/rules/backup-summary.js'
import type { ReadTx } from '../../store/store.js'

/** The hold of a restored swarm is a warning. The backups that it has made overdue are one problem. */
export function holdFaults(tx: ReadTx, nowMs: number): Fault[] {
  if (!holdsSchedules(tx)) return []
  const cause = asSentence(scheduleHoldText)
  const warning: Fault = { code: 'schedules-held', subject: swarmSubject, level: 'warning', message: cause }
  const [first, ...others] = tx
    .list('stackBackup')
    .map((record) => ({
      name: record.id === wholeSwarm ? 'the swarm' : `stack ${record.id}`,
      status: stackBackupStatusOf(tx, record, nowMs),
    }))
    .filter(({ status }) => status.State === 'held' && status.OverdueSince !== undefined)
    .sort((a, b) => a.name.localeCompare(b.name))
  if (!first) return [warning]
  const rest = others.length > 0 ? ` The backups of ${listSome(others.map(({ name }) => name))} are late too.` : ''
  const message = `The backup of ${first.name} ${describeLateBackup(first.status)}${rest} ${cause}`
  return [
    warning,
    { code: 'backup-late', subject: swarmSubject, level: 'problem', message, remedy: asSentence(scheduleHoldRemedy) },
  ]
}
