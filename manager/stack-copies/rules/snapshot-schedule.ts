/* Decides when a stack gets a snapshot by the clock. */
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { scheduleOff } from '#model/data/backup-labels.js'
import { backupSettings } from '#model/settings/backup-settings.js'
import { valueOf } from '#model/settings/setting.js'
import { sealOf } from '../../stacks/rules/seal.js'
import type { ReadTx } from '../../store/store.js'
import { listSavedServices } from './policy.js'
import { findDeployedSinceMs } from './removed-stacks.js'
import { listLostHosts } from './snapshot-hosts.js'
import { isRegular, listSnapshots } from './snapshots.js'

export const hourMs = 3_600_000

export function wantsHourlySnapshots(tx: ReadTx, stack: string): boolean {
  const services = listSavedServices(tx, stack)
  const isOff = services.some(({ spec }) => valueOf(backupSettings.hourlySnapshots, spec.labels) === scheduleOff)
  return services.length > 0 && !isOff && !sealOf(tx, stack)
}

/** The newest snapshot from which the next hour counts. One that is dated in the future does not count. */
export function findLastAttempt(tx: ReadTx, stack: string, nowMs: number): StackSnapshot | undefined {
  const isFailedHourly = ({ cause, state }: StackSnapshot): boolean => cause === 'hourly' && state === 'failed'
  return listSnapshots(tx, stack).findLast(
    (one) => one.description.timeMs <= nowMs && ((isRegular(one) && one.state === 'kept') || isFailedHourly(one)),
  )
}

/** The earliest time for the stack's next snapshot by the clock. */
export function findHourlyDueMs(tx: ReadTx, stack: string, nowMs: number): number {
  const last = findLastAttempt(tx, stack, nowMs)
  const deployedMs = findDeployedSinceMs(tx, stack)
  const sinceMs = last?.description.timeMs ?? (deployedMs <= nowMs ? deployedMs : -Infinity)
  // After a failover, the stack has no undo until then.
  const isOutOfReach = last?.state === 'kept' && listLostHosts(tx, last).length > 0
  return Math.min(sinceMs + hourMs, isOutOfReach ? nowMs : Infinity)
}
