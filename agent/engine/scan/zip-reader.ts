import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { inflateRawSync } from 'node:zlib'
import { fromRandomAccessReaderPromise, RandomAccessReader, type Entry, type ZipFile } from 'yauzl'

/** Most reads are of a few bytes after the last one. */
const aheadBytes = 256 * 1024

/** Reads a file synchronously, which is faster for many small parts. */
class SyncReader extends RandomAccessReader {
  private readonly ahead = Buffer.alloc(aheadBytes)
  private start = 0
  private length = 0

  constructor(private readonly file: number) {
    super()
  }

  override read(
    buffer: Buffer,
    offset: number,
    length: number,
    position: number,
    callback: (thrown: Error | null) => void,
  ): void {
    try {
      this.copy(buffer.subarray(offset, offset + length), position)
      callback(null)
    } catch (thrown) {
      callback(thrown as Error)
    }
  }

  /** Throws if the file ends before `target` is full. */
  copy(target: Buffer, position: number): void {
    if (target.length > aheadBytes) {
      requireAll(readSync(this.file, target, 0, target.length, position), target.length)
      return
    }
    if (position < this.start || position + target.length > this.start + this.length) {
      this.start = position
      this.length = readSync(this.file, this.ahead, 0, aheadBytes, position)
    }
    const from = position - this.start
    requireAll(Math.min(this.length - from, target.length), target.length)
    this.ahead.copy(target, 0, from, from + target.length)
  }
}

function requireAll(read: number, wanted: number): void {
  if (read < wanted) throw new Error('unexpected end of the archive')
}

const stored = 0
const deflated = 8

/** A ZIP archive with very many small files. Blocks the thread while it reads. */
export class ZipReader implements Disposable {
  private constructor(
    private readonly file: number,
    private readonly contents: SyncReader,
    private readonly archive: ZipFile,
  ) {}

  static async open(path: string): Promise<ZipReader> {
    const file = openSync(path, 'r')
    try {
      // One reader for the list at the end and one for the files, so that both read ahead.
      const [headers, contents] = [new SyncReader(file), new SyncReader(file)]
      const archive = await fromRandomAccessReaderPromise(headers, fstatSync(file).size, { autoClose: false })
      return new ZipReader(file, contents, archive)
    } catch (thrown) {
      closeSync(file)
      throw thrown
    }
  }

  entries(): AsyncIterable<Entry> {
    return this.archive.eachEntry()
  }

  /** Throws for other compressions than deflate, and for damaged content. */
  read(entry: Entry): Buffer {
    const { fileName, compressionMethod, compressedSize, uncompressedSize, relativeOffsetOfLocalHeader: at } = entry
    if (compressionMethod !== stored && compressionMethod !== deflated)
      throw new Error(`${fileName} is compressed in an unknown way (${compressionMethod})`)
    // The lengths of the name and of extra fields may differ from those in the list.
    const header = Buffer.alloc(30)
    this.contents.copy(header, at)
    const data = Buffer.alloc(compressedSize)
    this.contents.copy(data, at + header.length + header.readUInt16LE(26) + header.readUInt16LE(28))
    const content =
      compressionMethod === stored ? data : inflateRawSync(data, { maxOutputLength: uncompressedSize + 1 })
    if (content.length !== uncompressedSize) throw new Error(`${fileName} has another size than its archive says`)
    return content
  }

  [Symbol.dispose](): void {
    closeSync(this.file)
  }
}
