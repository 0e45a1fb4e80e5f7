import { connect, createSecureContext, type PeerCertificate, type SecureContext, type TLSSocket } from 'node:tls'
import { waitForDrain, onAbort } from '#base/abort.js'
import type { Clock, Timer } from '#base/clock.js'
import { messageOf, unavailable, type StatusError } from '#base/errors.js'
import { answerBatchCodec, callBatchCodec, noBytes } from '../batch/batch-messages.js'
import { FrameReader, keepalivePeriodMs, writeEndMark, writeFrame } from './direct-frames.js'
import type { EncodedMessage } from '../encoding/encoded-message.js'
import { abortError, ConnectionRefusedError, fromFailure, NotAppliedError } from '../grpc/error-status.js'
import type { IdentitySource, TlsIdentity } from '../grpc/tls-identity.js'
import type { Transport, TransportOptions } from '../transport.js'

export interface DirectClientDeps {
  identity: IdentitySource
  clock: Clock
  /** Returns an error unless the certificate belongs to a manager of the cluster. */
  managerOf(clusterId: string): (host: string, certificate: PeerCertificate) => Error | undefined
  /** gRPC, for managers that refuse a direct call. */
  indirect(address: string): Transport
}

/** From the first packet until the manager accepts the call. */
const connectMs = 5_000
/** A connection is broken when this many signs of life are missing. They are counted, because this host may freeze too. */
const missingSignsMax = 4

/**
 * Makes calls with a stream of requests over a TLS connection of their own, for the messages of Raft. gRPC and HTTP/2
 * take more time for a short message than consensus does, and let a long one wait for the reader after every 64 KiB.
 */
export class DirectClient implements Disposable {
  private readonly calls = new Set<DirectCall>()
  /** Kept, because reading the key and the certificates takes as long as a handshake. */
  private secure: { identity: TlsIdentity; context: SecureContext } | undefined

  constructor(private readonly deps: DirectClientDeps) {}

  /** As `Transport.call`, without a time limit and not on behalf of others. */
  async *call(
    address: string,
    path: string,
    requests: AsyncIterable<EncodedMessage>,
    options: TransportOptions,
  ): AsyncGenerator<Uint8Array> {
    const { signal } = options
    if (signal?.aborted) throw abortError(signal)
    const call = new DirectCall(this.connect(address), address, this.deps.clock)
    const aborted = onAbort(signal, () => call.end(abortError(signal)))
    this.calls.add(call)
    let response: Uint8Array | undefined
    try {
      if (await call.begin(path)) response = await call.run(requests)
    } finally {
      aborted[Symbol.dispose]()
      this.calls.delete(call)
      call.end()
    }
    if (response) yield response
    else yield* this.deps.indirect(address).call(path, requests, options)
  }

  /** Breaks all calls. */
  [Symbol.dispose](): void {
    for (const call of this.calls) call.end(unavailable('the connections of this manager are closed'))
  }

  private connect(address: string): TLSSocket {
    const identity = this.deps.identity.current()
    const { rootsPem: ca, keyPem: key, certPem: cert, clusterId } = identity
    if (this.secure?.identity !== identity) this.secure = { identity, context: createSecureContext({ ca, key, cert }) }
    const colon = address.lastIndexOf(':')
    return connect({
      host: address.slice(0, colon).replace(/^\[|\]$/g, ''),
      port: Number(address.slice(colon + 1)),
      servername: 'swarm-manager',
      secureContext: this.secure.context,
      rejectUnauthorized: true,
      checkServerIdentity: this.deps.managerOf(clusterId),
    })
  }
}

class DirectCall {
  private readonly frames: FrameReader
  private readonly ended = new AbortController()
  private timer: Timer
  private isSecure = false
  private missingSigns = 0
  /** Why this side has ended the call. */
  private failure: Error | undefined

  constructor(
    private readonly socket: TLSSocket,
    private readonly address: string,
    private readonly clock: Clock,
  ) {
    this.frames = new FrameReader(socket, (cause) => cause ?? new Error('it was closed'))
    this.timer = clock.setTimer(connectMs, () => this.end(new Error(`no answer within ${connectMs} ms`)))
  }

  /** False if the manager refuses the call. Throws `NotAppliedError` if it cannot be reached. */
  async begin(path: string): Promise<boolean> {
    const { socket } = this
    socket.once('secureConnect', () => {
      this.isSecure = true
      writeFrame(socket.setNoDelay(), callBatchCodec.encode({ calls: [{ id: 1, path, request: noBytes }] }))
    })
    try {
      return (await this.frames.next()).value?.length === 0
    } catch (thrown) {
      if (this.isSecure && !this.failure) return false
      const cause = this.failure ?? thrown
      const isRefused = (cause as NodeJS.ErrnoException).code === 'ECONNREFUSED'
      const Failure = isRefused ? ConnectionRefusedError : NotAppliedError
      throw new Failure(`cannot connect to ${this.address}: ${messageOf(cause)}`, { cause })
    }
  }

  /** Sends the requests, and returns the response. */
  async run(requests: AsyncIterable<EncodedMessage>): Promise<Uint8Array> {
    this.watchSigns()
    this.send(requests).catch((thrown: unknown) =>
      this.end(thrown instanceof Error ? thrown : new Error(String(thrown))),
    )
    const { response = noBytes, failure } = answerBatchCodec.decode(await this.answer()).answers[0] ?? {}
    if (failure) throw fromFailure(failure)
    return response
  }

  end(failure?: Error): void {
    this.failure ??= failure
    this.timer.cancel()
    this.ended.abort()
    this.socket.destroy()
  }

  private async answer(): Promise<Uint8Array> {
    try {
      for await (const frame of this.frames) {
        if (frame.length > 0) return frame
        this.missingSigns = 0
      }
      throw new Error('it ended without an answer')
    } catch (thrown) {
      throw this.failure ?? this.lostError(messageOf(thrown))
    }
  }

  /** Sends at the manager's pace. */
  private async send(requests: AsyncIterable<EncodedMessage>): Promise<void> {
    const { socket } = this
    for await (const message of requests) {
      if (!socket.writable) return
      if (!writeFrame(socket, message)) await waitForDrain(socket, this.ended.signal)
    }
    if (socket.writable) writeEndMark(socket)
  }

  private watchSigns(): void {
    this.timer.cancel()
    if (this.ended.signal.aborted) return
    if (this.missingSigns++ >= missingSignsMax) this.end(this.lostError('it shows no sign of life'))
    else this.timer = this.clock.setTimer(keepalivePeriodMs, () => this.watchSigns())
  }

  private lostError(why: string): StatusError {
    return unavailable(`connection to ${this.address} was lost: ${why}`)
  }
}
