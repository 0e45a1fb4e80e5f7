import type { Clock } from './clock.js'
import { StatusError } from './errors.js'

/** For callers without a certificate: calls that one address may make at once, and per second over time. */
const burst = 60
const perSecond = 10
/** The number of addresses remembered. The one that has been quiet for the longest is forgotten first. */
const addressesMax = 1_000

/** Limits callers without a certificate by a token bucket per address. */
export class CallLimit {
  private readonly buckets = new Map<string, { tokens: number; atMs: number }>()

  /** `what` names the calls in the error. */
  constructor(
    private readonly clock: Clock,
    private readonly what: string,
  ) {}

  /** Counts a call. Throws `exhausted` if the address makes too many. */
  take(address: string): void {
    const nowMs = this.clock.monotonicMs()
    const bucket = this.buckets.get(address) ?? { tokens: burst, atMs: nowMs }
    const tokens = Math.min(burst, bucket.tokens + ((nowMs - bucket.atMs) / 1000) * perSecond)
    this.buckets.delete(address)
    this.buckets.set(address, { tokens: Math.max(0, tokens - 1), atMs: nowMs })
    if (this.buckets.size > addressesMax) {
      for (const [oldest] of this.buckets) {
        this.buckets.delete(oldest)
        break
      }
    }
    if (tokens < 1)
      throw new StatusError('exhausted', `too many ${this.what} from ${address}: try again in a few seconds`)
  }
}
