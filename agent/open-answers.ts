import type { Clock, Timer } from '#base/clock.js'

/** Longer work, such as fetching an image, is asked for again. */
const waitMaxMs = 2_000

/** Counts the questions that this node is answering, so that a new session can wait for them. */
export class OpenAnswers {
  private count = 0
  private waiting: { act: () => void; limit: Timer } | undefined

  constructor(private readonly clock: Clock) {}

  /** Dispose of the result when the answer has been sent. */
  begin(): Disposable {
    this.count++
    return {
      [Symbol.dispose]: () => {
        if (--this.count === 0) this.endWait()
      },
    }
  }

  /** Calls `act` once no answer is open, or after a short wait. It replaces an action that still waits. */
  whenSent(act: () => void): void {
    if (this.count === 0) return act()
    this.waiting = { act, limit: this.waiting?.limit ?? this.clock.setTimer(waitMaxMs, () => this.endWait()) }
  }

  private endWait(): void {
    const { waiting } = this
    this.waiting = undefined
    waiting?.limit.cancel()
    waiting?.act()
  }
}
