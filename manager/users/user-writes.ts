import { must } from '#base/assert.js'
import { delay, type Clock } from '#base/clock.js'
import { conflict, notFound, StatusError } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Actor } from '#model/access/actor.js'
import type { SignInOrigin } from '#model/access/issuer.js'
import { rightsLeaseMs, type User, type UserKey } from '#model/access/user.js'
import type { SigningCa } from '#pki/root-ca.js'
import type { ReadTx, Store, WriteTx } from '../store/store.js'
import { apiPortIn } from './rules/api-addresses.js'
import { rightsOf } from './rules/rights.js'

export interface UserDeps {
  store: Store
  clock: Clock
  ids: IdSource
}

const usersMax = 10_000
/** The clocks of two managers may run at slightly different rates. */
const leaseEndMs = rightsLeaseMs * 1.1

/** Resolves when no manager can answer from the state before the change any more. */
export async function writeRights<T>(deps: UserDeps, actor: Actor | undefined, decide: (tx: WriteTx) => T): Promise<T> {
  const result = await deps.store.update<T>((tx) => {
    tx.actor = actor
    return decide(tx)
  })
  await delay(deps.clock, leaseEndMs)
  return result
}

export function writeAsAdmin<T>(deps: UserDeps, actor: Actor | undefined, decide: (tx: WriteTx) => T): Promise<T> {
  return writeRights(deps, actor, (tx) => {
    if (rightsOf(tx, actor).role !== 'admin') throw new StatusError('forbidden', 'only an admin may change users')
    return decide(tx)
  })
}

export function createUser(tx: WriteTx, user: Omit<User, 'meta'>): void {
  if (tx.count('user') >= usersMax) throw conflict(`a swarm may have ${usersMax} users: remove one first`)
  tx.create('user', user)
}

/** Removes the users and keys that these sign-ins gave. */
export function endSignIns(tx: WriteTx, isEnded: (origin: SignInOrigin) => boolean): void {
  for (const user of tx.list('user')) if (user.origin && isEnded(user.origin)) tx.remove('user', user.id)
  endKeys(tx, isEnded)
}

/** Removes the keys that these sign-ins gave, and returns them. */
export function endKeys(tx: WriteTx, isEnded: (origin: SignInOrigin) => boolean): UserKey[] {
  return tx.list('user').flatMap((user) => {
    const ended = user.keys.filter(({ origin }) => origin && isEnded(origin))
    if (ended.length > 0) tx.update('user', { ...user, keys: user.keys.filter((key) => !ended.includes(key)) })
    return ended
  })
}

export function findUser(tx: ReadTx, name: string): User {
  const user = tx.get('user', name)
  if (!user) throw notFound(`user ${name} not found: "skep user ls" shows the users`)
  return user
}

/** Other rights or keys would outlast the person's place in a group. */
export function checkNotFromIssuer({ id, origin }: User): void {
  if (origin)
    throw conflict(
      `user ${id} gets rights and keys only from the rules of issuer ${origin.issuer}: change those, or create another user`,
    )
}

export function checkPortIsOpen(tx: ReadTx): void {
  if (apiPortIn(tx) === 0) throw conflict('the API port is closed: open it with "skep swarm update --api-port PORT"')
}

export function apiCaIn(tx: ReadTx): SigningCa {
  return must(tx.list('cluster')[0]?.apiCa, 'opening the API port creates its CA')
}
