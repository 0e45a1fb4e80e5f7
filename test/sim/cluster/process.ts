import type { Clock, Timer } from '#base/clock.js'
import type { Caller } from '#wire/service-table.js'
import type { Life } from '../host-disk.js'
import type { SimClock } from '../sim-clock.js'

/** A run of a host's daemon. Once it is dead, nothing that it still computes has any effect. */
export interface Process extends Life {
  readonly host: string
  /** The node and role in its certificate, which others see. */
  caller: Caller
  /** Until then the process gets no CPU time. */
  frozenUntilMs: number
  /** The timers and messages that wait for that, in their order. */
  readonly waiting: (() => void)[]
}

/** The wall clock of a simulated host at the start. */
export const epochMs = Date.UTC(2026, 0, 1)

/**
 * The clock of one process. Its timers end with the process, and `skewMs` is how far the host's wall clock is ahead.
 */
export function processClock(clock: SimClock, process: Process, skewMs: () => number): Clock {
  const setTimer = (delayMs: number, callback: () => void): Timer =>
    clock.setTimer(delayMs, () => whenAwake(clock, process, callback))
  return {
    nowMs: () => epochMs + clock.nowMs() + skewMs(),
    monotonicMs: () => clock.monotonicMs(),
    setTimer(delayMs, callback) {
      let cancelled = false
      const timer = setTimer(delayMs, () => !cancelled && callback())
      return {
        cancel: () => {
          cancelled = true
          timer.cancel()
        },
      }
    },
  }
}

/** Calls `then` now, or when the process is no longer frozen. Never if it is dead. */
export function whenAwake(clock: SimClock, process: Process, then: () => void): void {
  if (process.dead) return
  if (process.frozenUntilMs > clock.nowMs() || process.waiting.length > 0) process.waiting.push(then)
  else then()
}

/** The process gets no CPU time from now on for `forMs`, whatever was said before. */
export function freeze(clock: SimClock, process: Process, forMs: number): void {
  process.frozenUntilMs = clock.nowMs() + forMs
  const catchUp = (): void => {
    if (process.dead || process.frozenUntilMs > clock.nowMs()) return
    process.waiting.shift()?.()
    if (process.waiting.length > 0) clock.setTimer(0, catchUp)
  }
  clock.setTimer(forMs, catchUp)
}
