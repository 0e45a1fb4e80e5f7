import type { ScheduleState } from '#model/data/backup-record.js'
import type { BackupStatus } from '#model/data/backup-status.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/*
 * A restored swarm runs no schedule and deletes no backup until it is told to, because the old swarm may still live. Only
 * the backups of a recovered one go on: see `holdsBackup`.
 */

export const scheduleHoldText = 'this swarm was restored from a backup, and its schedules are paused'
export const scheduleHoldRemedy = 'once the old swarm is off for good, run "skep swarm resume"'

export function holdsSchedules(tx: ReadTx): boolean {
  return tx.list('cluster')[0]?.scheduleHold?.isHeld === true
}

/** When the last hold ended, or 0. Nothing counts as late from before that time. */
export function schedulesResumedAtMs(tx: ReadTx): number {
  const hold = tx.list('cluster')[0]?.scheduleHold
  return hold && !hold.isHeld ? hold.changedAtMs : 0
}

/** A hold begins anew even if the restored state was saved during an earlier one. */
export function setScheduleHold(tx: WriteTx, isHeld: boolean, nowMs: number): void {
  const [cluster] = tx.list('cluster')
  if (cluster && (isHeld || holdsSchedules(tx)))
    tx.update('cluster', { ...cluster, scheduleHold: { isHeld, changedAtMs: nowMs } })
}

/**
 * A recovery takes time, so only a backup that is missed after the hold has begun is overdue. After the hold, that backup
 * is due at once, and has its usual time again.
 */
export function withoutHeldTime(tx: ReadTx, state: ScheduleState): ScheduleState {
  return { ...state, goodMs: Math.max(state.goodMs, tx.list('cluster')[0]?.scheduleHold?.changedAtMs ?? 0) }
}

/** The error may be that of the old swarm. A held backup ages like any other. */
export function toHeldStatus({ NextTime: _next, Error: _error, ...known }: BackupStatus): BackupStatus {
  return { ...known, State: 'held' }
}
