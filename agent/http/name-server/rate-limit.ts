import ipaddr from 'ipaddr.js'
import type { Clock } from '#base/clock.js'

const perSubnetMax = 50
const totalMax = 1_000

/** Limits the queries that are answered each second, so that forged senders cannot turn the answers into a flood. */
export class RateLimit {
  private readonly counts = new Map<string, number>()
  private total = 0
  private sinceMs = -Infinity

  constructor(private readonly clock: Clock) {}

  /** Counts a query, unless it is over a limit. Senders count together by their /24, or by their /56 with IPv6. */
  admit(address: string): boolean {
    const nowMs = this.clock.monotonicMs()
    if (nowMs - this.sinceMs >= 1_000) {
      this.counts.clear()
      this.total = 0
      this.sinceMs = nowMs
    }
    if (this.total >= totalMax || !ipaddr.isValid(address)) return false
    const bytes = ipaddr.process(address).toByteArray()
    const subnet = bytes.slice(0, bytes.length === 4 ? 3 : 7).join()
    const count = this.counts.get(subnet) ?? 0
    if (count >= perSubnetMax) return false
    this.counts.set(subnet, count + 1)
    this.total++
    return true
  }
}
