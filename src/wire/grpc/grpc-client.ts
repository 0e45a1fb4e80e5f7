import { waitForDrain, onAbort } from '#base/abort.js'
import type { PeerCertificate } from 'node:tls'
import {
  connectivityState,
  Client as GrpcChannel,
  credentials,
  Metadata,
  type ChannelCredentials,
  type ClientDuplexStream,
} from '@grpc/grpc-js'
import type { Clock, Timer } from '#base/clock.js'
import { kindOf, StatusError } from '#base/errors.js'
import { identityOfSubject } from '#pki/node-certificate.js'
import { BatchClient } from '../batch/batch-client.js'
import { exchangePath } from '../batch/batch-messages.js'
import { BoundedCredentials } from './bounded-credentials.js'
import { DateFaults, type DateFault } from './date-faults.js'
import { messageBytesMax } from '../encoding/codec.js'
import { DirectClient } from '../direct/direct-client.js'
import { asBuffer, frameContent, type EncodedMessage } from '../encoding/encoded-message.js'
import { abortError, fromStatus, NotAppliedError } from './error-status.js'
import { writeActor } from './actor-metadata.js'
import { writeAttempt, writeForwarded } from '../forwarding/forwarded.js'
import { healthService } from '../services/health-service.js'
import { MultiplexClient } from '../multiplex/multiplex-client.js'
import { carryPath } from '../multiplex/multiplex-messages.js'
import type { IdentitySource } from './tls-identity.js'
import { clientOf, once, only, type Transport, type TransportOptions } from '../transport.js'

type Stream = ClientDuplexStream<EncodedMessage, Uint8Array>

/** Time limits for connecting, and the pauses between attempts. */
export interface ConnectLimits {
  /** From the TCP connection to the end of the TLS handshake. A frozen peer never answers. */
  handshakeMs: number
  /**
   * For everything. After that, a new attempt starts, because the system repeats the first packet after growing pauses.
   */
  connectMs: number
  /** The time between a sign of life and the next check. */
  keepaliveMs: number
  /** A connection is broken if a check is not answered within this time. */
  answerMs: number
}
const connectLimits: ConnectLimits = { handshakeMs: 4_000, connectMs: 5_000, keepaliveMs: 8_000, answerMs: 8_000 }

/**
 * For the connections of an agent. Its heartbeats show when to `check` them, and the regular checks of thousands of
 * nodes would cost the managers more than those.
 */
export const agentLimits: ConnectLimits = { ...connectLimits, keepaliveMs: 300_000 }

/** A connection to one manager. It is made on first use, and again when it is lost. */
export class GrpcConnection implements Transport, Disposable {
  private channel: GrpcChannel
  private connecting: Timer | undefined
  private disposed = false
  private inFlight = 0
  private whenIdle: (() => void) | undefined
  private whenClosed: (() => void) | undefined
  private readonly channelCredentials: BoundedCredentials
  private readonly batches: BatchClient
  private readonly multiplexer: MultiplexClient

  constructor(
    /** host:port */
    readonly address: string,
    channelCredentials: ChannelCredentials,
    private readonly clock: Clock,
    private readonly limits: ConnectLimits = connectLimits,
    onHandshake?: (thrown?: unknown) => void,
  ) {
    this.channelCredentials = new BoundedCredentials(channelCredentials, clock, limits.handshakeMs, onHandshake)
    this.channel = this.open()
    this.batches = new BatchClient({
      address,
      clock,
      open: () => this.openShared(exchangePath),
      callAlone: (path, request, options) => only(this.callAlone(path, once(request), options)),
    })
    this.multiplexer = new MultiplexClient({
      address,
      clock,
      open: () => this.openShared(carryPath),
      callAlone: (path, request, options) => this.callAlone(path, once(request), options),
    })
  }

  /** Whether its last attempt to connect has failed. The library then tries again and again. */
  get isFailing(): boolean {
    return stateOf(this.channel) === connectivityState.TRANSIENT_FAILURE
  }

  get isConnected(): boolean {
    return stateOf(this.channel) === connectivityState.READY
  }

