import { messageOf } from '#base/errors.js'
import type { LabClient } from '../support/http/lab-client.js'

const visitEveryMs = 20

/**
 * Asks for a page on a new connection at a fixed pace, without waiting for earlier answers. So it sees the first moment at
 * which a version serves, whether a site refuses its clients meanwhile or lets them wait.
 */
export class SteadyVisitor {
  readonly failures: string[] = []
  /** The longest time until a request was answered. */
  slowestMs = 0
  /** When the first page with the awaited text has arrived, by `performance.now`. */
  seenAtMs: number | undefined
  private readonly open = new Set<Promise<void>>()
  private readonly timer = setInterval(() => {
    const visit = this.visit().finally(() => this.open.delete(visit))
    this.open.add(visit)
  }, visitEveryMs)

  constructor(
    private readonly browser: LabClient,
    private readonly awaited: string,
  ) {}

  /** Resolves when each request has succeeded or failed. */
  async stop(): Promise<void> {
    clearInterval(this.timer)
    await Promise.all(this.open)
  }

  private async visit(): Promise<void> {
    const startMs = performance.now()
    try {
      const { body } = await this.browser.expect(200, '/', { headers: { connection: 'close' } })
      const nowMs = performance.now()
      this.slowestMs = Math.max(this.slowestMs, nowMs - startMs)
      if (body.includes(this.awaited)) this.seenAtMs ??= nowMs
    } catch (thrown) {
      this.failures.push(messageOf(thrown))
    }
  }
}
