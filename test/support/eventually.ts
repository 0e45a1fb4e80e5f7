import { availableParallelism, loadavg } from 'node:os'

/** A time limit for an idle machine, made up to four times as long on a busy one. */
export const stretchByLoad = (ms: number): number =>
  Math.round(ms * Math.min(Math.max((loadavg()[0] ?? 0) / availableParallelism(), 1), 4))

/**
 * Calls `check` until it returns something other than undefined or false. After `timeoutMs`, or later on a busy
 * machine, throws an error with `what` and the last failure. Use this instead of a sleep.
 *
 * Without `everyMs`, a check is repeated less and less often, above all a costly one that starts a program.
 * It would otherwise take a whole CPU from what it waits for. Measurements of time have to set `everyMs`.
 */
export async function eventually<T>(
  what: string,
  check: () => T | undefined | false | Promise<T | undefined | false>,
  { timeoutMs = 15_000, everyMs }: { timeoutMs?: number; everyMs?: number } = {},
): Promise<T> {
  const started = performance.now()
  const waitedMs = (): number => performance.now() - started
  let last: unknown
  for (;;) {
    // If the machine was suspended, check once more.
    const beforeMs = waitedMs()
    const late = beforeMs > timeoutMs && beforeMs > stretchByLoad(timeoutMs)
    try {
      const value = await check()
      if (value !== undefined && value !== false) return value
      last = undefined
    } catch (thrown) {
      last = thrown
    }
    if (late) {
      const why = last instanceof Error ? `: ${last.message}` : ''
      throw new Error(`not within ${Math.round(beforeMs)} ms: ${what}${why}`, { cause: last })
    }
    const checkMs = waitedMs() - beforeMs
    const pauseMs = everyMs ?? Math.max(25, Math.min(Math.max(20 * checkMs, waitedMs() / 20), waitedMs() / 2, 500))
    await new Promise((resolve) => setTimeout(resolve, pauseMs))
  }
}
