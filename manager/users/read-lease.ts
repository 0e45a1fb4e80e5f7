import { withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { rightsLeaseMs } from '#model/access/user.js'

/** As long as other calls wait for an election. */
const quorumTimeoutMs = 10_000

/**
 * Bounds how stale a manager's store is, without a round trip for each request. After a read barrier, the store has all
 * that was committed before the barrier began, so the lease counts from that beginning.
 */
export class ReadLease {
  private confirmedAtMs = -Infinity
  private renewal: Promise<void> | undefined

  constructor(
    private readonly barrier: () => Promise<void>,
    private readonly clock: Clock,
  ) {}

  /**
   * Undefined if the store has all that was committed `rightsLeaseMs` ago. Otherwise resolves when it has, or rejects
   * with `unavailable`.
   */
  confirm(): Promise<void> | undefined {
    const nowMs = this.clock.monotonicMs()
    const ageMs = nowMs - this.confirmedAtMs
    if (ageMs >= rightsLeaseMs) return this.renewBeyond(nowMs - rightsLeaseMs)
    // Renewing early keeps a steady client from ever waiting.
    if (ageMs >= rightsLeaseMs / 2 && !this.renewal) this.renew().catch(() => undefined)
    return undefined
  }

  private async renewBeyond(oldestMs: number): Promise<void> {
    // A barrier that is under way may have begun too long ago.
    while (this.confirmedAtMs <= oldestMs) await this.renew()
  }

  private renew(): Promise<void> {
    const startedMs = this.clock.monotonicMs()
    this.renewal ??= withTimeout(this.clock, quorumTimeoutMs, this.barrier(), noQuorum)
      .then(() => void (this.confirmedAtMs = startedMs))
      .finally(() => (this.renewal = undefined))
    return this.renewal
  }
}

function noQuorum(): Error {
  return unavailable(
    "this manager cannot reach a majority of the managers, so it cannot check a user's rights: try another manager, or use the daemon's socket on its host",
  )
}
