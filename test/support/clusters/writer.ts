import { setTimeout as sleep } from 'node:timers/promises'
import { messageOf } from '#base/errors.js'
import { eventually } from '../eventually.js'

/** Writes rising numbers, and remembers those that were acknowledged. A failed write is not repeated. */
export class Writer implements AsyncDisposable {
  /** When each number was acknowledged, by `performance.now()`. */
  readonly acknowledged = new Map<number, number>()
  private lastFailure = ''
  private isStopped = false
  private readonly ended: Promise<void>

  /** `write` also gets the number of failures so far, by which it can turn to another member. */
  constructor(write: (number: number, failures: number) => Promise<unknown>, pauseMs: number) {
    this.ended = (async () => {
      for (let number = 0; !this.isStopped; number++) {
        try {
          await write(number, number - this.acknowledged.size)
          this.acknowledged.set(number, performance.now())
        } catch (thrown) {
          this.lastFailure = messageOf(thrown)
        }
        await sleep(pauseMs)
      }
    })()
  }

  /** Waits until `count` more writes are acknowledged. */
  async waitForWrites(count: number): Promise<void> {
    const wanted = this.acknowledged.size + count
    const areWritten = (): boolean => {
      if (this.acknowledged.size < wanted) throw new Error(`the last failure was "${this.lastFailure}"`)
      return true
    }
    await eventually(`${count} writes are acknowledged`, areWritten, { timeoutMs: 120_000 })
  }

  /** The longest time between two acknowledgements, of those that ended after `sinceMs`. */
  longestGapMs(sinceMs: number): number {
    const times = [...this.acknowledged.values()]
    return Math.max(0, ...times.map((atMs, index) => (atMs > sinceMs ? atMs - (times[index - 1] ?? atMs) : 0)))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.isStopped = true
    await this.ended
  }
}
