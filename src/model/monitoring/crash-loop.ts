import { isInFuture } from '#base/clock-watch.js'

/** Two crashes are a loop only if they are this close. Three are one at any pace. */
const pairGapMaxMs = 2 * 60_000
/** A loop is over when a task has run for so many of its usual gaps, within the two limits. */
const quietGaps = 2.5
const quietMinMs = 30_000
const quietMaxMs = 7 * 24 * 3600_000
/** A crash after a shorter pause always belongs to the series before it. */
const seriesGapMinMs = 10 * 60_000
const gapsMax = 4

/**
 * Whether a slot is in a crash loop, given the times of its crashes, oldest first, and how long its task has run since.
 * A program that crashes every hour is in one from its third crash until it has run for two and a half hours.
 */
export function isCrashLoop(timesMs: readonly number[], upForMs: number): boolean {
  // Crashes that a wrong clock has dated in the future would be a loop until then.
  if (isInFuture(0, upForMs)) return false
  let gapsMs: number[] = []
  for (const [at, timeMs] of timesMs.slice(1).entries()) {
    const gapMs = timeMs - (timesMs[at] ?? timeMs)
    // Crashes at a start last month and one today are no loop.
    const isNewSeries = gapsMs.length > 0 && gapMs > Math.max(seriesGapMinMs, 4 * quietMsOf(gapsMs))
    gapsMs = isNewSeries ? [] : [...gapsMs, gapMs].slice(-gapsMax)
  }
  const isSeries = gapsMs.length > 1 || (gapsMs[0] ?? Infinity) <= pairGapMaxMs
  return isSeries && upForMs < quietMsOf(gapsMs)
}

function quietMsOf(gapsMs: readonly number[]): number {
  const medianMs = gapsMs.toSorted((a, b) => a - b)[Math.floor((gapsMs.length - 1) / 2)] ?? 0
  return Math.min(quietMaxMs, Math.max(quietMinMs, quietGaps * medianMs))
}
