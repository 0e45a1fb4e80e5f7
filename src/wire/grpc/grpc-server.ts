import type { EventEmitter } from 'node:events'
import { setMaxListeners } from 'node:events'
import type { TLSSocket } from 'node:tls'
import { waitForDrain, unlessAborted } from '#base/abort.js'
import {
  experimental,
  logVerbosity,
  Metadata,
  Server,
  setLogVerbosity,
  type sendUnaryData,
  type ServerDuplexStream,
  type ServerUnaryCall,
} from '@grpc/grpc-js'
import { delay, withTimeout, type Clock } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { TimeSlice } from '#base/time-slice.js'
import { identityOfSubject } from '#pki/node-certificate.js'
import { exchangePath, noBytes, type BatchedCall } from '../batch/batch-messages.js'
import { serveBatches } from '../batch/batch-server.js'
import { messageBytesMax } from '../encoding/codec.js'
import { DirectServer } from '../direct/direct-server.js'
import { asBuffer } from '../encoding/encoded-message.js'
import { NotAManagerError, NotAppliedError, toStatus } from './error-status.js'
import { readActor } from './actor-metadata.js'
import { readAttempt, readForwarded } from '../forwarding/forwarded.js'
import { carryPath } from '../multiplex/multiplex-messages.js'
import { MultiplexServer } from '../multiplex/multiplex-server.js'
import { CallKind, type CallContext, type Caller, type CallerRole } from '../service-table.js'
import { ServerCertificates, type IdentitySource } from './tls-identity.js'
import { tryListening } from './try-listening.js'
import { isMultiplexed, once, only, type OnBehalfOf, type ServedMethod } from '../transport.js'

/** The request of a call may be absent if it is empty. */
type ReceivedCall = Omit<BatchedCall, 'request'> & { request?: Uint8Array }

export interface GrpcServerOptions {
  /** `0.0.0.0:2377`; port 0 lets the system choose. */
  address: string
  /** Whether the host may lack that address for a time. The server then waits for it, and also listens on loopback. */
  mayLackAddress?: boolean | undefined
  identity: IdentitySource
  /** Whether a node was removed. Its certificate is then refused although it is still valid. */
  isRevoked: (nodeId: string) => boolean
  /** Takes over the connection of a node that opens a tunnel. */
  onTunnel?: (nodeId: string, socket: TLSSocket) => void
  /** Takes over the connection of a node that opens a stream between nodes. */
  onPeer?: (nodeId: string, socket: TLSSocket) => void
  clock: Clock
  log: Logger
}

type Call = ServerDuplexStream<Uint8Array, Uint8Array>
type UnaryCall = ServerUnaryCall<Uint8Array, Uint8Array>

/** The other end of a call. */
interface Peer {
  /** The node in its certificate, which TLS has verified. Undefined without a certificate of this cluster. */
  readonly identity: Caller | undefined
  /** Its host, without the port. */
  readonly address: string
  readonly signal: AbortSignal
}

/** Made once, because a new error for each call takes a twentieth of the time of a short one. */
const callIsOver = new StatusError('cancelled', 'the call is over')
const callerWentAway = new StatusError('cancelled', 'the caller went away')

/** A heartbeat or an acknowledgement. */
const shortRequestBytesMax = 48
/** One message can bring a thousand calls. They begin in order, for this long in each turn of the event loop. */
const callSliceMs = 10

/** The most multiplexed streams of a connection. A manager forwards four for each of its nodes. */
const multiplexedMax = { worker: 64, manager: 200_000 } as const

/** How long calls may take to finish when the server closes. */
const closeGraceMs = 1_000
const listenAgainAfterMs = 1_000

/**
 * The cluster's port: gRPC with mutual TLS. A client certificate is requested but not required, because joining nodes
 * have none. Each method defines which roles may call it. A renewed certificate is used for new connections, and
 * existing ones stay.
 */
export class GrpcServer implements AsyncDisposable {
  private readonly calls = new Set<AbortController>()
  private readonly certificates: ServerCertificates
  private readonly server: Server
  /** By connection, because reading a certificate takes a tenth of the time of a short call. */
  private readonly peers = new WeakMap<object, Omit<Peer, 'signal'>>()
  private readonly methods = new Map<string, ServedMethod>()
  private readonly direct: DirectServer
  /** For the calls that share a stream. */
  private readonly slice: TimeSlice
  private readonly closing = new AbortController()
  private boundPort = 0
  private boundLoopbackPort: number | undefined

