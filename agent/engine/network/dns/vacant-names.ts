import type { Clock } from '#base/clock.js'

/** A resolver needs less time than this to try all of its search domains. */
const searchMs = 1_000
const namesMax = 256

const plain = (name: string): string => name.toLowerCase().replace(/\.$/, '')

/**
 * The names of the swarm that one container has just asked for, and that have no address at the moment. Its resolver goes
 * on with each search domain (resolv.conf(5)), so `db-2.example.org` follows `db-2`. An outside server must not answer
 * that: with a wildcard record, it would pass off another machine as the member.
 */
export class VacantNames {
  /** The oldest first, with the monotonic time of the question. */
  private readonly askedAtMs = new Map<string, number>()

  constructor(private readonly clock: Clock) {}

  add(asked: string): void {
    const name = plain(asked)
    this.askedAtMs.delete(name)
    this.askedAtMs.set(name, this.clock.monotonicMs())
    for (const oldest of this.askedAtMs.keys()) {
      if (this.askedAtMs.size <= namesMax) break
      this.askedAtMs.delete(oldest)
    }
  }

  /** Whether the name is one of them with one of these domains after it. `api.example.com` is no search for `api` otherwise. */
  isSearch(asked: string, domains: readonly string[]): boolean {
    for (const [name, atMs] of this.askedAtMs) {
      if (this.clock.monotonicMs() - atMs >= searchMs) this.askedAtMs.delete(name)
      else if (domains.some((domain) => plain(asked) === `${name}.${plain(domain)}`)) return true
    }
    return false
  }
}
