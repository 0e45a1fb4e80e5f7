import { alignedDelayMs, type Clock } from './clock.js'

const periodMs = 5_000
/** The smallest step that counts. Corrections in small steps are slower. */
const stepMinMs = 1_000
/** The clocks of two hosts may differ by this much before one of them counts as wrong. */
const skewMaxMs = 10 * 60_000
/** A clock that has run this long without a jump is taken to be right. */
const trustedAfterMs = 6 * 3_600_000

const aheadMsOf = (clock: Clock): number => clock.nowMs() - clock.monotonicMs()

/** Whether the recorded time of something that has happened is still to come. One of the two clocks is wrong then. */
export const isInFuture = (recordedMs: number, nowMs: number): boolean => recordedMs > nowMs + skewMaxMs

/**
 * Calls `onSet` after the wall clock was set, or went on while the machine slept, with the milliseconds that it is
 * ahead of before.
 */
export function watchWallClock(clock: Clock, onSet: (byMs: number) => void): Disposable {
  let lastMs = aheadMsOf(clock)
  const checkClock = (): void => {
    const nowMs = aheadMsOf(clock)
    const byMs = nowMs - lastMs
    lastMs = nowMs
    timer = clock.setTimer(alignedDelayMs(clock, periodMs), checkClock)
    if (Math.abs(byMs) >= stepMinMs) onSet(byMs)
  }
  let timer = clock.setTimer(alignedDelayMs(clock, periodMs), checkClock)
  return { [Symbol.dispose]: () => timer.cancel() }
}

/**
 * Decides when to delete what has expired. That cannot be undone, so a time that has passed in a jump of the clock, or
 * before the start, counts only after some hours in which the clock could have been corrected.
 */
export class ExpiryClock {
  private aheadMs: number
  /** The last jump, or the start, on the monotonic clock. */
  private steadySinceMs: number

  constructor(private readonly clock: Clock) {
    this.aheadMs = aheadMsOf(clock)
    this.steadySinceMs = clock.monotonicMs()
  }

  hasPassed(atMs: number): boolean {
    const { clock } = this
    const aheadMs = aheadMsOf(clock)
    if (Math.abs(aheadMs - this.aheadMs) > skewMaxMs) this.steadySinceMs = clock.monotonicMs()
    this.aheadMs = aheadMs
    const [overMs, steadyMs] = [clock.nowMs() - atMs, clock.monotonicMs() - this.steadySinceMs]
    return overMs >= 0 && (overMs <= steadyMs + skewMaxMs || steadyMs >= trustedAfterMs)
  }
}
