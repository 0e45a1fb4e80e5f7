import type { Clock } from './clock.js'

/**
 * Shares the turns of the event loop among long jobs. Each of them pauses after some milliseconds, but with a plain
 * `setImmediate` all would continue in the same turn, and a dozen together would block it.
 */
export class TurnBudget {
  private readonly waiting: (() => void)[] = []
  /** When the first job of this turn continued. */
  private startMs: number | undefined

  constructor(
    private readonly clock: Clock,
    /** No job continues in a turn whose jobs have taken this long. */
    private readonly budgetMs: number,
  ) {}

  /** Resolves in the next turn of the event loop that has time left, in the order of the calls. */
  nextTurn(): Promise<void> {
    setImmediate(this.continueOne)
    return new Promise((resolve) => this.waiting.push(resolve))
  }

  /** Node runs promises between two such callbacks, so the job before has reached its next pause. */
  private readonly continueOne = (): void => {
    const nowMs = this.clock.monotonicMs()
    if (this.startMs === undefined) {
      this.startMs = nowMs
      setImmediate(() => (this.startMs = undefined))
    }
    if (nowMs - this.startMs < this.budgetMs) this.waiting.shift()?.()
    else setImmediate(this.continueOne)
  }
}
