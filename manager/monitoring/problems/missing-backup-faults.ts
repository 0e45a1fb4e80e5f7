import { listSome } from '#base/list-some.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import { serviceSubject, stackSubject, type Fault, type ProblemSubject } from '#model/monitoring/problem.js'
import { backupSettings } from '#model/settings/backup-settings.js'
import type { Service } from '#model/service.js'
import {
  describeLeftOut,
  listMissingBackups,
  namesOfMissing,
  type GapReason,
  type MissingBackup,
} from '../../stack-copies/rules/missing-backups.js'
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
    const leftOut = new Set(tx.get('stackBackup', stack)?.last?.leftOut.map(({ service }) => service))
    const services = all.filter(({ spec }) => spec.task.container?.mounts.length || leftOut.has(spec.name))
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
  const gap = missing.find(({ reason }) => reason)
  if (gap?.reason) {
    const message = `The backups of ${subject.name} leave out ${leftOut}.`
    return [{ ...fault, message, remedy: adviseGap(gap, gap.reason, stack === wholeSwarm, optOut) }]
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

function adviseGap(
  { name, target = '' }: MissingBackup,
  reason: GapReason,
  isOutside: boolean,
  optOut: string,
): string {
  const setPath = (value: string): string =>
    isOutside
      ? `give the service the label ${backupSettings.paths.label}=${JSON.stringify({ [target]: value === 'on' ? '@daily' : value })}`
      : `add "x-backup: {paths: {${name}: ${value}}}" to the Compose file`
  const ask = name.startsWith('/') || isOutside ? setPath('on') : 'give the volume "x-backup: on"'
  const remedies: Record<GapReason, string> = {
    'too-large': `Mount its subdirectories one by one, or use another tool for it, and opt out with ${optOut}.`,
    'not-permitted': `Have an admin grant the volume, bind the link's target, or opt out with ${optOut}.`,
    'read-only': `To save it, ${ask}. To do without it, write off there.`,
    system: `Bind the directories with data by their own paths, and ${setPath('off')}.`,
    unpinned: 'Push the image to a registry, or load it on a manager and deploy again.',
  }
  return remedies[reason]
}
