import type { Clock, Timer } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import {
  hasExpired,
  keepsRights,
  rightsLeaseMs,
  type Credential,
  type User,
  type UserSession,
} from '#model/access/user.js'
import type { Store } from '../store/store.js'
import { ReadLease } from './read-lease.js'

/** How often open connections are checked for an expired key and a lost quorum. Each check renews the lease. */
const checkPeriodMs = rightsLeaseMs * 0.6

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
  private watch: Disposable | undefined
  private timer: Timer | undefined

  constructor(private readonly deps: { store: Store; barrier: () => Promise<void>; clock: Clock }) {
    this.lease = new ReadLease(deps.barrier, deps.clock)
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
      hasKnownKey: () => this.hasKnownKey(credential),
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
    const key = user?.keys.find(({ id }) => id === credential.keyId)
    if (user && key && !hasExpired(key, this.deps.clock.nowMs())) return user
    const reason = key?.expiresAtMs
      ? `this key of user ${name} expired at ${new Date(key.expiresAtMs).toISOString()}`
      : 'this swarm does not know your key, or it was removed'
    throw new StatusError('unauthorized', `${reason}: ask an admin for an invitation, and run "skep context join"`)
  }

  private hasKnownKey(credential: Credential): boolean {
    const keys = this.deps.store.view().get('user', credential.name)?.keys ?? []
    return credential.kind === 'key' && keys.some(({ id }) => id === credential.keyId)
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
