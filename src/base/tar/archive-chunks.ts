import { blockBytes, type TarEntry } from './header.js'
import { encodeHeader, endOfArchive, paddingBytes, writeHeader } from './writer.js'

/** The size of chunks. Larger ones would only take memory. */
const chunkBytes = 256 * 1024
const none: readonly Buffer[] = []

/**
 * Builds a tar archive in chunks of equal size, because handing on each header and small file alone would take longer
 * than reading it. Add an entry, its content and its padding, and take complete chunks now and then.
 */
export class ArchiveChunks {
  /** The number of complete chunks. */
  length = 0
  private current = Buffer.allocUnsafeSlow(chunkBytes)
  private used = 0
  private complete: Buffer[] = []

  header(entry: TarEntry): void {
    if (this.used + blockBytes > chunkBytes) this.next()
    if (writeHeader(this.current, this.used, entry)) this.used += blockBytes
    else this.add(encodeHeader(entry))
  }

  add(data: Uint8Array): void {
    if (this.used + data.length > chunkBytes) this.next()
    if (data.length > chunkBytes) {
      this.push(Buffer.from(data.buffer, data.byteOffset, data.byteLength))
    } else {
      this.current.set(data, this.used)
      this.used += data.length
    }
  }

  /** Completes the last block of content with this size. */
  pad(size: number): void {
    const bytes = paddingBytes(size)
    if (this.used + bytes > chunkBytes) this.next()
    this.current.fill(0, this.used, this.used + bytes)
    this.used += bytes
  }

  /** Calls `fill` to write up to `bytes` bytes between two positions of a buffer. It returns their number. */
  fill(bytes: number, fill: (target: Buffer, from: number, to: number) => number): number {
    if (this.used === chunkBytes || (bytes <= chunkBytes && this.used + bytes > chunkBytes)) this.next()
    const filled = fill(this.current, this.used, Math.min(chunkBytes, this.used + bytes))
    this.used += filled
    return filled
  }

  /** Takes the complete chunks. */
  take(): readonly Buffer[] {
    if (this.length === 0) return none
    const taken = this.complete
    this.complete = []
    this.length = 0
    return taken
  }

  /** Ends the archive, and takes the rest. */
  end(): readonly Buffer[] {
    this.add(endOfArchive())
    this.next()
    return this.take()
  }

  private next(): void {
    if (this.used === 0) return
    this.push(this.current.subarray(0, this.used))
    this.current = Buffer.allocUnsafeSlow(chunkBytes)
    this.used = 0
  }

  private push(chunk: Buffer): void {
    this.complete.push(chunk)
    this.length++
  }
}
