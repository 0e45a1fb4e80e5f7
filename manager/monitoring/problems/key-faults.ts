import { isInFuture } from '#base/clock-watch.js'
import { shortKeyId } from '#model/access/user-json.js'
import { renewalOf, type User, type UserKey } from '#model/access/user.js'
import { authorityLevel, describeDay, describeExpiry } from '#model/monitoring/expiry.js'
import { swarmSubject, type Fault } from '#model/monitoring/problem.js'
import type { ReadTx } from '../../store/store.js'
import { endOfKeyCaMs } from '../../users/rules/api-addresses.js'

const dayMs = 86_400_000
/** A key is in use if it was used this recently, so a monthly job counts. */
const inUseMs = 35 * dayMs
const noticeMaxMs = 14 * dayMs
/** The warning stays after the expiry, because its end would say that all is well. */
const keptAfterExpiryMs = 7 * dayMs

/** The keys that are in use and expire soon. Keys from sign-ins are meant to. */
export function keyFaults(tx: ReadTx, nowMs: number): Fault[] {
  const judge = (user: User, key: UserKey): Fault | undefined =>
    judgeKey(user, key, nowMs) ?? judgeCa(user, key, endOfKeyCaMs(tx, key), nowMs) ?? judgeDate(user, key, nowMs)
  return tx.list('user').flatMap((user) => user.keys.flatMap((key) => judge(user, key) ?? []))
}

function describeKey(user: User, key: UserKey): { id: string; subject: string } {
  const id = shortKeyId({ ID: key.id })
  return { id, subject: `The key ${id}${key.name ? ` (${key.name})` : ''} of user ${user.id}` }
}

/** Only a new key mends these faults. */
function replacementFault(user: User, key: UserKey, level: Fault['level'], predicate: string): Fault {
  const { id, subject } = describeKey(user, key)
  const remedy = `Replace it with "skep user invite ${user.id}", and then run "skep user update ${user.id} --key-rm ${id}".`
  return { code: 'key-expiring', subject: swarmSubject, key: id, level, message: `${subject} ${predicate}.`, remedy }
}

/** A context keeps the certificate of the API port's CA that it got with its key, although skep has renewed the CA. */
function judgeCa(user: User, key: UserKey, endMs: number, nowMs: number): Fault | undefined {
  const { expiresAtMs = Infinity, lastUsedAtMs = -Infinity } = key
  const level = authorityLevel(endMs, nowMs)
  if (!level || expiresAtMs <= endMs || nowMs - lastUsedAtMs > inUseMs) return undefined
  return replacementFault(user, key, level, `came with a CA certificate that ${describeExpiry(endMs, nowMs)}`)
}

/** A key from a time when the clock was ahead lasts longer than its admin has allowed. */
function judgeDate(user: User, key: UserKey, nowMs: number): Fault | undefined {
  const { createdAtMs, expiresAtMs, renewalMs } = key
  if (expiresAtMs === undefined) return undefined
  const startMs = renewalMs === undefined ? createdAtMs : expiresAtMs - renewalMs
  if (!isInFuture(startMs - dayMs, nowMs)) return undefined
  const cause = `is dated ${describeDay(startMs)}, but the leader's clock shows ${describeDay(nowMs)}`
  return replacementFault(user, key, 'warning', `${cause}. If that clock is right, the key expires too late`)
}

function judgeKey(user: User, key: UserKey, nowMs: number): Fault | undefined {
  const { expiresAtMs, lastUsedAtMs = -Infinity } = key
  if (key.origin || expiresAtMs === undefined || nowMs - lastUsedAtMs > inUseMs) return undefined
  const leftMs = expiresAtMs - nowMs
  const lifetimeMs = key.renewalMs ?? expiresAtMs - key.createdAtMs
  if (leftMs > Math.min(noticeMaxMs, Math.max(dayMs, lifetimeMs / 4)) || leftMs < -keptAfterExpiryMs) return undefined
  const { id, subject } = describeKey(user, key)
  const time = new Date(expiresAtMs).toISOString().replace(/\.\d+/, '')
  const action =
    renewalOf(key) !== undefined && leftMs > 0
      ? 'Run "skep user renew" with that key'
      : `Replace it with "skep user invite ${user.id}"`
  // A new key takes the place of an expired one, but a valid one stays until it is removed.
  const when = renewalOf(key) === undefined && leftMs > 0 ? 'Afterwards, or if' : 'If'
  return {
    code: 'key-expiring',
    subject: swarmSubject,
    key: id,
    level: leftMs > 0 && leftMs <= dayMs ? 'problem' : 'warning',
    message: leftMs > 0 ? `${subject} is in use, and expires at ${time}.` : `${subject} expired at ${time}.`,
    remedy: `${action}. ${when} it is not needed, run "skep user update ${user.id} --key-rm ${id}".`,
  }
}
