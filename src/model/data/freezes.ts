import type { FreezeOverrun, VolumeStandby } from './volume-standby.js'

/** Rounds may freeze a task for this share of its time. */
export const frozenShareMax = 0.02
/** How many freezes a record keeps, and how many it takes to judge them. */
export const freezesKept = 6
const freezesJudgedMin = 3

const hourMs = 3_600_000

/** How long no round follows one that ran into the limit: an hour, and twice as long each time, up to a day. */
export function overrunHoldMs({ count }: FreezeOverrun): number {
  return Math.min(24, 2 ** (count - 1)) * hourMs
}

/**
 * The usual freeze of the recent rounds, and its share of a task's time. The longest is left out, because a round that
 * compares everything is rare. Undefined until there are enough rounds.
 */
export function usualFreezeOf({ last, everyMs }: VolumeStandby): { pauseMs: number; share: number } | undefined {
  const freezes = last?.freezes.recent ?? []
  if (freezes.length < freezesJudgedMin) return undefined
  const pausesMs = freezes.map((freeze) => freeze.pauseMs)
  const pauseMs = (pausesMs.reduce((sum, ms) => sum + ms) - Math.max(...pausesMs)) / (freezes.length - 1)
  // Slow rounds come less often than they were asked for.
  const gapsMs = freezes.slice(1).map(({ momentMs }, at) => momentMs - (freezes[at]?.momentMs ?? 0))
  return { pauseMs, share: pauseMs / Math.max(everyMs, Math.min(...gapsMs)) }
}
