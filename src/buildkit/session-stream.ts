import { onAbort } from '#base/abort.js'
import type { ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2'
import { afterReceiving } from '#base/streams.js'
import { invalid, messageOf, StatusError, unavailable } from '#base/errors.js'
import { grpcFrame, GrpcFrameReader } from '#base/grpc-frame.js'

/** The largest message of a client. BuildKit sends files in parts of 32 kB, and uploads in parts of 3 MB. */
const messageBytesMax = 4 * 1024 * 1024

/** gRPC's status for something that exists already. */
const alreadyThere = '6'

/** A call to the client with messages in both directions. */
export class SessionStream {
  private status: string | undefined
  private reason = ''

  /** `what` names the call in errors. The call ends when the signal is aborted. */
  constructor(
    private readonly stream: ClientHttp2Stream,
    private readonly what: string,
    signal: AbortSignal,
  ) {
    const aborted = onAbort(signal, () =>
      afterReceiving(() => stream.destroy(signal.reason instanceof Error ? signal.reason : undefined)),
    )
    stream.once('close', () => aborted[Symbol.dispose]())
    // Readers get the error. There may be none at the moment.
    stream.on('error', () => undefined)
    stream.on('response', (headers) => this.read(headers))
    stream.on('trailers', (headers) => this.read(headers))
  }

  send(message: Uint8Array): void {
    if (!this.stream.destroyed) this.stream.write(grpcFrame(message))
  }

  /** Sends several messages at once. */
  sendTogether(messages: readonly Uint8Array[]): void {
    if (!this.stream.destroyed) this.stream.write(Buffer.concat(messages.map(grpcFrame)))
  }

  /** Sends at the client's pace. False if the call has ended. The reader of its messages gets the reason. */
  async sendAll(messages: AsyncIterable<Uint8Array>): Promise<boolean> {
    for await (const message of messages) {
      if (this.stream.destroyed) return false
      if (!this.stream.write(grpcFrame(message))) await this.writable()
    }
    return !this.stream.destroyed
  }

  /** Sends no more messages. */
  end(): void {
    // The client may be ending the call at this moment.
    afterReceiving(() => this.stream.end())
  }

  close(): void {
    afterReceiving(() => this.stream.destroy())
  }

  /** The client's messages until it ends. Throws `invalid` with the client's message if it fails. */
  async *messages(): AsyncGenerator<Buffer, void, undefined> {
    for await (const together of this.batches()) yield* together
  }

  /** Like `messages`, but in batches of messages that arrived together. */
  async *batches(): AsyncGenerator<readonly Buffer[], void, undefined> {
    const frames = new GrpcFrameReader(messageBytesMax)
    try {
      // A reader that stops early must not end the stream while data arrives.
      for await (const data of this.stream.iterator({ destroyOnReturn: false })) yield frames.push(data as Buffer)
    } catch (thrown) {
      throw unavailable(`${this.what}: the client's session failed: ${messageOf(thrown)}`, thrown)
    } finally {
      this.close()
    }
    if (this.status === undefined) throw unavailable(`${this.what}: the client's session ended`)
    if (this.status === alreadyThere) throw new StatusError('conflict', `${this.what}: ${this.reason}`)
    if (this.status !== '0')
      throw invalid(
        `${this.what}: ${this.reason === '' ? `the client answers with gRPC status ${this.status}` : this.reason}`,
      )
  }

  private writable(): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        this.stream.off('drain', done)
        this.stream.off('close', done)
        resolve()
      }
      this.stream.on('drain', done)
      this.stream.on('close', done)
      if (this.stream.destroyed) done()
    })
  }

  private read(headers: IncomingHttpHeaders): void {
    const status = headers['grpc-status']
    if (typeof status !== 'string') return
    this.status = status
    const reason = headers['grpc-message']
    if (typeof reason !== 'string') return
    try {
      this.reason = decodeURIComponent(reason)
    } catch {
      this.reason = reason
    }
  }
}
