import type { ScheduleState } from '#model/data/backup-record.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/* A swarm that was restored from a backup runs nothing on a schedule until it is told to: the old swarm may still live. */

export const scheduleHoldText = 'this swarm was restored from a backup, and makes no scheduled backups'
export const scheduleHoldRemedy = 'once the old swarm is off for good, run "skep swarm resume"'

/** Whether no schedule may run. Nothing is overdue meanwhile. */
export function holdsSchedules(tx: ReadTx): boolean {
  return tx.list('cluster')[0]?.scheduleHold?.isHeld === true
}

/** When the last hold ended, or 0. Nothing counts as late from before that time. */
export function schedulesResumedAtMs(tx: ReadTx): number {
  const hold = tx.list('cluster')[0]?.scheduleHold
  return hold && !hold.isHeld ? hold.changedAtMs : 0
}

/** Begins or ends the hold, unless that is its state already. */
export function setScheduleHold(tx: WriteTx, isHeld: boolean, nowMs: number): void {
  const [cluster] = tx.list('cluster')
  if (cluster && holdsSchedules(tx) !== isHeld)
    tx.update('cluster', { ...cluster, scheduleHold: { isHeld, changedAtMs: nowMs } })
}

/** The backup that a hold has kept back is due at once, but not overdue. */
export function withoutHeldTime(tx: ReadTx, state: ScheduleState): ScheduleState {
  return { ...state, goodMs: Math.max(state.goodMs, schedulesResumedAtMs(tx)) }
}
