const initialDelayMs = 100
const delayMaxMs = 60_000
/** After a run of this length, the delay starts again at its minimum. */
const resetAfterMs = 10_000

/**
 * The delay before something that ended is started again, in milliseconds. It doubles up to a minute while it keeps
 * failing. `beforeMs` is the last delay, or 0. `ranMs` is how long it ran since then.
 */
export function restartDelay(beforeMs: number, ranMs: number): number {
  return beforeMs === 0 || ranMs >= resetAfterMs ? initialDelayMs : Math.min(delayMaxMs, beforeMs * 2)
}
