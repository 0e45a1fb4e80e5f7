import type { PeriodUsageJson } from '#model/monitoring/usage-week.js'
import { roundFigure } from '../usage-history.js'

/**
 * How each figure of two periods gives that of both. Files and other managers have the figures in this order, so a new
 * one goes last.
 */
const figures = {
  MeasuredSeconds: 'sum',
  CPUs: 'mean',
  PeakCPUs: 'peak',
  MemoryBytes: 'mean',
  PeakMemoryBytes: 'peak',
  Restarts: 'sum',
  Requests: 'sum',
  FailedRequests: 'sum',
  PeakHostMemoryBytes: 'peak',
  OutOfMemoryKills: 'sum',
} as const satisfies Record<keyof PeriodUsageJson, string>

export type Figure = keyof typeof figures
const names = Object.keys(figures) as Figure[]
const kinds = Object.values(figures)

/** The figures of one service or node in some time, in the order of `figures`. NaN is unknown. */
export type Period = number[] | Float32Array
export const periodWidth = names.length

const emptyPeriod = kinds.map((kind) => (kind === 'sum' ? 0 : Number.NaN))

export function createPeriod(known: Partial<Record<Figure, number | undefined>> = {}): number[] {
  const period = emptyPeriod.slice()
  for (const name in known) {
    const value = known[name as Figure]
    if (value !== undefined) period[names.indexOf(name as Figure)] = value
  }
  return period
}

export const figureOf = (period: Period, name: Figure): number => period[names.indexOf(name)] ?? Number.NaN

export const isEmpty = (period: Period): boolean => !kinds.some((kind, at) => isNews(kind, period[at] ?? Number.NaN))

const isNews = (kind: string, value: number): boolean => (kind === 'sum' ? value > 0 : !Number.isNaN(value))

/** Adds another time to the period. */
export function addPeriod(period: Period, other: Period): void {
  const seconds = period[0] ?? 0
  const otherSeconds = other[0] ?? 0
  for (let at = 0; at < periodWidth; at++) {
    const value = other[at] ?? Number.NaN
    if (Number.isNaN(value)) continue
    const own = period[at] ?? Number.NaN
    if (Number.isNaN(own)) period[at] = value
    else if (kinds[at] === 'sum') period[at] = own + value
    else if (kinds[at] === 'peak') period[at] = Math.max(own, value)
    else if (otherSeconds > 0) period[at] = own + ((value - own) * otherSeconds) / (seconds + otherSeconds)
  }
}

/** Improves the period by what another manager has seen of the same time. Returns whether that was news. */
export function completePeriod(period: Period, other: Period): boolean {
  const hasSeenMore = (other[0] ?? 0) > (period[0] ?? 0)
  let isChanged = false
  for (let at = 0; at < periodWidth; at++) {
    const [own, value] = [period[at] ?? Number.NaN, other[at] ?? Number.NaN]
    const isBetter = Number.isNaN(own) || (kinds[at] === 'mean' ? hasSeenMore : value > own)
    if (!isBetter || Number.isNaN(value)) continue
    period[at] = value
    isChanged = true
  }
  return isChanged
}

export function encodePeriod(period: Period): PeriodUsageJson {
  return Object.fromEntries(names.map((name, at) => [name, roundFigure(period[at])])) as unknown as PeriodUsageJson
}
