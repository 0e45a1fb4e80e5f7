import type { Duplex } from 'node:stream'
import { StatusError } from '#base/errors.js'
import { encodeIdentity, type IdentityJson } from '#model/access/issuer-json.js'
import type { Credential, User, UserKey, UserSession } from '#model/access/user.js'
import { connectionUserOf, type ConnectionUser } from '../connection-user.js'
import type { Exchange } from '../exchange.js'
import type { UsersBackend } from './backend.js'

/** A connection whose client claims to be a user. Nothing of the claim counts until the store confirms it. */
export class UserConnection implements ConnectionUser {
  private session: UserSession | undefined
  private isKnown = false
  private holds = 0

  constructor(
    private readonly connection: Duplex,
    private readonly credential: Credential,
    readonly origin: string,
    private readonly users: UsersBackend,
    private readonly onKnown?: () => void,
  ) {
    connection.once('close', () => this.session?.[Symbol.dispose]())
  }

  name(): string | undefined {
    return this.isKnown || this.credential.kind === 'socket' ? this.credential.name : undefined
  }

  keyOwner(): string | undefined {
    return this.session?.knownKey() ? this.credential.name : undefined
  }

  signIn(): IdentityJson | undefined {
    const origin = this.session?.knownKey()?.origin
    return origin && encodeIdentity(origin.issuer, origin.identity)
  }

  keyId(): string | undefined {
    return this.credential.kind === 'key' ? this.credential.keyId : undefined
  }

  confirm(): Promise<void> | undefined {
    return this.ensureSession().confirm()
  }

  rights(): User {
    const user = this.ensureSession().user()
    if (!this.isKnown) this.onKnown?.()
    this.isKnown = true
    return user
  }

  key(): UserKey | undefined {
    const { credential } = this
    return credential.kind === 'key' ? this.rights().keys.find(({ id }) => id === credential.keyId) : undefined
  }

  /** Keeps the connection open, so that admins who take their own rights away get the answer. It admits no request. */
  hold(): Disposable {
    this.holds++
    return { [Symbol.dispose]: () => void (this.holds -= 1) }
  }

  private ensureSession(): UserSession {
    if (this.session) return this.session
    if (this.connection.destroyed) throw new StatusError('cancelled', 'the client closed the connection')
    this.session = this.users.openSession(this.credential, () => {
      if (this.holds === 0) this.connection.destroy()
    })
    return this.session
  }
}

export function userConnectionOf({ connection }: Exchange): UserConnection | undefined {
  const user = connectionUserOf(connection)
  return user instanceof UserConnection ? user : undefined
}
