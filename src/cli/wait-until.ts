import { delay, withTimeout } from '#base/clock.js'
import { StatusError, unavailable } from '#base/errors.js'
import { findLoginError } from '#client/config/contexts/login-error.js'
import type { Context } from './context.js'
import { errorText } from './errors.js'

/** `ufw limit ssh` blocks an address for as long as it connects six times in 30 s. */
const loginRetryMs = 7_000
/** The pause between polls grows with the wait, up to this. */
const pollMaxMs = 2_000
const answerTimeoutMs = 60_000
/** A wait that ends sooner is not worth a line of output. */
const silentWaitMs = 5_000

export interface WaitOptions {
  /** The shortest pause between two polls. */
  pollMs?: number
  /** How many polls in a row have to find no obstacle. */
  times?: number
  /** Called once for each text of obstacles, unless the wait is short. */
  onWait?: (obstacles: string) => void
}

/**
 * Polls until `listObstacles` returns nothing. An error or a missing answer counts as an obstacle. Throws `deadline` with
 * the obstacles after `timeoutMs`.
 */
export async function waitUntil(
  { clock, signal }: Pick<Context, 'clock' | 'signal'>,
  timeoutMs: number,
  listObstacles: () => Promise<string[]>,
  { pollMs = 150, times = 1, onWait }: WaitOptions = {},
): Promise<void> {
  const startMs = clock.monotonicMs()
  const shown = new Set<string>()
  let clear = 0
  for (;;) {
    let obstacles: string[]
    let pauseMinMs = pollMs
    try {
      obstacles = await withTimeout(clock, answerTimeoutMs, listObstacles(), () => unavailable('no answer'))
    } catch (thrown) {
      obstacles = [errorText(thrown)]
      if (findLoginError(thrown)) pauseMinMs = loginRetryMs
    }
    clear = obstacles.length === 0 ? clear + 1 : 0
    if (clear >= times) return
    const waitedMs = clock.monotonicMs() - startMs
    const text = obstacles.join('; ')
    if (clear === 0 && waitedMs >= timeoutMs)
      throw new StatusError('deadline', `after ${Math.round(timeoutMs / 1000)} s, ${text}`)
    if (clear === 0 && waitedMs >= silentWaitMs && !shown.has(text)) {
      onWait?.(text)
      shown.add(text)
    }
    await delay(clock, Math.max(pauseMinMs, Math.min(waitedMs / 50, pollMaxMs)), signal)
  }
}
