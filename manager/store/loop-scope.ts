import type { Clock, Timer } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { Jobs, type JobKind } from './loop-jobs.js'

/** What a loop offers its handler. All of it ends with the loop, and the timers also end before each `reset`. */
export interface Loop {
  /** Aborted when the loop stops. */
  readonly signal: AbortSignal
  /** Runs the handler soon, although nothing has changed in the store. */
  wake(): void
  /** Calls `onDue` and runs the handler after the delay, which may be infinite. It replaces the key's timer. */
  wakeAfter(key: string, delayMs: number, onDue?: () => void): void
  /** Like `wakeAfter`, but a timer of the key that is due no later stays. */
  wakeWithin(key: string, delayMs: number, onDue?: () => void): void
  hasTimer(key: string): boolean
  cancelTimer(key: string): void
  /** Call it once for each kind, when the handler is created. */
  jobs<Job>(kind: JobKind<Job>): Jobs<Job>
}

/** The timers, the jobs and the signal of one loop. */
export class LoopScope implements Loop, Disposable {
  /** How many jobs have failed. */
  jobFailures = 0
  private readonly aborter = new AbortController()
  readonly signal = this.aborter.signal
  private readonly timers = new Map<string, { atMs: number; timer: Timer }>()

  constructor(
    private readonly deps: { clock: Clock; log: Logger },
    readonly wake: () => void = () => undefined,
  ) {}

  wakeAfter(key: string, delayMs: number, onDue?: () => void): void {
    this.cancelTimer(key)
    if (delayMs === Infinity || this.signal.aborted) return
    const { clock } = this.deps
    const timer = clock.setTimer(delayMs, () => {
      this.timers.delete(key)
      onDue?.()
      this.wake()
    })
    this.timers.set(key, { atMs: clock.monotonicMs() + delayMs, timer })
  }

  wakeWithin(key: string, delayMs: number, onDue?: () => void): void {
    const atMs = this.timers.get(key)?.atMs ?? Infinity
    if (atMs > this.deps.clock.monotonicMs() + delayMs) this.wakeAfter(key, delayMs, onDue)
  }

  hasTimer(key: string): boolean {
    return this.timers.has(key)
  }

  cancelTimer(key: string): void {
    this.timers.get(key)?.timer.cancel()
    this.timers.delete(key)
  }

  cancelTimers(): void {
    for (const key of this.timers.keys()) this.cancelTimer(key)
  }

  jobs<Job>(kind: JobKind<Job>): Jobs<Job> {
    const { clock, log } = this.deps
    return new Jobs({ clock, log, signal: this.signal, wake: this.wake, countFailure: () => this.jobFailures++ }, kind)
  }

  [Symbol.dispose](): void {
    this.aborter.abort(unavailable('this manager no longer leads'))
    this.cancelTimers()
  }
}
