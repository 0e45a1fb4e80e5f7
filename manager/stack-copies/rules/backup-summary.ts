import type { BackupSummary } from '#model/backups/backup-summary.js'
import { newestBackupOf, wholeSwarm, type StackBackupRecord } from '#model/backups/stack-backup-record.js'
import { backupStatusOf, type BackupStatus } from '#model/data/backup-status.js'
import type { Service } from '#model/service.js'
import { encodeCopySummary, summarizeCopy } from '#model/stacks/copy-summary.js'
import { holdsBackup } from './backup-hold.js'
import { listMissingBackups, namesOfMissing } from './missing-backups.js'
import { findBackupPlace } from './place.js'
import { backupPolicyOf } from './policy.js'
import { findRunningRestore } from './restores.js'
import { toHeldStatus, withoutHeldTime } from '../../activities/rules/schedule-hold.js'
import { sealOf } from '../../stacks/rules/seal.js'
import type { ReadTx } from '../../store/store.js'

export function stackBackupStatusOf(tx: ReadTx, record: StackBackupRecord, nowMs: number): BackupStatus {
  const [{ schedule }, last] = [record, newestBackupOf(record)]
  // A partial backup must not make a stack look freshly saved.
  const whole = last && last.wholeAtMs !== 0 ? { ...last, timeMs: last.wholeAtMs ?? last.timeMs } : undefined
  const status = backupStatusOf(withoutHeldTime(tx, schedule), whole, nowMs)
  return holdsBackup(tx, record.id) ? toHeldStatus(status) : status
}

/** Undefined until `skep backup setup` has run. */
export function findSwarmBackupStatus(tx: ReadTx, nowMs: number): BackupStatus | undefined {
  const record = tx.get('stackBackup', wholeSwarm)
  return record && stackBackupStatusOf(tx, record, nowMs)
}

/** For a service outside stacks, pass `wholeSwarm` and that service. */
export function summarizeBackups(tx: ReadTx, stack: string, services: Service[], nowMs: number): BackupSummary {
  const restoring = findRunningRestore(tx, stack) && { IsRestoring: true }
  const seal = sealOf(tx, stack)
  if (seal) return { State: 'off', Missing: [], Copy: encodeCopySummary(summarizeCopy(stack, seal)), ...restoring }
  if (backupPolicyOf(tx, stack, services).schedule === undefined) return { State: 'off', Missing: [], ...restoring }
  const record = tx.get('stackBackup', stack)
  const status = record && stackBackupStatusOf(tx, record, nowMs)
  // A damaged repository shows in the swarm's check, and spoils the backups of every stack.
  const ofSwarm = findSwarmBackupStatus(tx, nowMs)
  const { State, Error: error } = (ofSwarm?.Damaged ? ofSwarm : status) ?? {}
  const test = tx.get('backupDrill', stack)?.last
  return {
    State: State ?? (findBackupPlace(tx) ? 'waiting' : 'none'),
    ...(status?.LastTime !== undefined && { LastTime: status.LastTime }),
    ...(error !== undefined && { Error: error }),
    Missing: namesOfMissing(listMissingBackups(tx, stack, services, nowMs)),
    ...(test && {
      Test: {
        Passed: test.outcome === 'passed',
        Time: new Date(test.timeMs).toISOString(),
        Seconds: Math.ceil(test.durationMs / 1000),
      },
    }),
    ...restoring,
  }
}
