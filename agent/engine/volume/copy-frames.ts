import { Socket } from 'node:net'
import { finished, type Readable, type Writable } from 'node:stream'
import { internal, unavailable } from '#base/errors.js'
import type { OnBytes } from './disk-pace.js'

/*
 * The sender of a copy writes frames of a 32-bit length and a program's bytes, then a length of 0, and then a
 * text, the verdict. Every byte of a volume passes here, so nothing is copied, and no promise is made for a chunk.
 */

const lengthBytes = 4
const frameBytesMax = 512 * 1024
const verdictBytesMax = 16 * 1024
/** How much waits for a slow rsync before the stream is paused. */
const waitingBytesMax = 1024 * 1024

/**
 * Writes what comes out of a pipe in frames, at the pace of `stream`, and closes the pipe. Rejects if either fails.
 * All frames use one buffer, so `stream` must be done with a chunk when it calls back, as a socket is.
 */
export function writeFrames(readEnd: number, stream: Writable): Promise<void> {
  const frame = Buffer.allocUnsafe(lengthBytes + frameBytesMax)
  const writeFrame = (length: number): boolean => {
    frame.writeUInt32BE(length)
    stream.write(frame.subarray(0, lengthBytes + length), () => pipe.resume())
    // Pauses the pipe.
    return false
  }
  // Without a buffer of ours, Node.js reads 64 KiB at a time, each into a new one.
  const options = {
    fd: readEnd,
    writable: false,
    onread: { buffer: frame.subarray(lengthBytes), callback: writeFrame },
  }
  const pipe: Socket = new Socket(options)
  return new Promise<void>((resolve, reject) => {
    pipe.on('end', resolve).on('error', reject).resume()
    finished(stream, { readable: false }, reject)
  }).finally(() => pipe.destroy())
}

/** The verdict follows the last frame. */
export function encodeVerdict(verdict: string): Buffer {
  return Buffer.concat([Buffer.alloc(lengthBytes), Buffer.from(verdict)])
}

/**
 * Writes the content of the frames to `content` as it arrives, and returns the verdict. If `content` closes early, the
 * rest is dropped. Throws the stream's error, or `unavailable` if the stream ends before the verdict.
 */
export async function readFrames(stream: Readable, content: Writable, onBytes: OnBytes): Promise<string> {
  // TLS delivers at most 16 KiB at a time. All that arrives in one turn of the event loop shares a system call.
  const flush = (): void => {
    content.uncork()
    if (content.writableLength > waitingBytesMax && !content.destroyed) stream.pause()
  }
  let rest: Promise<void> = Promise.resolve()
  let restCount = 0
  const resume = (): void => {
    if (restCount === 0) stream.resume()
  }
  const pauseFor = async (wait: Promise<void>): Promise<void> => {
    restCount++
    stream.pause()
    await Promise.all([rest, wait])
    restCount--
    resume()
  }
  const decoder = new FrameDecoder((chunk) => {
    const wait = onBytes(chunk.length)
    if (wait instanceof Promise) (rest = pauseFor(wait)).catch((thrown: unknown) => stream.destroy(thrown as Error))
    if (!content.writable) return
    if (content.writableCorked === 0) {
      content.cork()
      setImmediate(flush)
    }
    content.write(chunk)
  })
  for (const event of ['drain', 'close']) content.on(event, resume)
  stream.on('data', (chunk: Buffer) => {
    decoder.decode(chunk)
    if (decoder.verdict.length > verdictBytesMax)
      stream.destroy(internal('the sender of the copy wrote too much after its end'))
  })
  await new Promise<void>((resolve, reject) =>
    finished(stream, { writable: false }, (error) => (error ? reject(error) : resolve())),
  )
  await rest
  if (decoder.verdict.length === 0) throw unavailable('the connection ended before the copy was complete')
  return decoder.verdict.toString('utf8')
}

class FrameDecoder {
  /** As much of it as has arrived. */
  verdict = Buffer.alloc(0)
  private readonly length = Buffer.alloc(lengthBytes)
  private lengthBytesRead = 0
  private leftInFrame = 0
  private areFramesOver = false

  constructor(private readonly onContent: (chunk: Buffer) => void) {}

  decode(chunk: Buffer): void {
    let at = 0
    while (at < chunk.length && !this.areFramesOver) {
      if (this.leftInFrame === 0) {
        this.readLengthByte(chunk[at++] as number)
        continue
      }
      const content = chunk.subarray(at, at + this.leftInFrame)
      this.leftInFrame -= content.length
      at += content.length
      this.onContent(content)
    }
    if (at < chunk.length) this.verdict = Buffer.concat([this.verdict, chunk.subarray(at)])
  }

  private readLengthByte(byte: number): void {
    this.length[this.lengthBytesRead++] = byte
    if (this.lengthBytesRead < lengthBytes) return
    this.lengthBytesRead = 0
    this.leftInFrame = this.length.readUInt32BE()
    this.areFramesOver = this.leftInFrame === 0
  }
}
