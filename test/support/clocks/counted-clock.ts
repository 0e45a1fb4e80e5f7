import type { Clock, Timer } from '#base/clock.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '../eventually.js'

interface PendingTimer {
  delayMs: number
  setBy: Error
  fire: () => void
}

/** The machine's clock, which records the pending timers and who set them. */
export class CountedClock implements Clock {
  private readonly set = new Set<PendingTimer>()
  private skippedMs = 0

  nowMs(): number {
    return systemClock.nowMs()
  }

  monotonicMs(): number {
    return systemClock.monotonicMs() + this.skippedMs
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const cancel = (): void => {
      this.set.delete(pending)
      timer.cancel()
    }
    const fire = (): void => {
      cancel()
      callback()
    }
    const pending = { delayMs, setBy: new Error(`a timer of ${delayMs} ms`), fire }
    this.set.add(pending)
    const timer = systemClock.setTimer(delayMs, fire)
    return { cancel }
  }

  /**
   * Waits for a timer of `timeoutMs`, of which up to a second may be used up, and fires it as if that time had passed.
   * So a test can set a timeout that no busy machine reaches, and decide itself when it expires.
   */
  async expire(timeoutMs: number): Promise<void> {
    const { fire } = await eventually(`a timer of ${timeoutMs} ms is set`, () =>
      [...this.set].find(({ delayMs }) => delayMs <= timeoutMs && delayMs >= timeoutMs - 1_000),
    )
    this.skippedMs += timeoutMs
    fire()
  }

  /** Moves the monotonic time forward. No timer fires sooner for that. */
  skip(ms: number): void {
    this.skippedMs += ms
  }

  /** Each pending timer, with the stack of the call that set it. */
  get pending(): string[] {
    return [...this.set].map(({ setBy }) => setBy.stack ?? '')
  }
}
