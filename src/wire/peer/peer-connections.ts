import { once } from 'node:events'
import { connect, createSecureContext, type SecureContext, type TLSSocket } from 'node:tls'
import { TimeLimit, type Clock } from '#base/clock.js'
import { messageOf, StatusError, unavailable } from '#base/errors.js'
import { identityOfSubject } from '#pki/node-certificate.js'
import { abortError, NotAppliedError } from '../grpc/error-status.js'
import type { IdentitySource, TlsIdentity } from '../grpc/tls-identity.js'
import { peerServerName, type PeerAddress } from './peer-protocol.js'
import { PeerStream } from './peer-stream.js'

interface PeerConnectionsDeps {
  identity: IdentitySource
  clock: Clock
}

/** A node's connections to other nodes, whichever end has made them. */
export class PeerConnections implements Disposable {
  private readonly streams = new Set<PeerStream>()
  private readonly closed = new AbortController()
  /** Kept, because making one takes as long as the handshake. */
  private readonly contexts = new WeakMap<TlsIdentity, SecureContext>()

  constructor(private readonly deps: PeerConnectionsDeps) {}

  /** Throws `deadline` if nothing answers in time, and `NotAppliedError` if it is refused or another node answers. */
  async connect(address: PeerAddress, timeoutMs: number, signal?: AbortSignal): Promise<PeerStream> {
    const { host, port, nodeId } = address
    const identity = this.deps.identity.current()
    const socket = connect({
      host,
      port,
      secureContext: this.contextOf(identity),
      servername: peerServerName,
      checkServerIdentity: (_host, { subject }) => {
        const peer = identityOfSubject(subject)
        const isWanted = peer?.clusterId === identity.clusterId && peer.nodeId === nodeId
        return isWanted ? undefined : new Error('another node answers there')
      },
    }).on('error', () => undefined)
    const late = (): Error => new StatusError('deadline', `no answer from ${host}, port ${port}`)
    using limit = new TimeLimit(this.deps.clock, timeoutMs, late, signal)
    try {
      await once(socket, 'secureConnect', { signal: limit.signal })
    } catch (thrown) {
      socket.destroy()
      if (limit.signal.aborted) throw abortError(limit.signal)
      throw new NotAppliedError(`cannot connect to ${host}, port ${port}: ${messageOf(thrown)}`, { cause: thrown })
    }
    return this.adopt(socket, nodeId)
  }

  /** Takes over a connection whose certificate was verified. */
  adopt(socket: TLSSocket, nodeId: string): PeerStream {
    const stream = new PeerStream(socket, `node ${nodeId}`, this.deps.clock)
    this.streams.add(stream)
    socket.once('close', () => this.streams.delete(stream))
    if (this.closed.signal.aborted) stream.cut(abortError(this.closed.signal))
    return stream
  }

  /** Cuts all streams. */
  [Symbol.dispose](): void {
    this.closed.abort(unavailable('this node no longer takes part in its swarm'))
    for (const stream of this.streams) stream.cut(abortError(this.closed.signal))
  }

  private contextOf(identity: TlsIdentity): SecureContext {
    const { rootsPem: ca, keyPem: key, certPem: cert } = identity
    const context = this.contexts.get(identity) ?? createSecureContext({ ca, key, cert })
    this.contexts.set(identity, context)
    return context
  }
}
