import { alignedDelayMs, type Clock } from './clock.js'

const periodMs = 5_000
/** The smallest step that counts. Corrections in small steps are slower. */
const stepMinMs = 1_000

/**
 * Calls `onSet` after the wall clock was set, or went on while the machine slept, with the milliseconds that it is
 * ahead of before.
 */
export function watchWallClock(clock: Clock, onSet: (byMs: number) => void): Disposable {
  const aheadMs = (): number => clock.nowMs() - clock.monotonicMs()
  let lastMs = aheadMs()
  const checkClock = (): void => {
    const nowMs = aheadMs()
    const byMs = nowMs - lastMs
    lastMs = nowMs
    timer = clock.setTimer(alignedDelayMs(clock, periodMs), checkClock)
    if (Math.abs(byMs) >= stepMinMs) onSet(byMs)
  }
  let timer = clock.setTimer(alignedDelayMs(clock, periodMs), checkClock)
  return { [Symbol.dispose]: () => timer.cancel() }
}
