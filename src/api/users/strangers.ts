import { createHash } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { PeerCertificate, TLSSocket } from 'node:tls'
import { CallLimit } from '#base/call-limit.js'
import type { Clock, Timer } from '#base/clock.js'
import { invalid, kindOf } from '#base/errors.js'
import type { Credential } from '#model/access/user.js'
import { signInBytesMax, signInPath } from '#model/access/issuer-json.js'
import { redeemPath } from '#model/access/user-json.js'
import { actorOn, authenticate, originOf, setConnectionUser } from '../connection-user.js'
import type { UsersBackend } from './backend.js'
import { UserConnection } from './user-connection.js'

export const strangerLimits = {
  connections: 1_024,
  /** A user's command may begin many handshakes at once. */
  connectionsPerAddress: 128,
  /** Longer than a request waits for a leader. */
  lifetimeMs: 30_000,
  bodyBytes: 4_096,
}

/** The requests that need no key, with the most bytes of their bodies. */
const openRequests = new Map([
  [`POST ${redeemPath}`, strangerLimits.bodyBytes],
  [`GET ${signInPath}`, 0],
  [`POST ${signInPath}`, signInBytesMax],
])

/** Limits the clients of the API port until they have shown a user's key. */
export class Strangers {
  /** By the two ends of the connection, the oldest first. */
  private readonly open = new Map<string, { address: string; socket: Socket; timer: Timer }>()
  private readonly requests: CallLimit

  constructor(private readonly clock: Clock) {
    this.requests = new CallLimit(clock, 'requests without a valid key')
  }

  /** Counts a connection before its handshake. At a limit the oldest goes, so idle ones cannot keep users out. */
  add(socket: Socket): void {
    const [id, address] = [idOf(socket), addressOf(socket)]
    const all = [...this.open]
    const ofAddress = all.filter(([, one]) => one.address === address)
    if (ofAddress.length >= strangerLimits.connectionsPerAddress) this.drop(ofAddress[0]?.[0])
    else if (all.length >= strangerLimits.connections) this.drop(all[0]?.[0])
    this.drop(id)
    this.open.set(id, { address, socket, timer: this.clock.setTimer(strangerLimits.lifetimeMs, () => this.drop(id)) })
    socket.once('close', () => {
      if (this.open.get(id)?.socket === socket) this.forget(id)
    })
  }

  /** Binds a connection to the key of its handshake. */
  identify(socket: TLSSocket, users: UsersBackend): void {
    const id = idOf(socket)
    const user = new UserConnection(socket, credentialOf(socket), addressOf(socket), users, () => this.forget(id))
    setConnectionUser(socket, user)
  }

  /** As `authenticate`, for a request. A client without a known key may only ask for one. */
  admit(request: IncomingMessage, response: ServerResponse): Promise<void> | undefined {
    const { socket } = request
    return actorOn(socket).kind === 'unknown' ? this.admitFirst(request, response) : authenticate(socket)
  }

  /** As `authenticate`, and a refusal counts towards the limit of the client's address. */
  async admitConnection(connection: Duplex): Promise<void> {
    try {
      await authenticate(connection)
    } catch (thrown) {
      if (kindOf(thrown) === 'unauthorized') this.requests.take(originOf(connection))
      throw thrown
    }
  }

  private async admitFirst(
    { socket, method, url = '', headers }: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    // A stranger gets one answer, and the rest of the request is not read.
    const { shouldKeepAlive } = response
    response.shouldKeepAlive = false
    const bytesMax = openRequests.get(`${method} ${url.replace(/^\/v[\d.]+/, '')}`)
    if (bytesMax !== undefined) {
      this.requests.take(originOf(socket))
      const { 'content-length': length = method === 'GET' ? 0 : NaN, 'transfer-encoding': encoding } = headers
      if (encoding !== undefined || !(Number(length) <= bytesMax))
        throw invalid(`this request needs a Content-Length of at most ${bytesMax} bytes`)
      return
    }
    await this.admitConnection(socket)
    response.shouldKeepAlive = shouldKeepAlive
  }

  private drop(id = ''): void {
    this.open.get(id)?.socket.destroy()
    this.forget(id)
  }

  private forget(id: string): void {
    this.open.get(id)?.timer.cancel()
    this.open.delete(id)
  }
}

/** The same for a TLS connection and the one under it. */
function idOf({ remoteAddress, remotePort, localAddress }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`
}

function addressOf({ remoteAddress = '' }: Socket): string {
  return remoteAddress.replace(/^::ffff:(?=\d+\.)/, '')
}

/** The name only says where to look for the fingerprint. Without a certificate, nothing is found. */
function credentialOf(socket: TLSSocket): Credential {
  const { raw, subject }: Partial<PeerCertificate> = socket.getPeerCertificate() ?? {}
  const keyId = raw ? createHash('sha256').update(raw).digest('hex') : ''
  return { kind: 'key', name: String(subject?.CN ?? ''), keyId }
}
