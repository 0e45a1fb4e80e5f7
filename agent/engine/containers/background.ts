import type { Logger } from '#base/log.js'

/** The most tasks in progress before callers must wait. */
const runningMax = 16

/** Background work by container. It must end before the engine closes. */
export class Background {
  private readonly running = new Map<string, Promise<void>>()
  private readonly waiting: (() => void)[] = []

  constructor(private readonly log: Logger) {}

  /** Runs the work. A failure is logged as `what`. */
  run(id: string, what: string, work: () => Promise<void>): void {
    const done = work()
      .catch((err: unknown) => this.log.warn(what, { container: id, err }))
      .finally(() => {
        this.running.delete(id)
        if (this.running.size <= runningMax) for (const resume of this.waiting.splice(0)) resume()
      })
    this.running.set(id, done)
  }

  /** Resolves when little work is left. Callers that create work wait here, so that it does not pile up. */
  async waitForCapacity(): Promise<void> {
    if (this.running.size > runningMax) await new Promise<void>((resolve) => this.waiting.push(resolve))
  }

  /** Resolves when all work has ended. */
  async idle(): Promise<void> {
    await Promise.all(this.running.values())
  }
}
