import type { EventEmitter } from 'node:events'
import type { TLSSocket } from 'node:tls'
import type { Server } from '@grpc/grpc-js'
import { unlessAborted } from '#base/abort.js'
import type { Clock, Timer } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { identityOfSubject } from '#pki/node-certificate.js'
import { answerBatchCodec, callBatchCodec, noBytes, type BatchedAnswer } from '../batch/batch-messages.js'
import { FrameReader, keepalivePeriodMs, writeFrame } from './direct-frames.js'
import { toFailure } from '../grpc/error-status.js'
import { CallKind, type CallContext, type Caller } from '../service-table.js'
import type { IdentitySource } from '../grpc/tls-identity.js'
import { peerServerName } from '../peer/peer-protocol.js'
import { only, type ServedMethod } from '../transport.js'
import { tunnelServerName } from '../tunnel/tunnel-session.js'

export interface DirectServerDeps {
  identity: IdentitySource
  clock: Clock
  log: Logger
  methods: ReadonlyMap<string, ServedMethod>
  /** Takes over the connection of a node that opens a tunnel. */
  onTunnel?: (nodeId: string, socket: TLSSocket) => void
  /** Takes over the connection of a node that opens a stream between nodes. */
  onPeer?: (nodeId: string, socket: TLSSocket) => void
  /** Throws if the peer may not call the method. */
  contextOf(served: ServedMethod, peer: { identity: Caller; address: string; signal: AbortSignal }): CallContext
}

/** How long a caller may take to name its method, and to close the connection after the answer. */
const handshakeTimeoutMs = 10_000

/**
 * Serves the calls of `DirectClient` on the port of a gRPC server: they are the connections that do not ask for HTTP/2.
 * A call that is refused only has its connection closed. The caller then repeats it with gRPC, and gets the reason.
 */
export class DirectServer implements Disposable {
  private readonly sockets = new Set<TLSSocket>()
  private readonly attached = new WeakSet<EventEmitter>()
  private isClosed = false

  constructor(private readonly deps: DirectServerDeps) {}

  /** Call it once the server is bound. */
  attach(server: Server): void {
    // The library has its listeners, but does not offer them. If its structure changes, all calls use gRPC.
    const { http2Servers } = server as unknown as { http2Servers?: Map<EventEmitter, unknown> }
    for (const listener of http2Servers?.keys() ?? []) {
      if (this.attached.has(listener)) continue
      this.attached.add(listener)
      listener.on('unknownProtocol', (socket: TLSSocket) => void this.serve(socket).catch(() => socket.destroy()))
    }
  }

  /** Breaks all calls. */
  [Symbol.dispose](): void {
    this.isClosed = true
    for (const socket of this.sockets) socket.destroy()
  }

  private async serve(socket: TLSSocket): Promise<void> {
    const { clock, methods, contextOf, onTunnel, onPeer } = this.deps
    const identity = this.nodeAt(socket)
    if (!identity || this.isClosed) return void socket.destroy()
    if (socket.servername === tunnelServerName && onTunnel) return onTunnel(identity.nodeId, socket)
    if (socket.servername === peerServerName && onPeer) return onPeer(identity.nodeId, socket)
    if (identity.role !== 'manager') return void socket.destroy()
    const gone = new AbortController()
    const cancelledError = (): StatusError => new StatusError('cancelled', 'the caller went away')
    let timer: Timer = clock.setTimer(handshakeTimeoutMs, () => socket.destroy())
    this.sockets.add(socket.setNoDelay())
    socket.once('close', () => {
      timer.cancel()
      this.sockets.delete(socket)
      gone.abort(cancelledError())
    })
    const frames = new FrameReader(socket, cancelledError)
    const path = callBatchCodec.decode((await frames.next()).value ?? noBytes).calls[0]?.path
    const served = methods.get(path ?? '')
    if (served?.method.kind !== CallKind.clientStream || socket.destroyed) return void socket.destroy()
    const address = (socket.remoteAddress ?? '').replace(/^::ffff:(?=\d+\.)/, '')
    const context = contextOf(served, { identity, address, signal: gone.signal })
    const showLife = (): void => {
      timer.cancel()
      timer = clock.setTimer(keepalivePeriodMs, showLife)
      if (socket.writable && !socket.writableNeedDrain) writeFrame(socket, noBytes)
    }
    showLife()
    const answer = await this.answer(served, frames, context)
    timer.cancel()
    if (!socket.writable) return void socket.destroy()
    timer = clock.setTimer(handshakeTimeoutMs, () => socket.destroy())
    frames.discard()
    writeFrame(socket, answerBatchCodec.encode({ answers: [answer] }))
    socket.end()
  }

  private async answer(served: ServedMethod, frames: FrameReader, context: CallContext): Promise<BatchedAnswer> {
    try {
      return { id: 1, response: await unlessAborted(only(served.handle(frames, context)), context.signal) }
    } catch (thrown) {
      const fields = { method: served.path, peer: context.remoteAddress, err: thrown }
      if (thrown instanceof StatusError) this.deps.log.debug('call refused', fields)
      else this.deps.log.error('call failed', fields)
      return { id: 1, failure: toFailure(thrown) }
    }
  }

  /** The node of this cluster whose certificate TLS has verified. */
  private nodeAt(socket: TLSSocket): Caller | undefined {
    const caller = socket.authorized ? identityOfSubject(socket.getPeerCertificate().subject) : undefined
    const isOurs = caller?.clusterId === this.deps.identity.current().clusterId
    return isOurs ? caller : undefined
  }
}
