import { groupBy } from '#base/group.js'
import type { CatalogRecord } from './catalog-record.js'

export const dayMs = 24 * 3_600_000

const dayOf = (timeMs: number): number => Math.floor(timeMs / dayMs)
/** Weeks begin on Monday, and day 0 was a Thursday. */
const weekOf = (timeMs: number): number => Math.floor((dayOf(timeMs) + 3) / 7)
const monthOf = (timeMs: number): number => new Date(timeMs).getUTCFullYear() * 12 + new Date(timeMs).getUTCMonth()

/** Periods are in UTC. Three days always cover the last 48 hours. */
const rules = [
  { periodOf: dayOf, periods: 3, keptInEach: Infinity },
  { periodOf: dayOf, periods: 14, keptInEach: 1 },
  { periodOf: weekOf, periods: 8, keptInEach: 1 },
  { periodOf: monthOf, periods: 6, keptInEach: 1 },
]

/**
 * The records that the retention no longer keeps. Only periods with a backup count, so neither a pause nor a clock that
 * jumps ahead makes anything expire. Manual backups, and those that are dated in the future, neither count nor go.
 */
export function listExpired<Stored extends CatalogRecord>(
  records: readonly Stored[],
  keptIds: readonly string[],
  nowMs: number,
): Stored[] {
  const counted = records
    .filter(({ isScheduled, timeMs }) => isScheduled && timeMs <= nowMs)
    .sort((a, b) => b.timeMs - a.timeMs)
  const kept = new Set(keptIds)
  for (const series of groupBy(counted, ({ kind, stack }) => `${kind} ${stack}`).values())
    for (const { periodOf, periods, keptInEach } of rules) {
      const newest = [...groupBy(series, ({ timeMs }) => periodOf(timeMs)).values()].slice(0, periods)
      for (const { id } of newest.flatMap((ofPeriod) => ofPeriod.slice(0, keptInEach))) kept.add(id)
    }
  return counted.filter(({ id, snapshotIds }) => ![id, ...snapshotIds].some((one) => kept.has(one)))
}
