import { must } from '#base/assert.js'
import { delay, type Clock } from '#base/clock.js'
import { conflict, invalid, notFound, StatusError } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Actor } from '#model/access/actor.js'
import { formatInvitation } from '#model/access/invitation.js'
import {
  hasExpired,
  isRedeemable,
  rightsLeaseMs,
  type InvitationRequest,
  type NewUser,
  type Redemption,
  type StoredInvitation,
  type User,
  type UserChange,
} from '#model/access/user.js'
import { parseCertificate, type SigningCa } from '#pki/root-ca.js'
import { fingerprintOf, issueUserCertificate, sha256 } from '#pki/user-certificate.js'
import type { ReadTx, Store, WriteTx } from '../store/store.js'
import { apiAddressesIn, apiPortIn } from './rules/api-addresses.js'
import { rightsOf } from './rules/rights.js'
import { applyUserChange, checkRights, checkUserName } from './user-changes.js'

const usersMax = 10_000
/** A user's valid keys and invitations together. As many used and expired invitations are remembered. */
const keysMax = 20
const lifetimeDaysMax = 36_500
/** The clocks of two managers may run at slightly different rates. */
const leaseEndMs = rightsLeaseMs * 1.1

/** The control API's methods for users and their keys. */
export class UserControl {
  constructor(private readonly deps: { store: Store; clock: Clock; ids: IdSource }) {}

  create(request: NewUser, actor: Actor | undefined): Promise<string> {
    const { name, role, stacks } = request
    return this.writeAsAdmin(actor, (tx) => {
      checkUserName(name)
      checkRights(request)
      if (tx.get('user', name))
        throw conflict(`user ${name} already exists: "skep user invite ${name}" gives them another key`)
      if (tx.count('user') >= usersMax) throw conflict(`a swarm may have ${usersMax} users: remove one first`)
      const { text, stored } = apiPortIn(tx) === 0 ? { text: '', stored: undefined } : this.mintInvitation(tx, request)
      tx.create('user', { id: name, role, stacks: [...new Set(stacks)], keys: [], invitations: stored ? [stored] : [] })
      return text
    })
  }

  invite(request: InvitationRequest, actor: Actor | undefined): Promise<string> {
    return this.writeAsAdmin(actor, (tx) => {
      const nowMs = this.deps.clock.nowMs()
      const user = findUser(tx, request.name)
      if (apiPortIn(tx) === 0)
        throw conflict('the API port is closed: open it with "skep swarm update --api-port PORT"')
      const keys = user.keys.filter((key) => !hasExpired(key, nowMs))
      const open = user.invitations.filter((one) => isRedeemable(one, nowMs))
      if (keys.length + open.length >= keysMax)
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
    return this.writeAsAdmin(actor, (tx) => tx.update('user', applyUserChange(findUser(tx, change.name), change)))
  }

  remove(name: string, actor: Actor | undefined): Promise<void> {
    return this.writeAsAdmin(actor, (tx) => tx.remove('user', findUser(tx, name).id))
  }

  async redeem(redemption: Redemption): Promise<string> {
    const { store, clock } = this.deps
    const { name, publicKeyPem } = redemption
    const nowMs = clock.nowMs()
    // Nothing is signed for a stranger. The transaction checks again, because another client may be faster.
    findInvitation(store.view(), redemption, nowMs)
    const certPem = await issueUserCertificate(apiCaIn(store.view()), name, publicKeyPem, nowMs)
    await this.write({ kind: 'user', name }, (tx) => {
      const used = findInvitation(tx, redemption, nowMs)
      const user = findUser(tx, name)
      const expiry = used.keyLifetimeMs > 0 && { expiresAtMs: nowMs + used.keyLifetimeMs }
      tx.update('user', {
        ...user,
        keys: [...user.keys, { id: fingerprintOf(parseCertificate(certPem)), createdAtMs: nowMs, ...expiry }],
        invitations: user.invitations.map((one) => (one.id === used.id ? { ...one, usedAtMs: nowMs } : one)),
      })
    })
    return certPem
  }

  private mintInvitation(tx: ReadTx, request: InvitationRequest): { text: string; stored: StoredInvitation } {
    const { name, lifetimeMs, keyLifetimeMs } = request
    if (lifetimeMs <= 0) throw invalid('an invitation has to expire: give it a time above 0')
    if (Math.max(lifetimeMs, keyLifetimeMs) > lifetimeDaysMax * 86_400_000)
      throw invalid(`an expiry may be at most ${lifetimeDaysMax} days away`)
    const secret = this.deps.ids.objectId()
    const caDigest = fingerprintOf(parseCertificate(apiCaIn(tx).certPem))
    return {
      text: formatInvitation({ name, secret, caDigest, managers: apiAddressesIn(tx) }),
      stored: { id: sha256(secret), expiresAtMs: this.deps.clock.nowMs() + lifetimeMs, keyLifetimeMs },
    }
  }

  private writeAsAdmin<T>(actor: Actor | undefined, decide: (tx: WriteTx) => T): Promise<T> {
    return this.write(actor, (tx) => {
      if (rightsOf(tx, actor).role !== 'admin') throw new StatusError('forbidden', 'only an admin may change users')
      return decide(tx)
    })
  }

  /** Resolves when no manager can answer from the state before the change any more. */
  private async write<T>(actor: Actor | undefined, decide: (tx: WriteTx) => T): Promise<T> {
    const result = await this.deps.store.update<T>((tx) => {
      tx.actor = actor
      return decide(tx)
    })
    await delay(this.deps.clock, leaseEndMs)
    return result
  }
}

function apiCaIn(tx: ReadTx): SigningCa {
  return must(tx.list('cluster')[0]?.apiCa, 'opening the API port creates its CA')
}

function findUser(tx: ReadTx, name: string): User {
  const user = tx.get('user', name)
  if (!user) throw notFound(`user ${name} not found: "skep user ls" shows the users`)
  return user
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
