import type { Clock } from './clock.js'

const sliceMs = 10

/**
 * Lets work begin in order, for a limited time in each turn of the event loop. One message can bring a thousand calls,
 * of which each may take microseconds or milliseconds. What a call does before it first waits for the system counts.
 */
export class TimeSlices {
  private waiting: (() => void)[] = []
  private isRunning = false

  constructor(private readonly clock: Clock) {}

  /** Resolves when it is the caller's turn. */
  waitForTurn(): Promise<void> {
    const turn = new Promise<void>((resolve) => this.waiting.push(resolve))
    if (!this.isRunning) void this.run()
    return turn
  }

  private async run(): Promise<void> {
    this.isRunning = true
    // From within a promise's callback, `nextTick` comes after all promises that can continue.
    await Promise.resolve()
    let untilMs = this.clock.monotonicMs() + sliceMs
    while (this.waiting.length > 0) {
      const { waiting } = this
      this.waiting = []
      for (const begin of waiting) {
        if (this.clock.monotonicMs() >= untilMs) {
          await new Promise<void>((resolve) => setImmediate(resolve))
          untilMs = this.clock.monotonicMs() + sliceMs
        }
        begin()
        await new Promise<void>((resolve) => process.nextTick(resolve))
      }
    }
    this.isRunning = false
  }
}
