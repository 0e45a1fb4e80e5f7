import type { Clock } from '#base/clock.js'
import { RecentMap } from '#base/recent-map.js'
import { isUseOutdated, type KeyRef, type UserKey } from '#model/access/user.js'

const retryAfterMs = 5 * 60_000
const keysMax = 10_000

/** Tells the leader that a key is in use, without delaying the request. */
export class KeyUses {
  private readonly reportedAtMs = new RecentMap<string, number>(keysMax)

  constructor(
    private readonly report: (key: KeyRef) => Promise<void>,
    private readonly clock: Clock,
  ) {}

  note(user: string, key: UserKey): void {
    if (!isUseOutdated(key, this.clock.nowMs())) return
    const nowMs = this.clock.monotonicMs()
    if (nowMs - (this.reportedAtMs.get(key.id) ?? -Infinity) < retryAfterMs) return
    this.reportedAtMs.set(key.id, nowMs)
    // The leader may be gone. A later request reports again.
    this.report({ user, keyId: key.id }).catch(() => undefined)
  }
}