  ask(path: string, request: Uint8Array, options: TransportOptions): Promise<Uint8Array> {
    return this.batches.ask(path, request, options)
  }

  call(path: string, requests: AsyncIterable<EncodedMessage>, options: TransportOptions): AsyncIterable<Uint8Array> {
    return options.multiplexed ? this.follow(path, requests, options) : this.callAlone(path, requests, options)
  }

  /** Breaks the connection unless the manager answers in time, so that its calls fail and the next one connects again. */
  async check(): Promise<void> {
    if (!this.isConnected) return
    try {
      await clientOf(healthService, this).check({ service: '' }, { timeoutMs: this.limits.answerMs })
    } catch (thrown) {
      if (kindOf(thrown) === 'deadline') this.channelCredentials.breakConnections()
    }
  }

  private async *follow(
    path: string,
    requests: AsyncIterable<EncodedMessage>,
    options: TransportOptions,
  ): AsyncGenerator<Uint8Array> {
    const request = await only(requests)
    yield* this.multiplexer.follow(path, request instanceof Uint8Array ? request : Buffer.concat(request), options)
  }

  private async *callAlone(
    path: string,
    requests: AsyncIterable<EncodedMessage>,
    options: TransportOptions,
  ): AsyncGenerator<Uint8Array> {
    const { signal, timeoutMs, onBehalfOf, attempt } = options
    if (signal?.aborted) throw abortError(signal)
    const metadata = new Metadata()
    if (onBehalfOf) writeForwarded(metadata, onBehalfOf)
    if (attempt) writeAttempt(metadata, attempt)
    if (options.actor) writeActor(metadata, options.actor)
    const { channel } = this
    const stream: Stream = channel.makeBidiStreamRequest(path, frameContent, asBuffer, metadata, {})
    const sent = new SentWatch(channel)
    this.boundConnecting()
    // All failures also reach the reader below. This keeps later ones from being unhandled.
    stream.on('error', () => undefined)
    let stopped: Error | undefined
    const stop = (why: Error) => {
      // A call that waits for a connection was not sent.
      stopped ??= sent.possible ? why : new NotAppliedError(`cannot connect to ${this.address}: ${why.message}`)
      stream.cancel()
    }
    const timer =
      timeoutMs === undefined
        ? undefined
        : this.clock.setTimer(timeoutMs, () =>
            stop(new StatusError('deadline', `no answer from ${this.address} within ${timeoutMs} ms`)),
          )
    const cancelled = onAbort(signal, () => stop(abortError(signal)))
    const sending = new Sending(stream)
    void sending.run(requests)
    let complete = false
    this.inFlight++
    try {
      for await (const bytes of stream) yield bytes as Uint8Array
      complete = true
    } catch (thrown) {
      throw sending.failure ?? stopped ?? fromStatus(thrown, this.address)
    } finally {
      timer?.cancel()
      cancelled[Symbol.dispose]()
      sending.stop()
      // A reader that stops early cancels the call.
      if (!complete) stream.cancel()
      if (--this.inFlight === 0) this.whenIdle?.()
    }
  }

  /**
   * Accepts no more calls. Current ones continue as long as the connection lasts. A closed channel sends no keepalives
   * and then considers its connection lost, so it is closed after the last call, and then `whenClosed` is called.
   */
  retire(whenClosed: () => void = () => undefined): void {
    const { channel } = this
    this.whenClosed = whenClosed
    this.batches.end()
    this.multiplexer.end()
    if (this.inFlight === 0 || this.disposed || stateOf(channel) !== connectivityState.READY)
      return this[Symbol.dispose]()
    this.whenIdle = () => this[Symbol.dispose]()
    // A waiting call would open another connection with an outdated identity.
    channel.getChannel().watchConnectivityState(connectivityState.READY, Infinity, () => this[Symbol.dispose]())
  }

  /** Accepts no more calls. Current ones will fail soon. */
  [Symbol.dispose](): void {
    if (this.disposed) return
    this.disposed = true
    this.connecting?.cancel()
    this.batches.end()
    this.multiplexer.end()
    this.channel.close()
    this.whenClosed?.()
  }

