import { shortKeyId } from '#model/access/user-json.js'
import { renewalOf, type User, type UserKey } from '#model/access/user.js'
import { swarmSubject, type Fault } from '#model/monitoring/problem.js'
import type { ReadTx } from '../../store/store.js'

const dayMs = 86_400_000
/** A key is in use if it was used this recently, so a monthly job counts. */
const inUseMs = 35 * dayMs
const noticeMaxMs = 14 * dayMs
/** The warning stays after the expiry, because its end would say that all is well. */
const keptAfterExpiryMs = 7 * dayMs

/** The keys that are in use and expire soon. Keys from sign-ins are meant to. */
export function keyFaults(tx: ReadTx, nowMs: number): Fault[] {
  return tx.list('user').flatMap((user) => user.keys.flatMap((key) => judgeKey(user, key, nowMs) ?? []))
}

function judgeKey(user: User, key: UserKey, nowMs: number): Fault | undefined {
  const { expiresAtMs, lastUsedAtMs = -Infinity } = key
  if (key.origin || expiresAtMs === undefined || nowMs - lastUsedAtMs > inUseMs) return undefined
  const leftMs = expiresAtMs - nowMs
  const lifetimeMs = key.renewalMs ?? expiresAtMs - key.createdAtMs
  if (leftMs > Math.min(noticeMaxMs, Math.max(dayMs, lifetimeMs / 4)) || leftMs < -keptAfterExpiryMs) return undefined
  const id = shortKeyId({ ID: key.id })
  const subject = `The key ${id}${key.name ? ` (${key.name})` : ''} of user ${user.id}`
  const time = new Date(expiresAtMs).toISOString().replace(/\.\d+/, '')
  const action =
    renewalOf(key) !== undefined && leftMs > 0
      ? 'Run "skep user renew" with that key'
      : `Replace it with "skep user invite ${user.id}"`
  return {
    code: 'key-expiring',
    subject: swarmSubject,
    key: id,
    level: leftMs > 0 && leftMs <= dayMs ? 'problem' : 'warning',
    message: leftMs > 0 ? `${subject} is in use, and expires at ${time}.` : `${subject} expired at ${time}.`,
    remedy: `${action}. If it is not needed, run "skep user update ${user.id} --key-rm ${id}".`,
  }
}
