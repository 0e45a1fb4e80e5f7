import type { Clock } from './clock.js'
import { nextTurn } from './time-slice.js'

/** Streams that are woken in one turn of the event loop. Each then encodes and sends a message. */
export const messagesPerTurnMax = 50
/** To end a stream takes less. */
const endingsPerTurnMax = 200
/** After a full turn, the queue rests this many times as long as that took, up to a limit. */
const restFactor = 3
const restMaxMs = 250

/**
 * Wakes the streams of nodes in order, a limited number at a time. News for all nodes then does not block the event
 * loop. The busier the process is, the longer a stream waits, and the more of its news go in one message.
 */
export class WakeQueue {
  private readonly waiting = new Set<() => void>()
  private left: number

  /** `restMinMs` is the least rest after a full turn. */
  constructor(
    private readonly clock: Clock,
    private readonly restMinMs: () => number = () => 0,
    private readonly perTurnMax = messagesPerTurnMax,
  ) {
    this.left = perTurnMax
  }

  /** For streams that are woken only to end. */
  static forEndings(clock: Clock): WakeQueue {
    return new WakeQueue(clock, undefined, endingsPerTurnMax)
  }

  /** Calls `wake` at once, or when it is its turn. */
  add(wake: () => void): void {
    if (this.left === 0) return void this.waiting.add(wake)
    if (this.left-- === this.perTurnMax) {
      const startMs = this.clock.monotonicMs()
      void nextTurn().then(() => this.pauseAfterTurn(this.clock.monotonicMs() - startMs))
    }
    wake()
  }

  private pauseAfterTurn(tookMs: number): void {
    const restMs = this.left === 0 ? Math.max(this.restMinMs(), Math.min(restMaxMs, tookMs * restFactor)) : 0
    if (restMs >= 1) this.clock.setTimer(restMs, () => this.wakeWaiting())
    else this.wakeWaiting()
  }

  private wakeWaiting(): void {
    this.left = this.perTurnMax
    for (const wake of this.waiting) {
      if (this.left === 0) return
      this.waiting.delete(wake)
      this.add(wake)
    }
  }
}