  private constructor(private readonly options: GrpcServerOptions) {
    this.slice = new TimeSlice(callSliceMs, options.clock)
    this.certificates = new ServerCertificates(options.identity)
    this.direct = new DirectServer({
      ...options,
      methods: this.methods,
      contextOf: (served, peer) => this.contextOf(served, peer, undefined),
    })
    this.server = new Server({
      'grpc.max_receive_message_length': messageBytesMax,
      'grpc.max_send_message_length': messageBytesMax,
      // Statistics of the library that nobody reads.
      'grpc.enable_channelz': 0,
      // A follower that does not multiplex forwards each stream of its agents as a stream of HTTP/2.
      'grpc.max_concurrent_streams': 16_384,
      // Clients check their connections themselves. This only frees the connections of clients that are gone.
      'grpc.keepalive_time_ms': 300_000,
      'grpc.keepalive_timeout_ms': 8_000,
      // MB.
      'grpc-node.max_session_memory': 128,
    })
  }

  /** Starts to listen. Throws `unavailable` if it cannot, for example because the port is in use. */
  static async listen(options: GrpcServerOptions, methods: readonly ServedMethod[] = []): Promise<GrpcServer> {
    // Failures arrive as errors, so the library need not write to standard error.
    setLogVerbosity(logVerbosity.NONE)
    const server = new GrpcServer(options)
    server.register(exchangePath, (call, signal) => server.exchange(call, signal))
    server.register(carryPath, (call, signal) => server.serveMultiplexed(call, signal))
    server.serve(methods)
    try {
      await server.bindAll()
    } catch (thrown) {
      await server[Symbol.asyncDispose]()
      throw thrown
    }
    return server
  }

  /** The port that it listens on, or 0 while it waits for its address. */
  get port(): number {
    return this.boundPort
  }

  /** Its port on 127.0.0.1, with `mayLackAddress`. */
  get loopbackPort(): number | undefined {
    return this.boundLoopbackPort
  }

  /** Adds methods. All others are answered with `unsupported`. */
  serve(methods: readonly ServedMethod[]): void {
    for (const served of methods) {
      this.methods.set(served.path, served)
      const respondTo = (call: Call | UnaryCall, requests: AsyncIterable<Uint8Array>, signal: AbortSignal) => {
        const context = this.contextOf(served, this.peerOf(call, signal), readForwarded(call.metadata))
        const actor = context.caller?.role === 'manager' ? readActor(call.metadata) : undefined
        return served.handle(requests, { ...context, actor, attempt: readAttempt(call.metadata) })
      }
      if (served.method.kind === CallKind.unary)
        this.registerUnary(served.path, (call, signal) => only(respondTo(call, once(call.request), signal)))
      else
        this.register(served.path, (call, signal) => {
          // Until the headers arrive, the caller's library keeps each request for a retry (gRFC A6).
          if (served.method.kind !== CallKind.serverStream) call.sendMetadata(new Metadata())
          return unlessAborted(respond(call, respondTo(call, requestsOf(call, signal), signal), signal), signal)
        })
    }
  }

