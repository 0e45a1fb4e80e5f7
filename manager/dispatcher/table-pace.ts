import type { Clock, Timer } from '#base/clock.js'

/** Beyond this many messages with network tables in a second, changes that can wait are gathered. */
const messagesPerSecondMax = 500
const periodMs = 1_000

/** Decides when nodes get the changes of their network tables that can wait. */
export class TablePace {
  private sinceMs = -Infinity
  private sent = 0
  private busyUntilMs = -Infinity
  private round: { atMs: number; timer: Timer } | undefined

  /** `sendAll` sends each node the changes that it has not got yet. */
  constructor(
    private readonly clock: Clock,
    private readonly sendAll: () => void,
  ) {}

  get isBusy(): boolean {
    return this.clock.monotonicMs() < this.busyUntilMs
  }

  countMessage(): void {
    const nowMs = this.clock.monotonicMs()
    if (nowMs - this.sinceMs >= periodMs) [this.sinceMs, this.sent] = [nowMs, 0]
    if (++this.sent > messagesPerSecondMax) this.busyUntilMs = Math.max(this.busyUntilMs, nowMs + periodMs)
  }

  /** Holds changes back for as long as messages to so many nodes may take. Later changes join them. */
  gatherFor(nodeCount: number): void {
    const atMs = this.sendAllWithin((nodeCount / messagesPerSecondMax) * 1000)
    this.busyUntilMs = Math.max(this.busyUntilMs, atMs)
  }

  /** Returns the monotonic time of the next round. */
  sendAllWithin(delayMs: number): number {
    const atMs = this.clock.monotonicMs() + delayMs
    if (this.round && this.round.atMs <= atMs) return this.round.atMs
    this.cancel()
    const timer = this.clock.setTimer(delayMs, () => {
      this.round = undefined
      this.sendAll()
    })
    this.round = { atMs, timer }
    return atMs
  }

  cancel(): void {
    this.round?.timer.cancel()
    this.round = undefined
  }
}
