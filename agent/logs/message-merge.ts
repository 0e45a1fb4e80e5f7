import { nextTurn } from '#base/time-slice.js'

/**
 * Reads several streams as one, in batches. Each stream is at most one batch ahead, so a slow reader slows them all
 * down instead of filling memory.
 */
export class MessageMerge<T> implements Disposable {
  private readonly ready: { message: T; onTaken: () => void }[] = []
  private open = 0
  private closed = false
  private wake: () => void = () => undefined

  /** A batch ends at `batchMax` messages, or once their weights add up to 1. */
  constructor(
    private readonly batchMax: number,
    private readonly weigh: (message: T) => number,
  ) {}

  /** Adds a stream. An error ends only that stream. */
  add(source: AsyncIterable<T>): void {
    this.hold(this.pump(source))
  }

  /** Keeps the merge open during this work. */
  hold(work: Promise<void>): void {
    this.open++
    const done = (): void => {
      this.open--
      this.wake()
    }
    work.then(done, done)
  }

  /** Waits for at least one message, then returns all. Ends with the last stream. */
  async *batches(): AsyncGenerator<T[], void, undefined> {
    while (!this.closed) {
      const taken = this.ready.splice(0, this.countBatch())
      if (taken.length > 0) {
        for (const one of taken) one.onTaken()
        yield taken.map(({ message }) => message)
        // Wait one turn of the event loop, so that streams can fill the next batch.
        await nextTurn()
      } else if (this.open === 0) {
        return
      } else {
        await new Promise<void>((resolve) => (this.wake = resolve))
      }
    }
  }

  /** Ends the merge, and closes the streams. */
  [Symbol.dispose](): void {
    this.closed = true
    for (const one of this.ready.splice(0)) one.onTaken()
    this.wake()
  }

  private countBatch(): number {
    let weight = 0
    const last = this.ready.slice(0, this.batchMax).findIndex(({ message }) => (weight += this.weigh(message)) >= 1)
    return last < 0 ? this.batchMax : last + 1
  }

  private async pump(source: AsyncIterable<T>): Promise<void> {
    let ahead = 0
    let resume: () => void = () => undefined
    const onTaken = (): void => {
      ahead--
      resume()
    }
    for await (const message of source) {
      if (this.closed) return
      ahead++
      this.ready.push({ message, onTaken })
      this.wake()
      while (ahead >= this.batchMax && !this.closed) await new Promise<void>((resolve) => (resume = resolve))
    }
  }
}
