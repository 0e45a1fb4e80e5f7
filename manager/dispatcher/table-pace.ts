import type { Clock, Timer } from '#base/clock.js'
import { FloodGauge } from '#base/flood-gauge.js'

/** Beyond this many messages with network tables in a second, changes that can wait are gathered. */
const messagesPerSecondMax = 500

/**
 * Decides when nodes get the changes of their network tables that can wait: those that take no backend away. They are
 * batched because a message costs more than its rows.
 */
export class TablePace {
  private readonly messages: FloodGauge
  private busyUntilMs = -Infinity
  private round: { atMs: number; timer: Timer } | undefined

  /** `sendAll` sends each node the changes that it has not got yet. */
  constructor(
    private readonly clock: Clock,
    private readonly sendAll: () => void,
  ) {
    this.messages = new FloodGauge(clock, messagesPerSecondMax)
  }

  get isBusy(): boolean {
    return this.messages.isFlood || this.clock.monotonicMs() < this.busyUntilMs
  }

  countMessage(): void {
    this.messages.count(1)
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