  /** Stops listening and ends every call with `unavailable`. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.closing.abort()
    const ended = new Promise<void>((resolve) => this.server.tryShutdown(() => resolve()))
    this.direct[Symbol.dispose]()
    for (const call of this.calls) call.abort(new StatusError('unavailable', 'this manager is shutting down'))
    await withTimeout(this.options.clock, closeGraceMs, ended, () => new Error('calls remain')).catch(() =>
      this.server.forceShutdown(),
    )
    this.certificates.close()
  }

  private async bindAll(): Promise<void> {
    const { address, mayLackAddress, log } = this.options
    if (mayLackAddress) this.boundLoopbackPort = await this.bind('127.0.0.1:0')
    if (mayLackAddress && (await tryListening(address)) === 'EADDRNOTAVAIL') {
      log.warn('this host lacks the address for other nodes: waiting for it', { address })
      this.bindLater().catch((err: unknown) => {
        if (!this.closing.signal.aborted) log.error('cannot listen for other nodes', { err })
      })
    } else this.boundPort = await this.bind(address)
  }

  private async bindLater(): Promise<void> {
    const { address, clock, log } = this.options
    do await delay(clock, listenAgainAfterMs, this.closing.signal)
    while ((await tryListening(address)) !== undefined)
    this.boundPort = await this.bind(address)
    log.info('this host has the address for other nodes again', { address })
  }

  /** Resolves with the port. */
  private bind(address: string): Promise<number> {
    const credentials = experimental.createCertificateProviderServerCredentials(
      this.certificates,
      this.certificates,
      false,
    )
    return new Promise((resolve, reject) => {
      this.server.bindAsync(address, credentials, (cause, port) => {
        if (cause) {
          // grpc-js reports the system's error only as text.
          const reason = cause.message.includes('EADDRINUSE')
            ? "address already in use (EADDRINUSE). Stop the program that has the port, such as Docker's swarm, or choose another port with --listen-addr and --advertise-addr"
            : cause.message
          reject(new StatusError('unavailable', `cannot listen on ${address}: ${reason}`, { cause }))
          return
        }
        this.direct.attach(this.server)
        resolve(port)
      })
    })
  }

  private register(path: string, work: (call: Call, signal: AbortSignal) => Promise<void>): void {
    const handler = (call: Call): void =>
      void this.handle(path, call, (signal) => work(call, signal)).then(
        () => call.end(),
        (status: unknown) => call.cancelled || call.emit('error', status),
      )
    // On the wire, every kind of call has a stream in each direction.
    this.server.register(path, handler, asBuffer, asBuffer, 'bidi')
  }

  /** As `register`, without the library's streams, which take a third of the time of a short call. */
  private registerUnary(path: string, work: (call: UnaryCall, signal: AbortSignal) => Promise<Uint8Array>): void {
    const handler = (call: UnaryCall, answer: sendUnaryData<Uint8Array>): void => {
      const run = (signal: AbortSignal): Promise<Uint8Array> => unlessAborted(work(call, signal), signal)
      this.handle(path, call, run).then((response) => answer(null, response), answer)
    }
    this.server.register(path, handler, asBuffer, asBuffer, 'unary')
  }

  /** The signal is aborted when the caller goes away or the server closes. Rejects with the error for the caller. */
  private async handle<T>(path: string, call: Call | UnaryCall, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const controller = new AbortController()
    this.calls.add(controller)
    const events: EventEmitter = call
    events.once('cancelled', () => controller.abort(callerWentAway))
    try {
      return await work(controller.signal)
    } catch (thrown) {
      if (!call.cancelled) this.logFailure(path, call, thrown)
      throw toStatus(thrown)
    } finally {
      this.calls.delete(controller)
      controller.abort(callIsOver)
    }
  }

  private logFailure(path: string, call: Call | UnaryCall, thrown: unknown): void {
    const fields = { method: path, peer: call.getPeer(), err: thrown }
    if (thrown instanceof StatusError) this.options.log.debug('call refused', fields)
    else this.options.log.error('call failed', fields)
  }

  /** Serves a stream of batches. Each of its calls is checked by itself, because a node may be removed at any time. */
  private exchange(call: Call, signal: AbortSignal): Promise<void> {
    const peer = this.peerOf(call, signal)
    requireRole(['worker', 'manager'], peer.identity, exchangePath)
    // All calls of the stream share it.
    setMaxListeners(0, signal)
    const answer = async ({ path, request = noBytes, onBehalfOf }: ReceivedCall): Promise<Uint8Array> => {
      // A late heartbeat would end a session, whose successor brings more work.
      if (request.length > shortRequestBytesMax) await this.slice.nextTurn()
      try {
        const served = this.methods.get(path)
        if (!served?.answer) throw new StatusError('unsupported', `${path} cannot be called in a batch`)
        return await served.answer(request, this.contextOf(served, peer, onBehalfOf))
      } catch (thrown) {
        this.logFailure(path, call, thrown)
        throw thrown
      }
    }
    return serveBatches(call, answer, signal)
  }

