import { conflict, invalid, StatusError } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { formatInvitation } from '#model/access/invitation.js'
import {
  hasExpired,
  isRedeemable,
  isUseOutdated,
  renewalOf,
  type InvitationRequest,
  type KeyRef,
  type NewUser,
  type Redemption,
  type StoredInvitation,
  type User,
  type UserChange,
  type UserKey,
} from '#model/access/user.js'
import { parseCertificate } from '#pki/root-ca.js'
import { fingerprintOf, issueUserCertificate, sha256 } from '#pki/user-certificate.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { removeRulesOf } from './issuer-control.js'
import { apiAddressesIn, apiCaDigestIn, apiPortIn } from './rules/api-addresses.js'
import { applyUserChange, checkRights, checkUserName, nameKey } from './user-changes.js'
import {
  apiCaIn,
  checkNotFromIssuer,
  checkPortIsOpen,
  createUser,
  findUser,
  writeAsAdmin,
  writeRights,
  type UserDeps,
} from './user-writes.js'

/** A user's valid keys and invitations together, without the keys from sign-ins. As many used and expired invitations are remembered. */
const keysMax = 20
const lifetimeDaysMax = 36_500

/** The control API's methods for users and their keys. */
export class UserControl {
  constructor(private readonly deps: UserDeps) {}

  create(request: NewUser, actor: Actor | undefined): Promise<string> {
    const { name, role, stacks } = request
    return writeAsAdmin(this.deps, actor, (tx) => {
      checkUserName(name)
      checkRights(request)
      if (tx.get('user', name))
        throw conflict(`user ${name} already exists: "skep user invite ${name}" gives them another key`)
      const { text, stored } = apiPortIn(tx) === 0 ? { text: '', stored: undefined } : this.mintInvitation(tx, request)
      createUser(tx, { id: name, role, stacks: [...new Set(stacks)], keys: [], invitations: stored ? [stored] : [] })
      return text
    })
  }

  invite(request: InvitationRequest, actor: Actor | undefined): Promise<string> {
    return writeAsAdmin(this.deps, actor, (tx) => {
      const nowMs = this.deps.clock.nowMs()
      const user = findUser(tx, request.name)
      checkNotFromIssuer(user)
      checkPortIsOpen(tx)
      const keys = user.keys.filter((key) => !hasExpired(key, nowMs))
      const open = user.invitations.filter((one) => isRedeemable(one, nowMs))
      if (keys.filter(({ origin }) => !origin).length + open.length >= keysMax)
        throw conflict(
          `a user may have ${keysMax} keys and invitations: remove one with "skep user update ${user.id} --key-rm ID"`,
        )
      const ended = user.invitations.filter((one) => !open.includes(one)).slice(-keysMax)
      const { text, stored } = this.mintInvitation(tx, request)
      tx.update('user', { ...user, keys, invitations: [...ended, ...open, stored] })
      return text
    })
  }

  update(change: UserChange, actor: Actor | undefined): Promise<void> {
    return writeAsAdmin(this.deps, actor, (tx) => {
      const user = findUser(tx, change.name)
      if (change.role || change.addStacks.length + change.removeStacks.length > 0) checkNotFromIssuer(user)
      tx.update('user', applyUserChange(user, change))
    })
  }

  remove(name: string, actor: Actor | undefined): Promise<void> {
    return writeAsAdmin(this.deps, actor, (tx) => {
      tx.remove('user', findUser(tx, name).id)
      removeRulesOf(tx, name)
    })
  }

