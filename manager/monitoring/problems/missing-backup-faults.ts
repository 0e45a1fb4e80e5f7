import { listSome } from '#base/list-some.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import { serviceSubject, stackSubject, type Fault, type ProblemSubject } from '#model/monitoring/problem.js'
import type { Service } from '#model/service.js'
import { describeLeftOut, listMissingBackups, namesOfMissing } from '../../stack-copies/rules/missing-backups.js'
import { findBackupPlace } from '../../stack-copies/rules/place.js'
import { groupSavedServices } from '../../stack-copies/rules/policy.js'
import type { Steps } from '../../store/steps.js'
import type { ReadTx } from '../../store/store.js'

/** Doctor warns at once. A service that is just being set up or tried gets no stored problem, and so no event. */
const newServiceMs = 3_600_000

/** One warning for each stack, and for each service outside stacks, that has data without a backup. */
export function* missingBackupFaults(tx: ReadTx, nowMs: number): Steps<Fault[]> {
  const faults: Fault[] = []
  for (const [stack, all] of groupSavedServices(tx)) {
    const services = all.filter(({ spec }) => spec.task.container?.mounts.length)
    const subjects: [ProblemSubject, Service[]][] =
      stack === wholeSwarm ? services.map((one) => [serviceSubject(one), [one]]) : [[stackSubject(stack), services]]
    for (const [subject, own] of subjects) {
      yield
      faults.push(...judgeSubject(tx, stack, subject, own, nowMs))
    }
  }
  return faults
}

function judgeSubject(tx: ReadTx, stack: string, subject: ProblemSubject, services: Service[], nowMs: number): Fault[] {
  const missing = listMissingBackups(tx, stack, services, nowMs)
  if (missing.length === 0) return []
  const fault = { code: 'backup-missing', subject, level: 'warning' } as const
  const optOut = stack === wholeSwarm ? 'the label skep.backup=off' : 'x-backup in the Compose file'
  const leftOut = describeLeftOut(missing)
  if (leftOut !== undefined) {
    const cure =
      missing.find(({ reason }) => reason)?.reason === 'too-large'
        ? "Make room in that node's data directory"
        : "Have an admin grant the volume, bind the link's target"
    const message = `The backups of ${subject.name} leave out ${leftOut}.`
    return [{ ...fault, message, remedy: `${cure}, or opt out with ${optOut}.` }]
  }
  const backup = missing.some(({ isOutdated }) => isOutdated) ? 'recent backup' : 'backup'
  const message = `${subject.name} has no ${backup} of ${listSome(namesOfMissing(missing))}`
  if (!findBackupPlace(tx)) {
    const remedy = `Run "skep backup setup REPOSITORY --recovery-file FILE", or opt out with ${optOut}.`
    const isPassing = missing.every(({ service }) => nowMs - service.meta.createdAtMs < newServiceMs)
    return [{ ...fault, message: `${message}.`, remedy, isPassing }]
  }
  // A backup that fails is a problem of its own.
  if (tx.get('stackBackup', stack)?.schedule.error) return []
  return [{ ...fault, message: `${message} yet.`, remedy: 'Wait for its first backup, which is due.', isPassing: true }]
}
