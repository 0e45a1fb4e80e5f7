import type { Clock, Timer } from '#base/clock.js'

/** A lost report is repeated. */
const retryMs = 5_000

/**
 * Sends a node's current state, one report at a time. Two calls that are under way together may arrive in either order,
 * and the managers would then keep the older state for good.
 */
export class ReportSender implements Disposable {
  private isSending = false
  private isOutdated = false
  private isClosed = false
  private retry: Timer | undefined

  /** `sendCurrent` reads the state when it is called. */
  constructor(
    private readonly clock: Clock,
    private readonly sendCurrent: () => Promise<void>,
    private readonly onFailure: (thrown: unknown) => void,
  ) {}

  send(): void {
    this.isOutdated = true
    if (this.isSending || this.isClosed) return
    this.retry?.cancel()
    this.isOutdated = false
    this.isSending = true
    void this.sendCurrent()
      .catch((thrown: unknown) => {
        this.onFailure(thrown)
        if (!this.isClosed) this.retry = this.clock.setTimer(retryMs, () => this.send())
      })
      .then(() => {
        this.isSending = false
        if (this.isOutdated) this.send()
      })
  }

  [Symbol.dispose](): void {
    this.isClosed = true
    this.retry?.cancel()
  }
}