  /** Serves multiplexed streams. Each is checked by itself, as the calls of a batch are. */
  private serveMultiplexed(call: Call, carried: AbortSignal): Promise<void> {
    const { identity, address } = this.peerOf(call, carried)
    requireRole(['worker', 'manager'], identity, carryPath)
    const begin = ({ path, request = noBytes, onBehalfOf }: ReceivedCall, signal: AbortSignal) => {
      const served = this.methods.get(path)
      if (!served || !isMultiplexed(served.method))
        throw new StatusError('unsupported', `${path} cannot be multiplexed`)
      return served.handle(once(request), this.contextOf(served, { identity, address, signal }, onBehalfOf))
    }
    return new MultiplexServer(call, {
      clock: this.options.clock,
      streamsMax: multiplexedMax[identity?.role ?? 'worker'],
      slice: this.slice,
      open: begin,
      onFailure: (path, thrown) => this.logFailure(path, call, thrown),
    }).run(carried)
  }

  /**
   * Identifies the caller. Throws `unauthorized` or `forbidden`, or `unavailable` if a worker forwarded the call, which
   * is not the caller's fault.
   */
  private contextOf(served: ServedMethod, peer: Peer, forwarded: OnBehalfOf | undefined): CallContext {
    const direct = peer.identity
    this.refuseRevoked(direct)
    if (forwarded && direct?.role !== 'manager') {
      // A manager that was just demoted still serves for a moment.
      if (direct)
        throw new NotAppliedError(
          `node ${direct.nodeId} is a worker, and only managers may forward calls: ask another manager`,
        )
      throw new StatusError('forbidden', 'only managers may forward calls of other nodes')
    }
    if (forwarded) this.refuseRevoked(forwarded.caller)
    const caller = forwarded ? forwarded.caller : direct
    requireRole(served.method.roles, caller, served.path)
    return {
      caller,
      remoteAddress: forwarded?.remoteAddress ?? peer.address,
      signal: peer.signal,
      forwardedBy: forwarded ? direct?.nodeId : undefined,
    }
  }

  private refuseRevoked(caller: Caller | undefined): void {
    if (!caller || !this.options.isRevoked(caller.nodeId)) return
    throw new StatusError(
      'unauthorized',
      `node ${caller.nodeId} was removed from the swarm: leave with --force and join again`,
      { errorCode: 'node-removed' },
    )
  }

  private peerOf(call: Call | UnaryCall, signal: AbortSignal): Peer {
    const connection = connectionOf(call)
    let known = connection && this.peers.get(connection)
    if (!known) {
      const identity = identityOfSubject(call.getAuthContext().sslPeerCertificate?.subject)
      const isOurs = identity?.clusterId === this.options.identity.current().clusterId
      known = { identity: isOurs ? identity : undefined, address: hostOf(call.getPeer()) }
      if (connection) this.peers.set(connection, known)
    }
    return { identity: known.identity, address: known.address, signal }
  }
}

/** The HTTP/2 session of a call, which the library has but does not offer. Undefined if its structure has changed. */
function connectionOf(call: object): object | undefined {
  return (call as { call?: { stream?: { session?: object } } }).call?.stream?.session
}

function requireRole(roles: readonly CallerRole[], caller: Caller | undefined, path: string): void {
  if (roles.includes('anyone')) return
  if (!caller) {
    throw new StatusError(
      'unauthorized',
      `${path} needs a certificate of this swarm; the caller has none, or one that is expired or from another swarm`,
    )
  }
  if (!roles.includes(caller.role)) {
    if (roles.length === 1 && roles[0] === 'manager')
      throw new NotAManagerError(path, caller.nodeId, `is a ${caller.role}`)
    throw new StatusError(
      'forbidden',
      `${path} is for ${roles.join(' and ')} nodes; node ${caller.nodeId} is a ${caller.role}`,
    )
  }
}

/** Messages as they arrive. A slow reader slows the sender down. */
async function* requestsOf(call: Call, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  for await (const bytes of call.iterator({ destroyOnReturn: false })) yield bytes as Uint8Array
  signal.throwIfAborted()
}

/** Writes responses at the caller's pace. */
async function respond(call: Call, responses: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
  for await (const bytes of responses) {
    signal.throwIfAborted()
    if (!call.write(bytes)) await waitForDrain(call, signal)
  }
}

/** The host in `10.0.0.1:1234`, `[::ffff:10.0.0.1]:1234` or `ipv6:...`. */
export function hostOf(peer: string): string {
  const host = peer.replace(/:\d+$/, '').replace(/^\[|\]$/g, '')
  return host.replace(/^::ffff:(?=\d+\.)/, '')
}