  /** Starts a call that carries others. */
  private openShared(path: string): Stream {
    const stream: Stream = this.channel.makeBidiStreamRequest(path, frameContent, asBuffer, new Metadata(), {})
    this.boundConnecting()
    this.inFlight++
    stream.once('status', () => --this.inFlight === 0 && this.whenIdle?.())
    return stream
  }

  /** Starts over if connecting takes too long. Waiting calls fail with `NotAppliedError`. */
  private boundConnecting(): void {
    if (this.connecting || stateOf(this.channel) === connectivityState.READY) return
    this.connecting = this.clock.setTimer(this.limits.connectMs, () => {
      this.connecting = undefined
      if (this.disposed || stateOf(this.channel) !== connectivityState.CONNECTING) return
      const late = this.channel
      this.channel = this.open()
      late.close()
    })
  }

  private open(): GrpcChannel {
    return new GrpcChannel(this.address, this.channelCredentials, {
      'grpc.max_receive_message_length': messageBytesMax,
      'grpc.max_send_message_length': messageBytesMax,
      'grpc.keepalive_time_ms': this.limits.keepaliveMs,
      'grpc.keepalive_timeout_ms': this.limits.answerMs,
      // Statistics of the library that nobody reads.
      'grpc.enable_channelz': 0,
      'grpc.initial_reconnect_backoff_ms': 100,
      'grpc.min_reconnect_backoff_ms': 100,
      'grpc.max_reconnect_backoff_ms': 2_000,
      // Managers are addressed by IP and identified by certificate, not by host name.
      'grpc.ssl_target_name_override': 'swarm-manager',
      'grpc.default_authority': 'swarm-manager',
      'grpc.enable_http_proxy': 0,
      'grpc.use_local_subchannel_pool': 1,
    })
  }
}

const stateOf = (channel: GrpcChannel): connectivityState => channel.getChannel().getConnectivityState(false)

/** Whether a call may have reached the peer: there was a connection at some time since its start. */
class SentWatch {
  private seen = false

  constructor(private readonly channel: GrpcChannel) {
    this.watch()
  }

  get possible(): boolean {
    return this.seen || stateOf(this.channel) === connectivityState.READY
  }

  private watch(): void {
    const state = stateOf(this.channel)
    if (state === connectivityState.READY) this.seen = true
    if (this.seen || state === connectivityState.SHUTDOWN) return
    this.channel.getChannel().watchConnectivityState(state, Infinity, () => this.watch())
  }
}

/** Sends requests at the server's pace. */
class Sending {
  private readonly ended = new AbortController()
  /** An error of the source of the requests. */
  failure: Error | undefined

  constructor(private readonly stream: Stream) {}

  async run(requests: AsyncIterable<EncodedMessage>): Promise<void> {
    try {
      for await (const bytes of requests) {
        if (this.ended.signal.aborted) return
        if (!this.stream.write(bytes)) await waitForDrain(this.stream, this.ended.signal)
      }
      this.stream.end()
    } catch (thrown) {
      this.failure = thrown instanceof Error ? thrown : new Error(String(thrown))
      this.stream.cancel()
    }
  }

  stop(): void {
    this.ended.abort()
  }
}

/**
 * Connections to managers by address, with this node's certificate. After a renewal, new calls use new connections, and
 * current calls finish on the old ones.
 */
export class ConnectionPool implements Disposable {
  private readonly connections = new Map<string, GrpcConnection>()
  /** Old connections with unfinished calls. */
  private readonly retired = new Set<GrpcConnection>()
  private readonly stop: () => void
  private readonly direct: DirectClient
  /** Kept, because reading the key and the certificates takes as long as a handshake. */
  private current: ChannelCredentials | undefined
  private extraMs = 0
  private readonly dateFaults: DateFaults

  constructor(
    private readonly identity: IdentitySource,
    private readonly clock: Clock,
    private readonly limits = connectLimits,
  ) {
    this.dateFaults = new DateFaults(clock)
    this.direct = new DirectClient({ identity, clock, managerOf, indirect: (address) => this.connection(address) })
    this.stop = identity.onChange(() => {
      this.current = undefined
      for (const address of [...this.connections.keys()]) this.forget(address)
    })
  }

