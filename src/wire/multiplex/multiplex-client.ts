import type { ClientDuplexStream } from '@grpc/grpc-js'
import { onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { invalid, StatusError } from '#base/errors.js'
import { WakeQueue } from '#base/wake-queue.js'
import { retryBatchingAfterMs, noBytes, type BatchedCall } from '../batch/batch-messages.js'
import type { EncodedMessage } from '../encoding/encoded-message.js'
import { abortError, fromFailure, fromStatus, NotAppliedError } from '../grpc/error-status.js'
import {
  carriedBytesAim,
  streamRequestsCodec,
  streamRequestsMax,
  streamResponsesCodec,
  windowBytes,
  windowBytesOf,
  type StreamRequests,
} from './multiplex-messages.js'
import type { TransportOptions } from '../transport.js'

type Carrier = ClientDuplexStream<EncodedMessage, Uint8Array>

export interface MultiplexClientDeps {
  /** host:port, for errors. */
  address: string
  clock: Clock
  /** Starts the call that carries the streams. */
  open: () => Carrier
  /** Opens a stream by itself, for a manager that does not multiplex. */
  callAlone: (path: string, request: Uint8Array, options: TransportOptions) => AsyncIterable<Uint8Array>
}

interface OpenStream {
  readonly id: number
  /** Messages that the reader has not taken yet. */
  readonly messages: Uint8Array[]
  /** The bytes that were received, and not yet reported to the manager as read. */
  unreportedBytes: number
  /** `alone`: it has to be opened by itself. */
  outcome: 'complete' | 'alone' | Error | undefined
  wake: (() => void) | undefined
}

const noRequests = (): StreamRequests => ({ opened: [], read: [], cancelled: [] })

/**
 * Reads many streams over one call. A call of its own costs each side a millisecond and much memory, and a follower
 * would get a message of the leader for each of its nodes.
 */
export class MultiplexClient {
  private readonly streams = new Map<number, OpenStream>()
  /** When the leader goes away, the streams of thousands of nodes fail. */
  private readonly failures: WakeQueue
  private carrier: Carrier | undefined
  private unsent = noRequests()
  private unsentCount = 0
  private unsentBytes = 0
  private lastId = 0
  private aloneUntilMs = -Infinity
  private isEnding = false

  constructor(private readonly deps: MultiplexClientDeps) {
    this.failures = WakeQueue.forEndings(deps.clock)
  }

  /** Throws as `Transport.call` does. */
  async *follow(path: string, request: Uint8Array, options: TransportOptions): AsyncGenerator<Uint8Array> {
    const { clock, callAlone } = this.deps
    const { signal, timeoutMs, onBehalfOf } = options
    if (clock.monotonicMs() < this.aloneUntilMs || this.isEnding || signal?.aborted || timeoutMs !== undefined)
      return yield* callAlone(path, request, options)
    const stream = this.open({ id: ++this.lastId, path, request, onBehalfOf })
    using _aborted = onAbort(signal, () => this.cancel(stream, abortError(signal)))
    try {
      let readBytes = 0
      while (stream.messages.length > 0 || stream.outcome === undefined) {
        const message = stream.messages.shift()
        if (!message) {
          await new Promise<void>((resolve) => (stream.wake = resolve))
          continue
        }
        readBytes += windowBytesOf(message)
        if (readBytes >= windowBytes / 2) {
          this.report(stream, readBytes)
          readBytes = 0
        }
        yield message
      }
    } finally {
      // A reader that stops early cancels the stream.
      if (stream.outcome === undefined) this.cancel(stream, 'complete')
    }
    if (stream.outcome === 'alone') yield* callAlone(path, request, options)
    else if (stream.outcome !== 'complete') throw stream.outcome
  }

  /** Ends the carrier after the last stream. */
  end(): void {
    this.isEnding = true
    if (this.streams.size > 0) return
    this.carrier?.end()
    this.disconnect()
  }

  private open(call: BatchedCall): OpenStream {
    const stream: OpenStream = { id: call.id, messages: [], unreportedBytes: 0, outcome: undefined, wake: undefined }
    this.streams.set(stream.id, stream)
    this.unsent.opened.push(call)
    this.countUnsent(call.request.length + call.path.length)
    return stream
  }

  private report(stream: OpenStream, bytes: number): void {
    if (stream.outcome !== undefined) return
    stream.unreportedBytes -= bytes
    this.unsent.read.push({ id: stream.id, bytes })
    this.countUnsent(0)
  }

  private cancel(stream: OpenStream, outcome: 'complete' | Error): void {
    if (stream.outcome === undefined) {
      this.unsent.cancelled.push(stream.id)
      this.countUnsent(0)
    }
    stream.messages.length = 0
    this.finish(stream, outcome)
  }

  private finish(stream: OpenStream, outcome: 'complete' | Error): void {
    stream.outcome = outcome
    stream.wake?.()
    if (this.streams.delete(stream.id) && this.isEnding) this.end()
  }

  private countUnsent(bytes: number): void {
    this.unsentBytes += bytes
    if (++this.unsentCount === 1) setImmediate(() => this.flush())
    if (this.unsentCount >= streamRequestsMax || this.unsentBytes >= carriedBytesAim) this.flush()
  }

  private takeUnsent(): StreamRequests {
    const { unsent } = this
    this.unsent = noRequests()
    this.unsentCount = this.unsentBytes = 0
    return unsent
  }

  private flush(): void {
    if (this.unsentCount === 0) return
    try {
      this.carrier ??= this.connect()
      this.carrier.write(streamRequestsCodec.encode(this.takeUnsent()))
    } catch (cause) {
      // The library throws for a channel that was closed.
      this.failAll(new NotAppliedError(`cannot connect to ${this.deps.address}: the connection is closed`, { cause }))
    }
  }

  private connect(): Carrier {
    const { address, open } = this.deps
    const carrier = open()
    const onEnded = (why: StatusError): void => {
      if (this.carrier === carrier) this.failAll(why)
    }
    carrier.on('data', (bytes: Uint8Array) => {
      try {
        this.receive(bytes)
      } catch (thrown) {
        onEnded(fromStatus(thrown, address))
        carrier.cancel()
      }
    })
    carrier.on('error', (thrown) => onEnded(fromStatus(thrown, address)))
    carrier.on('end', () => onEnded(new StatusError('unavailable', `${address} ended the streams without an answer`)))
    return carrier
  }

  private disconnect(): void {
    this.carrier = undefined
    this.takeUnsent()
  }

  private receive(bytes: Uint8Array): void {
    for (const { id, message = noBytes, ended, failure } of streamResponsesCodec.decode(bytes).responses) {
      const stream = this.streams.get(id)
      if (!stream) continue
      if (ended) {
        this.finish(stream, failure ? fromFailure(failure) : 'complete')
        continue
      }
      if (stream.unreportedBytes >= windowBytes)
        throw invalid(`${this.deps.address} sends more of a stream than was asked for`)
      stream.unreportedBytes += windowBytesOf(message)
      stream.messages.push(message)
      stream.wake?.()
    }
  }

  /** The carrier has ended. The next stream starts another. */
  private failAll(why: StatusError): void {
    const isUnknown = why.kind === 'unsupported'
    if (isUnknown) this.aloneUntilMs = this.deps.clock.monotonicMs() + retryBatchingAfterMs
    this.disconnect()
    for (const stream of this.streams.values()) {
      stream.outcome = isUnknown ? 'alone' : why
      this.failures.add(() => stream.wake?.())
    }
    this.streams.clear()
  }
}
