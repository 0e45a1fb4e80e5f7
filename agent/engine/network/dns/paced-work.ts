import type { Clock, Timer } from '#base/clock.js'
import { messageOf } from '#base/errors.js'

/** The pause after the work is this many times as long as the work took. */
const pauseFactor = 20
/** The steps of a container's start come within this time, and must not wait for the work. */
const debounceMs = 25
const pauseMaxMs = 5_000
const retryMs = 1_000

/**
 * Runs synchronous work soon after it was requested, once for many requests. Under a flood of requests it takes about a
 * twentieth of the time, whatever its size is. Failed work is retried.
 */
export class PacedWork {
  private timer: Timer | undefined
  private notBeforeMs = -Infinity
  private lastFailure = ''
  private isEnded = false

  /** `onFailure` is not called again for the same reason. */
  constructor(
    private readonly clock: Clock,
    private readonly work: () => void,
    private readonly onFailure: (thrown: unknown) => void,
  ) {}

  request(): void {
    if (this.isEnded) return
    this.timer ??= this.clock.setTimer(Math.max(debounceMs, this.notBeforeMs - this.clock.monotonicMs()), () =>
      this.flush(),
    )
  }

  /** The result of the work was lost, and may be lost again at once. */
  retry(): void {
    this.notBeforeMs = this.clock.monotonicMs() + retryMs
    this.request()
  }

  /** Runs the work now if it was requested. */
  flush(): void {
    if (!this.timer) return
    this.timer.cancel()
    this.timer = undefined
    const startMs = this.clock.monotonicMs()
    try {
      this.work()
      const endMs = this.clock.monotonicMs()
      this.notBeforeMs = endMs + Math.min(pauseMaxMs, (endMs - startMs) * pauseFactor)
      this.lastFailure = ''
    } catch (thrown) {
      if (messageOf(thrown) !== this.lastFailure) this.onFailure(thrown)
      this.lastFailure = messageOf(thrown)
      this.retry()
    }
  }

  /** Runs requested work for the last time. */
  end(): void {
    this.isEnded = true
    this.flush()
  }
}
