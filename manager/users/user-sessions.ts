import type { Clock, Timer } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import { isOfJob } from '#model/access/issuer.js'
import {
  hasExpired,
  keepsRights,
  rightsLeaseMs,
  type Credential,
  type KeyRef,
  type User,
  type UserKey,
  type UserSession,
} from '#model/access/user.js'
import type { Store } from '../store/store.js'
import { KeyUses } from './key-uses.js'
import { ReadLease } from './read-lease.js'

/** How often open connections are checked for an expired key and a lost quorum. Each check renews the lease. */
const checkPeriodMs = rightsLeaseMs * 0.6

interface UserSessionsDeps {
  store: Store
  barrier: () => Promise<void>
  noteKeyUse: (key: KeyRef) => Promise<void>
  clock: Clock
}

interface Connection {
  readonly credential: Credential
  readonly close: () => void
  /** The user at the last check. Undefined until a request was let in. */
  admitted?: User
}

/** The connections of users to this manager. Each is closed when its user loses the key or any right. */
export class UserSessions implements Disposable {
  private readonly connections = new Set<Connection>()
  private readonly lease: ReadLease
  private readonly keyUses: KeyUses
  private watch: Disposable | undefined
  private timer: Timer | undefined

  constructor(private readonly deps: UserSessionsDeps) {
    this.lease = new ReadLease(deps.barrier, deps.clock)
    this.keyUses = new KeyUses(deps.noteKeyUse, deps.clock)
  }

  /** `close` is called again at each check, until the session is disposed. */
  open(credential: Credential, close: () => void): UserSession {
    const connection: Connection = { credential, close }
    this.connections.add(connection)
    this.watch ??= this.deps.store.watch(({ table }) => {
      if (table === 'user' || table === 'restore') queueMicrotask(() => this.checkRights())
      return false
    })
    this.scheduleCheck()
    return {
      confirm: () => this.lease.confirm(),
      user: () => this.admit(connection),
      knownKey: () => this.findKey(credential),
      [Symbol.dispose]: () => void this.connections.delete(connection),
    }
  }

  [Symbol.dispose](): void {
    this.watch?.[Symbol.dispose]()
    this.timer?.cancel()
    for (const { close } of this.connections) close()
  }

  private admit(connection: Connection): User {
    const user = this.findUser(connection.credential)
    const { admitted = user } = connection
    if (admitted !== user && !keepsRights(admitted, user))
      throw new StatusError('unauthorized', `the rights of user ${user.id} have changed: connect again`)
    connection.admitted = user
    return user
  }

  private findUser(credential: Credential): User {
    const { name } = credential
    const user = this.deps.store.view().get('user', name)
    if (credential.kind === 'socket') {
      if (!user) throw new StatusError('unauthorized', `this swarm has no user ${name}: ask an admin to create it`)
      return user
    }
    const key = this.findKey(credential)
    if (!user || !key || hasExpired(key, this.deps.clock.nowMs()))
      throw new StatusError('unauthorized', explainRefusal(name, key))
    this.keyUses.note(name, key)
    return user
  }

  private findKey(credential: Credential): UserKey | undefined {
    if (credential.kind !== 'key') return undefined
    const user = this.deps.store.view().get('user', credential.name)
    return user?.keys.find(({ id }) => id === credential.keyId)
  }

  private checkRights(): void {
    for (const connection of this.connections) {
      try {
        if (connection.admitted) this.admit(connection)
      } catch {
        connection.close()
      }
    }
  }

  private scheduleCheck(): void {
    this.timer ??= this.deps.clock.setTimer(checkPeriodMs, () => {
      this.timer = undefined
      if (this.connections.size === 0) return
      this.scheduleCheck()
      this.checkRights()
      // Without a quorum, this manager would never hear of a removal.
      this.lease.confirm()?.catch(() => {
        for (const { admitted, close } of this.connections) if (admitted) close()
      })
    })
  }
}

function explainRefusal(name: string, key: UserKey | undefined): string {
  const invitation = 'ask an admin for an invitation, and run "skep context join"'
  const login = '"skep context login CONTEXT"'
  if (!key?.expiresAtMs)
    return `this swarm does not know your key, or it was removed: ${invitation}. If you had signed in, run ${login}`
  const reason = `this key of user ${name} expired at ${new Date(key.expiresAtMs).toISOString()}`
  if (!key.origin) return `${reason}: ${invitation}`
  return isOfJob(key.origin)
    ? `${reason}: for longer jobs, an admin gives the rule a longer --expires`
    : `${reason}: run ${login}`
}
