import type { Http2Stream } from 'node:http2'
import { Duplex } from 'node:stream'
import { unavailable } from '#base/errors.js'

/** With the default of 16 KB, the stream would pause and resume for each TLS record. */
const readAheadBytes = 256 * 1024

/**
 * A stream of a tunnel that behaves like a socket: each direction ends on its own, and a slow reader slows the writer
 * down. Unlike a stream of HTTP/2, it fails with `unavailable` when it is cut, so that no part passes for the whole.
 */
export class TunnelStream extends Duplex {
  /** `peer` names the other end in errors. */
  constructor(
    private readonly inner: Http2Stream,
    peer: string,
  ) {
    super({ allowHalfOpen: true, readableHighWaterMark: readAheadBytes })
    let isComplete = false
    const fail = (cause?: Error): void => void this.destroy(unavailable(`the connection to ${peer} was lost`, cause))
    // Readers and writers see the failure. Nobody may be listening between two of them.
    this.on('error', () => undefined)
    inner.on('data', (chunk: Buffer) => this.push(chunk) || inner.pause())
    inner.on('end', () => {
      isComplete = !inner.destroyed && !inner.rstCode
      if (isComplete) this.push(null)
      else fail()
    })
    inner.on('error', fail)
    inner.on('close', () => (isComplete && !inner.rstCode) || fail())
  }

  override _read(): void {
    this.inner.resume()
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    // The peer has sent everything and reads no more. An error would discard what is still unread here.
    if (!this.inner.writable) done()
    else this.inner.write(chunk, () => done())
  }

  override _final(done: () => void): void {
    if (!this.inner.writable) done()
    else this.inner.end(() => done())
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (!this.writableFinished) this.inner.destroy(error ?? new Error('the stream was closed'))
    // The peer may still read what was sent. A stream that has ended both ways needs no reset.
    else if (!this.readableEnded) this.inner.resume().close()
    done(error)
  }
}
