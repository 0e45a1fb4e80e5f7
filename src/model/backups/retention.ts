import { groupBy } from '#base/group.js'
import type { CatalogRecord } from './catalog-record.js'
import { defaultRetention, type KeptCounts, type Retention } from './retention-setting.js'

export const dayMs = 24 * 3_600_000

const dayOf = (timeMs: number): number => Math.floor(timeMs / dayMs)
/** Weeks begin on Monday, and day 0 was a Thursday. */
const weekOf = (timeMs: number): number => Math.floor((dayOf(timeMs) + 3) / 7)
const monthOf = (timeMs: number): number => new Date(timeMs).getUTCFullYear() * 12 + new Date(timeMs).getUTCMonth()
const yearOf = (timeMs: number): number => new Date(timeMs).getUTCFullYear()

const hourOf = (timeMs: number): number => Math.floor(timeMs / 3_600_000)

/** Keeps the newest copies of the newest periods that have any. Periods are in UTC. */
export interface RetentionRule {
  periodOf(timeMs: number): number
  periods: number
  keptInEach: number
}

export const hourlySnapshotRules: RetentionRule[] = [
  { periodOf: hourOf, periods: 24, keptInEach: Infinity },
  { periodOf: dayOf, periods: 7, keptInEach: 1 },
]

/** Counted from the stack's newest backup. */
export const incrementalKeptForMs = 2 * dayMs

/** Three days always cover the last 48 hours. */
const toBackupRules = ({ daily, weekly, monthly, yearly }: KeptCounts): RetentionRule[] => [
  { periodOf: dayOf, periods: 3, keptInEach: Infinity },
  { periodOf: dayOf, periods: daily, keptInEach: 1 },
  { periodOf: weekOf, periods: weekly, keptInEach: 1 },
  { periodOf: monthOf, periods: monthly, keptInEach: 1 },
  { periodOf: yearOf, periods: yearly, keptInEach: 1 },
]

/** The copies that at least one of the rules keeps. */
export function listKept<Copy extends { timeMs: number }>(
  copies: readonly Copy[],
  rules: readonly RetentionRule[],
): Copy[] {
  const newestFirst = copies.toSorted((a, b) => b.timeMs - a.timeMs)
  return rules.flatMap((rule) =>
    [...groupBy(newestFirst, ({ timeMs }) => rule.periodOf(timeMs)).values()]
      .slice(0, rule.periods)
      .flatMap((ofPeriod) => ofPeriod.slice(0, rule.keptInEach)),
  )
}

/**
 * The records that the retention no longer keeps. Only periods with a backup count, so neither a pause nor a clock that
 * jumps ahead makes anything expire. Manual backups are counted apart, and those that are dated in the future neither count nor go.
 */
export function listExpired<Stored extends CatalogRecord>(
  records: readonly Stored[],
  keptIds: readonly string[],
  nowMs: number,
  retention: Retention = defaultRetention,
): Stored[] {
  if (retention === 'all') return []
  const counted = records.filter(({ timeMs }) => timeMs <= nowMs).sort((a, b) => b.timeMs - a.timeMs)
  const kept = new Set(keptIds)
  for (const series of groupBy(counted, ({ kind, stack }) => `${kind} ${stack}`).values()) {
    const scheduled = series.filter((one) => one.isScheduled && !one.isIncremental)
    const manual = series.filter((one) => !one.isScheduled).slice(0, retention.manual)
    const sinceMs = (series[0]?.timeMs ?? 0) - incrementalKeptForMs
    const incremental = series.filter((one) => one.isIncremental && one.timeMs >= sinceMs)
    for (const { id } of [...listKept(scheduled, toBackupRules(retention)), ...manual, ...incremental]) kept.add(id)
  }
  return counted.filter(({ id, snapshotIds }) => ![id, ...snapshotIds].some((one) => kept.has(one)))
}
