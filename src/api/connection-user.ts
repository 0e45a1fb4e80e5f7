import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { TLSSocket, type DetailedPeerCertificate } from 'node:tls'
import { StatusError } from '#base/errors.js'
import { unknownActor, type Actor } from '#model/access/actor.js'
import type { ApiUser } from '#model/access/api-user.js'
import type { IdentityJson } from '#model/access/issuer-json.js'
import { adminRights, type Rights } from '#model/access/user.js'

/** The connections that managers have opened to this node, with the user for whom each acts. */
export const usersOfManagers = new WeakMap<Duplex, ApiUser>()

/** The client of a connection to the API port, or of one that a forced command of ssh has opened. */
export interface ConnectionUser {
  readonly origin: string
  /** Set if the client is no user, but works for the leader. */
  readonly actor?: Actor
  /** Undefined until the key has proved to be a user's. */
  name(): string | undefined
  /** For the audit log: whose key it is, also if it is refused because it has expired or the quorum is lost. */
  keyOwner?(): string | undefined
  /** For the audit log: the id of the key that the client has proved to have, whether it is a user's or not. */
  keyId?(): string | undefined
  /** For the audit log: the sign-in that has given the key. */
  signIn?(): IdentityJson | undefined
  /** Undefined if `rights` is fresh. Otherwise resolves when it is. */
  confirm(): Promise<void> | undefined
  rights(): Rights
}

const connectionUsers = new WeakMap<Duplex, ConnectionUser>()

/** From now on, the connection has only this user's rights. */
export function setConnectionUser(connection: Duplex, user: ConnectionUser): void {
  connectionUsers.set(connection, user)
}

export function connectionUserOf(connection: Duplex): ConnectionUser | undefined {
  return connectionUsers.get(connection)
}

export function isUserConnection(connection: Duplex): boolean {
  return connectionUsers.has(connection)
}

/**
 * Lets a request in. Undefined if that needs no waiting. Rejects with `unauthorized` for a key or user that is not
 * valid, and with `unavailable` if this node cannot know.
 */
export function authenticate(connection: Duplex): Promise<void> | undefined {
  const user = connectionUsers.get(connection)
  if (!user) return undefined
  try {
    const confirmed = user.confirm()
    if (confirmed)
      return confirmed.then(() => {
        // A handler would wait for ever for an end that has already come.
        if (connection.destroyed) throw new StatusError('cancelled', 'the client closed the connection')
        user.rights()
      })
    user.rights()
    return undefined
  } catch (thrown) {
    return Promise.reject(thrown as Error)
  }
}

/** Throws `unauthorized` as `authenticate`. Clients of the daemon's own addresses, and managers, are admins. */
export function rightsOn(connection: Duplex): Rights {
  const user = connectionUsers.get(connection)
  return user ? user.rights() : adminRights
}

export function actorOn(connection: Duplex): Actor {
  const user = connectionUsers.get(connection)
  if (user?.actor) return user.actor
  const name = user ? user.name() : userOf(connection).user
  if (name === undefined) return user ? unknownActor : { kind: 'socket' }
  return { kind: user ? 'user' : 'tls', name }
}

/** Where a connection comes from: `socket`, `manager`, an IP address, or `ssh` and an IP address. */
export function originOf(connection: Duplex): string {
  if (usersOfManagers.has(connection)) return 'manager'
  const address = connection instanceof Socket ? connection.remoteAddress : undefined
  return connectionUsers.get(connection)?.origin ?? address ?? 'socket'
}

/** The client of a connection, for authorization plugins. */
export function userOf(socket: Duplex): ApiUser {
  const claimed = connectionUsers.get(socket)
  if (claimed) {
    // TLS has not verified the chain of such a client, so no plugin may trust it.
    const name = claimed.name()
    return name === undefined ? {} : { user: name }
  }
  if (!(socket instanceof TLSSocket)) {
    const { client: _client, isAudited: _isAudited, ...user } = usersOfManagers.get(socket) ?? {}
    return user
  }
  const certificates: string[] = []
  const own = socket.getPeerCertificate(true)
  // The chain of a root ends in itself, and an unverified client has an empty one.
  for (let one: DetailedPeerCertificate | undefined = own; one?.raw; one = one.issuerCertificate) {
    const text = pem(one.raw)
    if (certificates.includes(text)) break
    certificates.push(text)
  }
  if (certificates.length === 0) return {}
  const name: string | string[] | undefined = own.subject.CN
  const user = Array.isArray(name) ? name.at(-1) : name
  return { certificates, ...(user !== undefined && { user }) }
}

function pem(der: Buffer): string {
  const lines = der.toString('base64').match(/.{1,64}/g) ?? []
  return `-----BEGIN CERTIFICATE-----\n${lines.join('\n')}\n-----END CERTIFICATE-----\n`
}