  /**
   * A transport for calls to `address` (host:port). It uses the current connection for each call, so it can be kept.
   * Calls fail with `NotAppliedError` while nobody answers there.
   */
  to(address: string): Transport {
    return {
      call: (path, requests, options) =>
        options.direct
          ? this.direct.call(address, path, requests, options)
          : this.connection(address).call(path, requests, options),
      ask: (path, request, options) => this.connection(address).ask(path, request, options),
    }
  }

  /**
   * Makes no more attempts to connect until the next call. Thousands of nodes that each begin a handshake every few
   * seconds would keep a busy manager from finishing any.
   */
  stopConnecting(address: string): void {
    if (this.connections.get(address)?.isFailing) this.forget(address)
  }

  /** Connections to further managers may take this much longer than the limits say. */
  allowSlowHandshakes(extraMs: number): void {
    this.extraMs = extraMs
  }

  /** Whether a call to the manager needs no new handshake. */
  isConnected(address: string): boolean {
    return this.connections.get(address)?.isConnected === true
  }

  /** Undefined unless this node refuses a manager because of the dates of its certificate. */
  findDateFault(): DateFault | undefined {
    return this.dateFaults.find()
  }

  /** A manager did not answer in time: its connection is broken unless it answers a check. */
  check(address: string): void {
    for (const connection of [this.connections.get(address), ...this.retired])
      if (connection?.address === address) void connection.check()
  }

  /** Forgets the connection to a manager that is gone. Its current calls finish. */
  forget(address: string): void {
    const connection = this.connections.get(address)
    if (!connection) return
    this.connections.delete(address)
    this.retired.add(connection)
    connection.retire(() => this.retired.delete(connection))
  }

  [Symbol.dispose](): void {
    this.stop()
    this.direct[Symbol.dispose]()
    for (const connection of [...this.connections.values(), ...this.retired]) connection[Symbol.dispose]()
    this.connections.clear()
  }

  private connection(address: string): GrpcConnection {
    let connection = this.connections.get(address)
    if (!connection) {
      const { handshakeMs, connectMs } = this.limits
      const limits = { ...this.limits, handshakeMs: handshakeMs + this.extraMs, connectMs: connectMs + this.extraMs }
      connection = new GrpcConnection(address, (this.current ??= this.credentials()), this.clock, limits, (thrown) =>
        this.dateFaults.noteHandshake(address, thrown),
      )
      this.connections.set(address, connection)
    }
    return connection
  }

  private credentials(): ChannelCredentials {
    const { rootsPem, keyPem, certPem, clusterId } = this.identity.current()
    return credentials.createSsl(Buffer.from(rootsPem), Buffer.from(keyPem), Buffer.from(certPem), {
      checkServerIdentity: managerOf(clusterId),
    })
  }
}

/** A connection of a node without a certificate to a manager whose root it trusts. */
export function joiningConnection(
  address: string,
  rootsPem: string,
  clock: Clock,
  dateFaults?: DateFaults,
): GrpcConnection {
  const channelCredentials = credentials.createSsl(Buffer.from(rootsPem), null, null, {
    checkServerIdentity: managerOf(undefined),
  })
  return new GrpcConnection(address, channelCredentials, clock, connectLimits, (thrown) =>
    dateFaults?.noteHandshake(address, thrown),
  )
}

/** A connection without verification, only to request the root, which is then compared with the join token's digest. */
export function unverifiedConnection(address: string, clock: Clock): GrpcConnection {
  return new GrpcConnection(
    address,
    credentials.createSsl(null, null, null, { rejectUnauthorized: false, checkServerIdentity: () => undefined }),
    clock,
  )
}

/** Accepts only servers with a manager's certificate, of this cluster if it is known. */
function managerOf(clusterId: string | undefined): (host: string, certificate: PeerCertificate) => Error | undefined {
  return (_host, certificate) => {
    const identity = identityOfSubject(certificate.subject)
    if (identity?.role !== 'manager') return new Error('the server has no certificate of a manager')
    if (clusterId !== undefined && identity.clusterId !== clusterId)
      return new Error('the server is a manager of another swarm')
    return undefined
  }
}
