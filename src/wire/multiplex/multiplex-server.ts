import type { ServerDuplexStream } from '@grpc/grpc-js'
import { onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { invalid, StatusError } from '#base/errors.js'
import type { TimeSlice } from '#base/time-slice.js'
import { WakeQueue } from '#base/wake-queue.js'
import type { BatchedCall } from '../batch/batch-messages.js'
import { toFailure } from '../grpc/error-status.js'
import {
  carriedBytesAim,
  streamRequestsCodec,
  streamRequestsMax,
  streamResponsesCodec,
  windowBytes,
  windowBytesOf,
  type StreamResponse,
} from './multiplex-messages.js'

export interface MultiplexServerDeps {
  clock: Clock
  slice: TimeSlice
  /** The most streams at once. */
  streamsMax: number
  /** The messages of one stream. The signal is aborted when nobody reads them any more. */
  open: (call: BatchedCall, signal: AbortSignal) => AsyncIterable<Uint8Array>
  onFailure: (path: string, thrown: unknown) => void
}

interface OpenStream {
  readonly controller: AbortController
  unreadBytes: number
  /** Set while the stream waits for its reader. */
  wake: (() => void) | undefined
}

const streamIsOver = new StatusError('cancelled', 'the stream is over')

/** Serves the streams that one `MultiplexClient` opens. Messages of the same turn of the event loop go together. */
export class MultiplexServer {
  private readonly streams = new Map<number, OpenStream>()
  /** When a follower goes away, the streams of thousands of nodes end. */
  private readonly endings: WakeQueue
  private unsent: StreamResponse[] = []
  private unsentBytes = 0
  private isOver = false

  constructor(
    private readonly carrier: ServerDuplexStream<Uint8Array, Uint8Array>,
    private readonly deps: MultiplexServerDeps,
  ) {
    this.endings = new WakeQueue(deps.clock)
  }

  /** Resolves when the caller has ended the carrier. Rejects with the signal's reason, and for a damaged message. */
  async run(signal: AbortSignal): Promise<void> {
    const { carrier } = this
    let fail: (why: unknown) => void = () => undefined
    const over = new Promise<void>((resolve, reject) => {
      fail = reject
      carrier.once('end', resolve)
    })
    carrier.on('data', (bytes: Uint8Array) => {
      try {
        if (!this.isOver) this.receive(bytes)
      } catch (thrown) {
        fail(thrown)
      }
    })
    carrier.on('drain', () => carrier.resume())
    using _aborted = onAbort(signal, () => fail(signal.reason))
    try {
      await over
    } finally {
      this.isOver = true
      for (const id of this.streams.keys()) this.cancel(id)
    }
  }

  private receive(bytes: Uint8Array): void {
    const { opened, read, cancelled } = streamRequestsCodec.decode(bytes)
    const count = opened.length + read.length + cancelled.length
    if (count > streamRequestsMax)
      throw invalid(`a message has ${count} requests for streams: send at most ${streamRequestsMax} in one`)
    for (const call of opened) {
      if (this.streams.has(call.id)) throw invalid(`stream ${call.id} is open already: give each stream its own id`)
      void this.serve(call)
    }
    for (const { id, bytes: readBytes } of read) {
      const stream = this.streams.get(id)
      if (!stream) continue
      stream.unreadBytes = Math.max(0, stream.unreadBytes - readBytes)
      stream.wake?.()
    }
    for (const id of cancelled) this.cancel(id)
  }

  private cancel(id: number): void {
    const stream = this.streams.get(id)
    if (!stream) return
    this.streams.delete(id)
    this.endings.add(() => {
      stream.controller.abort(streamIsOver)
      stream.wake?.()
    })
  }

  private async serve(call: BatchedCall): Promise<void> {
    const { id } = call
    const { streamsMax, slice, open } = this.deps
    const stream: OpenStream = { controller: new AbortController(), unreadBytes: 0, wake: undefined }
    const isRead = (): boolean => this.streams.get(id) === stream
    this.streams.set(id, stream)
    try {
      if (this.streams.size > streamsMax)
        throw new StatusError('exhausted', `the connection has ${streamsMax} open streams: close some first`)
      await slice.nextTurn()
      if (!isRead()) return
      for await (const message of open(call, stream.controller.signal)) {
        if (!isRead()) return
        stream.unreadBytes += windowBytesOf(message)
        this.send({ id, message })
        while (stream.unreadBytes >= windowBytes && isRead())
          await new Promise<void>((resolve) => (stream.wake = resolve))
        if (!isRead()) return
      }
      if (isRead()) this.send({ id, ended: true })
    } catch (thrown) {
      if (!isRead()) return
      this.deps.onFailure(call.path, thrown)
      this.send({ id, ended: true, failure: toFailure(thrown) })
    } finally {
      if (isRead()) this.cancel(id)
    }
  }

  private send(response: StreamResponse): void {
    if (this.unsent.push(response) === 1) setImmediate(() => this.flush())
    this.unsentBytes += response.message ? windowBytesOf(response.message) : (response.failure?.message.length ?? 0)
    if (this.unsentBytes >= carriedBytesAim) this.flush()
  }

  private flush(): void {
    const responses = this.unsent
    this.unsent = []
    this.unsentBytes = 0
    if (responses.length === 0 || this.isOver) return
    // Without further requests, the streams stop at the end of their windows.
    if (!this.carrier.write(streamResponsesCodec.encode({ responses }))) this.carrier.pause()
  }
}
