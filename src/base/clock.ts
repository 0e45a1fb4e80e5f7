import { anySignal, onAbort } from './abort.js'

/** Time as an argument, for everything that waits or records times. */
export interface Clock {
  /** Milliseconds since the Unix epoch. Wall clock, for times shown to users. */
  nowMs(): number
  /** Milliseconds since an arbitrary moment. Never goes back, for measuring. */
  monotonicMs(): number
  /** Calls `callback` once after `delayMs`. */
  setTimer(delayMs: number, callback: () => void): Timer
}

/** A pending timer. */
export interface Timer {
  /** Stops the timer. Does nothing after it fired or was stopped. */
  cancel(): void
}

/** A timer may fire this much before its time. */
const earlyMaxMs = 3

/**
 * The delay before the next round of periodic work: until the next multiple of `periodMs` on the monotonic clock, but at
 * least half a period. Waking a process costs more than most checks do, and rounds that are aligned share their wake-ups.
 * Most periods are multiples of 2 s or of 5 s.
 */
export function alignedDelayMs(clock: Clock, periodMs: number): number {
  const leftMs = periodMs - ((clock.monotonicMs() + earlyMaxMs) % periodMs) + earlyMaxMs
  return Math.ceil(Math.max(periodMs / 2, leftMs))
}

/** Resolves after `delayMs`. Rejects with the signal's reason if it is aborted first. */
export function delay(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(delayMs, () => {
      aborted[Symbol.dispose]()
      resolve()
    })
    const aborted = onAbort(signal, () => {
      timer.cancel()
      reject(toError(signal?.reason))
    })
  })
}

/** The result of `work`, or a rejection with `onTimeout()` after `timeoutMs`. The work itself is not cancelled. */
export function withTimeout<T>(clock: Clock, timeoutMs: number, work: Promise<T>, onTimeout: () => Error): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(timeoutMs, () => reject(onTimeout()))
    work.then(
      (value) => {
        timer.cancel()
        resolve(value)
      },
      (thrown: unknown) => {
        timer.cancel()
        reject(toError(thrown))
      },
    )
  })
}

function toError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown ?? 'aborted'))
}

/** RFC 3339 with nanoseconds, as in the Engine API. */
export function rfc3339(ms: number): string {
  const whole = Math.floor(ms)
  const nanos = Math.round((ms - whole) * 1e6)
  return new Date(whole).toISOString().replace('Z', `${String(nanos).padStart(6, '0')}Z`)
}

/** The Engine API's time for "never". */
export const zeroTime = '0001-01-01T00:00:00Z'

/**
 * A signal that is aborted with `onTimeout()` after a time, or earlier with `outer`'s reason. Dispose of it after use.
 */
export class TimeLimit implements Disposable {
  readonly signal: AbortSignal & Disposable
  private readonly timer: Timer

  constructor(clock: Clock, limitMs: number, onTimeout: () => Error, outer?: AbortSignal) {
    const late = new AbortController()
    this.timer = clock.setTimer(limitMs, () => late.abort(onTimeout()))
    this.signal = anySignal(outer, late.signal)
  }

  [Symbol.dispose](): void {
    this.timer.cancel()
    this.signal[Symbol.dispose]()
  }
}
