import type { Socket } from 'node:net'
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls'
import type { Clock, Timer } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { identityOfSubject } from '#pki/node-certificate.js'
import type { IdentitySource } from '../grpc/tls-identity.js'
import { peerServerName } from './peer-protocol.js'

interface WorkerPortDeps {
  address: { host: string; port: number }
  identity: IdentitySource
  /** Takes over the connection of a node whose certificate is of this swarm. */
  onPeer(nodeId: string, socket: TLSSocket): void
  clock: Clock
  log: Logger
}

const listenAgainAfterMs = 30_000
const handshakeTimeoutMs = 10_000
const connectionsMax = 2_048

/** The cluster port of a worker, which serves only streams between nodes. On a manager, `GrpcServer` has the port. */
export class WorkerPort implements Disposable {
  private server: Server | undefined
  private timer: Timer | undefined
  private stopFollowing: (() => void) | undefined
  private readonly sockets = new Set<Socket>()
  private isDisposed = false

  constructor(private readonly deps: WorkerPortDeps) {}

  /** Starts to listen. If it cannot, the node works without the port, and tries again from time to time. */
  open(): void {
    if (this.server || this.isDisposed) return
    const { address, identity, clock, log } = this.deps
    const server = createServer({ ...this.certificates(), requestCert: true, handshakeTimeout: handshakeTimeoutMs })
    this.server = server
    this.stopFollowing = identity.onChange(() => server.setSecureContext(this.certificates()))
    server.maxConnections = connectionsMax
    server.on('connection', (socket: Socket) =>
      this.sockets.add(socket.once('close', () => this.sockets.delete(socket))),
    )
    server.on('tlsClientError', (_error, socket) => socket.destroy())
    server.on('secureConnection', (socket) => this.accept(socket))
    // Listening starts a moment later, when the port may already be wanted for a manager.
    server.on('listening', () => this.server === server || server.close())
    let hasWarned = false
    server.on('error', (err) => {
      if (this.server !== server || server.listening) return
      if (!hasWarned) log.warn('cannot listen for other nodes, so their data goes through a manager', { err })
      hasWarned = true
      this.timer = clock.setTimer(listenAgainAfterMs, () => server.listen(address))
    })
    server.listen(address)
  }

  /** Frees the port. Open streams continue. */
  close(): void {
    this.timer?.cancel()
    this.stopFollowing?.()
    this.server?.close()
    this.server = undefined
  }

  /** Frees the port for good, and closes its connections. */
  [Symbol.dispose](): void {
    this.isDisposed = true
    this.close()
    for (const socket of this.sockets) socket.destroy()
  }

  private accept(socket: TLSSocket): void {
    const peer = identityOfSubject(socket.getPeerCertificate().subject)
    const isOurs = peer?.clusterId === this.deps.identity.current().clusterId
    if (peer && isOurs && socket.servername === peerServerName) this.deps.onPeer(peer.nodeId, socket)
    else socket.destroy()
  }

  private certificates(): SecureContextOptions {
    const { rootsPem: ca, keyPem: key, certPem: cert } = this.deps.identity.current()
    return { ca, key, cert }
  }
}
