/* How often standby copies really come. Unless a label says how often, that depends on what they cost. */
import type { CopyPace, VolumeStandby } from './volume-standby.js'

type Paced = Pick<VolumeStandby, 'everyMs' | 'isPaced' | 'last'>

/** Whatever the rounds cost, they come at least so often. Slower ones are behind. */
export const pacedPeriodMaxMs = 60_000
const costShareMax = 0.05
/** While a round reads and writes beside them on a host with nothing to spare, tasks lose about this share of their speed. */
const slowdown = 0.75
/** A host that is busy for less than the first share has room for a round. From the second on, it has nothing to spare. */
const busyShares = { spare: 0.5, full: 0.8 }
/** Any round may take so long, mostly to wait for messages and disks. */
const idleMs = 1_500
/** A longer period gives the next round more to copy, so its cost may grow by this factor. */
const growthMax = 3

interface Round {
  roundMs: number
  pauseMs: number
  lagMs: number
  waitMs?: number
  /** See `StandbyReport`. A host that has not said it counts as full. */
  busyShare?: number | undefined
}

/** `earlier` is undefined for the first round to a node, which copies everything, and says nothing about later ones. */
export function paceAfter(
  earlier: CopyPace | undefined,
  { roundMs, pauseMs, lagMs, waitMs = 0, busyShare = 1 }: Round,
): CopyPace {
  const { spare, full } = busyShares
  const contention = Math.max(0, Math.min(1, (busyShare - spare) / (full - spare)))
  const costMs = earlier ? pauseMs + contention * slowdown * Math.max(0, roundMs - pauseMs - idleMs) : 0
  const costsMs = [...(earlier?.costsMs ?? []), Math.round(costMs)].slice(-3)
  return {
    roundMs: Math.ceil(roundMs),
    lagMs: Math.ceil(lagMs),
    costsMs,
    ...(earlier && waitMs > 0 && { waitMs: Math.ceil(waitMs) }),
  }
}

/**
 * The least time from the start of a round to the start of the next. A single costly round counts little, such as the
 * one that fills the second generation, or the daily full comparison.
 */
export function plannedPeriodMsOf({ everyMs, isPaced, last }: Paced): number {
  const [lastMs = 0, ...earlierMs] = (isPaced && last?.pace.costsMs.toReversed()) || []
  const affordableMs = Math.min(lastMs, growthMax * Math.max(0, ...earlierMs)) / costShareMax
  return Math.max(everyMs, Math.min(pacedPeriodMaxMs, toWholeSeconds(affordableMs)))
}

/** The time between two copies as it is now. After a slow round, the leader rests for half of `everyMs`. */
export function periodMsOf(record: Paced): number {
  const { roundMs = 0, waitMs = 0 } = record.last?.pace ?? {}
  const plannedMs = plannedPeriodMsOf(record)
  const trueMs = Math.max(plannedMs, roundMs + record.everyMs / 2) + waitMs
  return trueMs > plannedMs ? toWholeSeconds(trueMs) : plannedMs
}

/** The most writes that a failover loses while the copies keep their pace: those until the next copy is safe. */
export function lossMsOf(record: Paced): number {
  return toWholeSeconds(periodMsOf(record) + (record.last?.pace.lagMs ?? 0))
}

const toWholeSeconds = (ms: number): number => Math.ceil(ms / 1_000) * 1_000
