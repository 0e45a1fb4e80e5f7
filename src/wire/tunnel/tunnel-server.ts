import { once } from 'node:events'
import { performServerHandshake, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2'
import type { Duplex } from 'node:stream'
import { connect, type TLSSocket } from 'node:tls'
import { TimeLimit, type Clock } from '#base/clock.js'
import { messageOf, StatusError, unavailable } from '#base/errors.js'
import type { ApiUser } from '#model/access/api-user.js'
import { identityOfSubject } from '#pki/node-certificate.js'
import type { IdentitySource } from '../grpc/tls-identity.js'
import {
  breakSession,
  errorHeader,
  sessionOptions,
  streamsMax,
  superviseSession,
  tunnelServerName,
  userHeader,
  type TunnelService,
} from './tunnel-session.js'
import { TunnelStream } from './tunnel-stream.js'

/** The services of a node for its managers. Each takes a stream over. */
export type TunnelServices = Record<TunnelService, (stream: Duplex, user: ApiUser) => void>

interface TunnelServerDeps {
  identity: IdentitySource
  /** Where a manager listens. Undefined for a node that is not one of the managers that the leader has named. */
  findManager(nodeId: string): { host: string; port: number } | undefined
  /** Throws the reason if this node serves none now. */
  services(): TunnelServices
  clock: Clock
}

/** Shorter than the manager waits, so that it can report the reason. */
const dialTimeoutMs = 2_000

/** A node's end of the tunnels to managers. */
export class TunnelServer implements Disposable {
  private readonly tunnels = new Set<{ managerId: string; close(): void }>()
  private readonly closed = new AbortController()

  constructor(private readonly deps: TunnelServerDeps) {}

  /** Connects to a manager and serves its streams. Throws `forbidden` for any other node, and `unavailable`. */
  async dial(managerId: string): Promise<void> {
    this.deps.services()
    const socket = await this.connect(managerId)
    const session = performServerHandshake(socket, sessionOptions)
    superviseSession(session, socket, this.deps.clock)
    const tunnel = { managerId, close: () => breakSession(session, socket, 'the node has closed it') }
    this.tunnels.add(tunnel)
    session.once('close', () => this.tunnels.delete(tunnel))
    let streams = 0
    session.on('stream', (inner, headers) => {
      streams++
      inner.once('close', () => streams--)
      this.serve(inner, headers, streams)
    })
    // The manager may have been demoted during the handshake.
    this.closeFormerManagers()
  }

  /** Breaks the tunnels of nodes that are no longer managers. Their certificates may be valid for months. */
  closeFormerManagers(): void {
    for (const tunnel of this.tunnels) if (!this.deps.findManager(tunnel.managerId)) tunnel.close()
  }

  /** Breaks all streams. */
  [Symbol.dispose](): void {
    this.closed.abort(unavailable('the node is shutting down'))
    for (const tunnel of this.tunnels) tunnel.close()
  }

  private async connect(managerId: string): Promise<TLSSocket> {
    const address = this.deps.findManager(managerId)
    if (!address) throw new StatusError('forbidden', `node ${managerId} is not one of the reachable managers`)
    const { rootsPem: ca, keyPem: key, certPem: cert, clusterId } = this.deps.identity.current()
    const socket = connect({
      ...address,
      ca,
      key,
      cert,
      servername: tunnelServerName,
      checkServerIdentity: (_host, { subject }) => {
        const peer = identityOfSubject(subject)
        const isAsker = peer?.role === 'manager' && peer.clusterId === clusterId && peer.nodeId === managerId
        return isAsker ? undefined : new Error('another node answers there')
      },
    }).on('error', () => undefined)
    using limit = new TimeLimit(this.deps.clock, dialTimeoutMs, () => new Error('no answer'), this.closed.signal)
    try {
      await once(socket, 'secureConnect', { signal: limit.signal })
      return socket
    } catch (thrown) {
      socket.destroy()
      const reason = messageOf(limit.signal.reason ?? thrown)
      throw unavailable(`it cannot connect to this manager at ${address.host}, port ${address.port}: ${reason}`, thrown)
    }
  }

  private serve(inner: ServerHttp2Stream, headers: IncomingHttpHeaders, streams: number): void {
    inner.on('error', () => undefined)
    if (inner.destroyed || inner.closed) return
    try {
      if (streams > streamsMax) throw new Error(`this manager has ${streamsMax} streams open to it`)
      const services = this.deps.services()
      const name = headers[':path']?.slice(1) ?? ''
      if (!Object.hasOwn(services, name)) throw new Error(`it has no service "${name}", and may need a newer version`)
      const user = JSON.parse(decodeURIComponent(String(headers[userHeader]))) as ApiUser
      inner.respond({ ':status': 200 })
      services[name as TunnelService](new TunnelStream(inner, 'the manager'), user)
    } catch (thrown) {
      if (inner.headersSent) inner.destroy(new Error(messageOf(thrown)))
      else inner.respond({ ':status': 503, [errorHeader]: encodeURIComponent(messageOf(thrown)) }, { endStream: true })
    }
  }
}