  async redeem(redemption: Redemption): Promise<string> {
    const { store, clock } = this.deps
    const { name, publicKeyPem } = redemption
    const nowMs = clock.nowMs()
    // Nothing is signed for a stranger. The transaction checks again, because another client may be faster.
    findInvitation(store.view(), redemption, nowMs)
    const named = nameKey(redemption.keyName)
    const certPem = await issueUserCertificate(apiCaIn(store.view()), name, publicKeyPem, nowMs)
    await writeRights(this.deps, { kind: 'user', name }, (tx) => {
      const used = findInvitation(tx, redemption, nowMs)
      const user = findUser(tx, name)
      const expiry = used.keyLifetimeMs > 0 && {
        expiresAtMs: nowMs + used.keyLifetimeMs,
        ...(used.isRenewable && { renewalMs: used.keyLifetimeMs }),
      }
      tx.update('user', {
        ...user,
        keys: [...user.keys, { id: fingerprintOf(parseCertificate(certPem)), createdAtMs: nowMs, ...named, ...expiry }],
        invitations: user.invitations.map((one) => (one.id === used.id ? { ...one, usedAtMs: nowMs } : one)),
      })
    })
    return certPem
  }

  /** The key stays the same, so its copies in a CI system or in Docker's contexts are renewed too. */
  renewKey({ user: name, keyId }: KeyRef): Promise<UserKey> {
    return writeRights(this.deps, { kind: 'user', name }, (tx) => {
      const nowMs = this.deps.clock.nowMs()
      const user = findUser(tx, name)
      const key = user.keys.find(({ id }) => id === keyId)
      if (!key || hasExpired(key, nowMs))
        throw new StatusError('unauthorized', 'this key has expired or was removed: ask an admin for an invitation')
      if (key.expiresAtMs === undefined) return key
      if (key.origin) throw conflict('a key from a sign-in cannot be renewed: run "skep context login CONTEXT" again')
      const renewalMs = renewalOf(key)
      if (renewalMs === undefined)
        throw conflict(`this key cannot be renewed: ask an admin for a new one ("skep user invite ${name}")`)
      const renewed = { ...key, renewalMs, expiresAtMs: nowMs + renewalMs }
      replaceKey(tx, user, renewed)
      return renewed
    })
  }

  noteKeyUse({ user: name, keyId }: KeyRef): Promise<void> {
    return this.deps.store.update((tx) => {
      const nowMs = this.deps.clock.nowMs()
      const user = tx.get('user', name)
      const key = user?.keys.find(({ id }) => id === keyId)
      if (user && key && isUseOutdated(key, nowMs)) replaceKey(tx, user, { ...key, lastUsedAtMs: nowMs })
    })
  }

  private mintInvitation(tx: WriteTx, request: InvitationRequest): { text: string; stored: StoredInvitation } {
    const { name, lifetimeMs, keyLifetimeMs, isRenewable } = request
    if (lifetimeMs <= 0) throw invalid('an invitation has to expire: give it a time above 0')
    if (Math.max(lifetimeMs, keyLifetimeMs) > lifetimeDaysMax * 86_400_000)
      throw invalid(`an expiry may be at most ${lifetimeDaysMax} days away`)
    const secret = this.deps.ids.objectId()
    return {
      text: formatInvitation({ name, secret, caDigest: apiCaDigestIn(tx), managers: apiAddressesIn(tx) }),
      stored: {
        id: sha256(secret),
        expiresAtMs: this.deps.clock.nowMs() + lifetimeMs,
        keyLifetimeMs,
        ...(isRenewable && { isRenewable }),
      },
    }
  }
}

function replaceKey(tx: WriteTx, user: User, key: UserKey): void {
  tx.update('user', { ...user, keys: user.keys.map((one) => (one.id === key.id ? key : one)) })
}

/** Without the secret, the error does not tell whether the user exists. */
function findInvitation(tx: ReadTx, { name, secret }: Redemption, nowMs: number): StoredInvitation {
  const id = sha256(secret)
  const found = tx.get('user', name)?.invitations.find((one) => one.id === id)
  if (found && isRedeemable(found, nowMs)) return found
  const advice = 'ask an admin for a new one ("skep user invite")'
  throw new StatusError('unauthorized', `this invitation ${describeEnd(found)}: ${advice}`)
}

function describeEnd(invitation: StoredInvitation | undefined): string {
  if (!invitation) return 'was withdrawn, or is of another swarm'
  const { usedAtMs, expiresAtMs } = invitation
  const time = new Date(usedAtMs ?? expiresAtMs).toISOString()
  return usedAtMs === undefined ? `expired at ${time}` : `was already used at ${time}`
}
