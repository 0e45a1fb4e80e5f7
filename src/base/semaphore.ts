import { anySignal, onAbort } from './abort.js'

/** Limits how many actions run at once. The others wait in order. */
export class Semaphore {
  private running = 0
  private readonly waiting: (() => void)[] = []

  constructor(private atOnce: number) {}

  /** Changes the limit. Running actions continue. */
  change(atOnce: number): void {
    this.atOnce = atOnce
    for (let free = atOnce - this.running; free > 0; free--) this.waiting.shift()?.()
  }

  get full(): boolean {
    return this.running >= this.atOnce
  }

  /** Rejects with the signal's reason if it is aborted before the action starts. */
  async run<T>(work: () => Promise<T>, signal: AbortSignal): Promise<T> {
    await this.enter(signal)
    try {
      return await work()
    } finally {
      this.running--
      if (!this.full) this.waiting.shift()?.()
    }
  }

  private enter(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted()
    if (!this.full) {
      this.running++
      return Promise.resolve()
    }
    // Any number of actions may wait with one signal, and Node.js warns of more than ten listeners.
    const own = anySignal(signal)
    return new Promise((resolve, reject) => {
      const grant = (): void => {
        own[Symbol.dispose]()
        this.running++
        resolve()
      }
      this.waiting.push(grant)
      onAbort(own, () => {
        this.waiting.splice(this.waiting.indexOf(grant), 1)
        reject(signal.reason as Error)
      })
    })
  }
}
