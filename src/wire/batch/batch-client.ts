import type { ClientDuplexStream } from '@grpc/grpc-js'
import { onAbort } from '#base/abort.js'
import type { Clock, Timer } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import {
  retryBatchingAfterMs,
  answerBatchCodec,
  batchCallsMax,
  callBatchCodec,
  noBytes,
  type BatchedCall,
} from './batch-messages.js'
import type { EncodedMessage } from '../encoding/encoded-message.js'
import { abortError, fromFailure, fromStatus, NotAppliedError } from '../grpc/error-status.js'
import type { TransportOptions } from '../transport.js'

type Stream = ClientDuplexStream<EncodedMessage, Uint8Array>

export interface BatchClientDeps {
  /** host:port, for errors. */
  address: string
  clock: Clock
  /** Starts the call that carries the batches. */
  open: () => Stream
  /** Makes a call by itself, for a manager that refuses batches. */
  callAlone: (path: string, request: Uint8Array, options: TransportOptions) => Promise<Uint8Array>
}

interface OpenCall {
  readonly call: BatchedCall
  readonly options: TransportOptions
  readonly resolve: (response: Uint8Array | Promise<Uint8Array>) => void
  readonly reject: (why: Error) => void
  /** Stops its time limit and its listener. */
  readonly release: () => void
}

/** A caller with more calls per second is busy, as a manager is that forwards the calls of many nodes. */
const busyCallsPerSecond = 100
/** How long a busy caller collects calls. */
const batchDelayMs = 25
const batchBytesAim = 1024 * 1024

/**
 * Makes short calls over one stream, because a call of its own costs both sides several times as much as a message.
 * Calls are not cancelled at the server, so they have to end by themselves.
 */
export class BatchClient {
  private readonly open = new Map<number, OpenCall>()
  /** The ids of the calls that are not sent yet. */
  private unsent: number[] = []
  private stream: Stream | undefined
  private isFull = false
  private isScheduled = false
  private collecting: Timer | undefined
  private lastId = 0
  private rate = { sinceMs: -Infinity, calls: 0, isBusy: false }
  private aloneUntilMs = -Infinity
  private isEnding = false

  constructor(private readonly deps: BatchClientDeps) {}

  /** Rejects as `Transport.call` throws. */
  ask(path: string, request: Uint8Array, options: TransportOptions): Promise<Uint8Array> {
    const { clock, address, callAlone } = this.deps
    const { signal, timeoutMs, onBehalfOf } = options
    const nowMs = clock.monotonicMs()
    if (nowMs < this.aloneUntilMs || this.isEnding || signal?.aborted) return callAlone(path, request, options)
    return new Promise((resolve, reject) => {
      const id = ++this.lastId
      const onTimeout = (): void =>
        this.take(id)?.reject(new StatusError('deadline', `no answer from ${address} within ${String(timeoutMs)} ms`))
      const timer = timeoutMs === undefined ? undefined : clock.setTimer(timeoutMs, onTimeout)
      const listener = signal && onAbort(signal, () => this.take(id)?.reject(abortError(signal)))
      const release = (): void => {
        timer?.cancel()
        listener?.[Symbol.dispose]()
      }
      this.open.set(id, { call: { id, path, request, onBehalfOf }, options, resolve, reject, release })
      this.unsent.push(id)
      this.schedule(nowMs)
    })
  }

  /** Ends the stream after the last answer. */
  end(): void {
    this.isEnding = true
    if (this.open.size > 0) return
    this.collecting?.cancel()
    this.stream?.end()
    this.stream = undefined
  }

  private take(id: number): OpenCall | undefined {
    const open = this.open.get(id)
    this.open.delete(id)
    open?.release()
    if (this.isEnding) this.end()
    return open
  }

  private schedule(nowMs: number): void {
    const { rate } = this
    if (nowMs - rate.sinceMs >= 1_000) {
      const isBusy = (rate.calls * 1_000) / (nowMs - rate.sinceMs) > busyCallsPerSecond
      this.rate = { sinceMs: nowMs, calls: 1, isBusy }
    } else if (++rate.calls > busyCallsPerSecond) rate.isBusy = true
    if (this.isScheduled) return
    this.isScheduled = true
    const send = (): void => {
      this.isScheduled = false
      this.send()
    }
    if (this.rate.isBusy) this.collecting = this.deps.clock.setTimer(batchDelayMs, send)
    else setImmediate(send)
  }

  /** Sends at the server's pace. */
  private send(): void {
    while (this.unsent.length > 0 && !this.isFull) {
      const calls: BatchedCall[] = []
      let [count, bytes] = [0, 0]
      for (; count < this.unsent.length && bytes < batchBytesAim && calls.length < batchCallsMax; count++) {
        const call = this.open.get(this.unsent[count] as number)?.call
        if (!call) continue
        calls.push(call)
        bytes += call.request.length + call.path.length
      }
      try {
        if (calls.length > 0) this.isFull = !(this.stream ??= this.connect()).write(callBatchCodec.encode({ calls }))
      } catch (cause) {
        // The library throws for a channel that was closed.
        return this.failAll(
          new NotAppliedError(`cannot connect to ${this.deps.address}: the connection is closed`, { cause }),
        )
      }
      this.unsent = this.unsent.slice(count)
    }
  }

  private connect(): Stream {
    const { address, open } = this.deps
    const stream = open()
    const onEnded = (why: StatusError): void => {
      if (this.stream === stream) this.failAll(why)
    }
    stream.on('data', (bytes: Uint8Array) => {
      try {
        this.receive(bytes)
      } catch (thrown) {
        onEnded(fromStatus(thrown, address))
        stream.cancel()
      }
    })
    stream.on('drain', () => {
      if (this.stream !== stream) return
      this.isFull = false
      this.send()
    })
    stream.on('error', (thrown) => onEnded(fromStatus(thrown, address)))
    stream.on('end', () => onEnded(new StatusError('unavailable', `${address} ended the calls without an answer`)))
    return stream
  }

  private receive(bytes: Uint8Array): void {
    for (const { id, response = noBytes, failure } of answerBatchCodec.decode(bytes).answers) {
      const open = this.take(id)
      if (failure) open?.reject(fromFailure(failure))
      else open?.resolve(response)
    }
  }

  /** The stream has ended. The next call starts another. */
  private failAll(why: StatusError): void {
    const { clock, callAlone } = this.deps
    const unknown = why.kind === 'unsupported'
    if (unknown) this.aloneUntilMs = clock.monotonicMs() + retryBatchingAfterMs
    this.stream = undefined
    this.isFull = false
    this.unsent = []
    for (const [id, { call, options, resolve, reject }] of this.open) {
      this.take(id)
      if (unknown) resolve(callAlone(call.path, call.request, options))
      else reject(why)
    }
  }
}
