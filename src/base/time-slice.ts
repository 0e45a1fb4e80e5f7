import type { Clock } from './clock.js'

type Stopwatch = Pick<Clock, 'monotonicMs'>

const realTime: Stopwatch = { monotonicMs: () => performance.now() }

/** Each of this many waiting jobs has a callback in every turn. With thousands, those would take much of the slice. */
const jobsPerTurnMax = 500

/** Resolves in the next turn of the event loop. It calls the global `setImmediate`, which a simulation replaces. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}

/**
 * The time that synchronous work may take of one turn of the event loop, so that timers, such as a leader's heartbeats,
 * are not late. Jobs that share a slice share its time: with a slice each, a dozen together would block the loop.
 */
export class TimeSlice {
  private readonly waiting: (() => void)[] = []
  /** When the first job of the latest turn continued. */
  private startedMs: number
  private isInTurn = false

  /** One job continues in each turn, so 0 ms gives each job a turn of its own. */
  constructor(
    private readonly sliceMs = 10,
    private readonly clock: Stopwatch = realTime,
  ) {
    this.startedMs = clock.monotonicMs()
  }

  get isUsedUp(): boolean {
    return this.clock.monotonicMs() - this.startedMs >= this.sliceMs
  }

  /** Undefined during the slice, which avoids a promise in the common case. Otherwise a promise to await. */
  pause(): Promise<void> | undefined {
    return this.isUsedUp ? this.nextTurn() : undefined
  }

  /** Resolves in the next turn that has time left, in the order of the calls. */
  nextTurn(): Promise<void> {
    if (this.waiting.length < jobsPerTurnMax) setImmediate(this.continueOne)
    return new Promise((resolve) => this.waiting.push(resolve))
  }

  /** Node.js runs promises between two such callbacks, so the job before has reached its next pause. */
  private readonly continueOne = (): void => {
    if (!this.isInTurn) {
      this.isInTurn = true
      this.startedMs = this.clock.monotonicMs()
      setImmediate(() => (this.isInTurn = false))
    } else if (this.isUsedUp) return void setImmediate(this.continueOne)
    if (this.waiting.length > jobsPerTurnMax) setImmediate(this.continueOne)
    this.waiting.shift()?.()
  }
}
