import { Sequencer } from '#base/sequencer.js'

/** Something that runs only while this manager leads. Each term gets new ones. */
export interface LeaderLoop extends AsyncDisposable {
  /** Starts. Returns at once, or resolves when it can serve. */
  start(): void | Promise<void>
}

/**
 * Starts loops when this manager becomes the leader, and stops them when it no longer is. Calls run one after another,
 * and only the latest counts.
 */
export class Leader implements AsyncDisposable {
  private running: LeaderLoop[] = []
  private leading = false
  private closed = false
  private readonly work = new Sequencer()

  /** `makeLoops` creates the loops of a term. */
  constructor(private readonly makeLoops: () => LeaderLoop[]) {}

  /** This manager became the leader. Resolves once its loops run, or once it has stopped leading again. */
  lead(): Promise<void> {
    this.leading = !this.closed
    return this.settle()
  }

  /** This manager is no longer the leader. Resolves once its loops have stopped. */
  resign(): Promise<void> {
    this.leading = false
    return this.settle()
  }

  /** Stops for good. */
  [Symbol.asyncDispose](): Promise<void> {
    this.closed = true
    return this.resign()
  }

  private settle(): Promise<void> {
    // A failure in one term must not prevent the next.
    return this.work.run(async () => {
      if (this.leading && this.running.length === 0) {
        this.running = this.makeLoops()
        for (const loop of this.running) {
          await loop.start()
          // Each reads the whole store. The other managers must hear from their leader in between.
          await new Promise<void>((resolve) => setImmediate(resolve))
        }
      } else if (!this.leading) {
        const stopping = this.running.reverse()
        this.running = []
        const failures: unknown[] = []
        // A loop that fails to stop must not keep the others running.
        for (const loop of stopping)
          await Promise.resolve(loop[Symbol.asyncDispose]()).catch((thrown: unknown) => failures.push(thrown))
        if (failures.length > 0) throw failures[0]
      }
    })
  }
}
