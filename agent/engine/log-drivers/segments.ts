import {
  closeSync,
  createReadStream,
  createWriteStream,
  existsSync,
  fstatSync,
  openSync,
  readSync,
  renameSync,
  rm,
  rmSync,
  statSync,
} from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { createGunzip, createGzip } from 'node:zlib'
import { errnoOf } from '#base/errors.js'
import { namesIn } from '#sys/files.js'
import { HeldFiles } from './held-files.js'
import type { LogLimits } from './options.js'

const readBytes = 256 * 1024
const newline = 0x0a

/** One open file of a log, whatever happens to its name. */
export interface OpenSegment {
  fd: number
  /** The number of the file. It increases with every rotation while the daemon runs. */
  generation: number
  compressed: boolean
  ino: number
  mtimeMs: number
}

const headBytes = 35

/**
 * The time of a file's first entry, empty if there is none. Together with the inode, whose number may be reused, it
 * identifies a file.
 */
export function headOf(segment: OpenSegment): string {
  if (segment.compressed) return ''
  const head = Buffer.allocUnsafe(headBytes)
  return readSync(segment.fd, head, 0, headBytes, 0) < headBytes ? '' : head.toString('latin1')
}

/**
 * The files of one container's log: the one that its supervisor writes to, then `.1` (the newest full one) to `.N`,
 * with `.gz` for compressed ones. Files are renamed only within `rotate`, in one turn of the event loop, so opening all
 * of them in one turn gives the whole log.
 */
export class LogSegments {
  private generation = 0
  private mayHavePlain = true
  private compressing: Promise<void> | undefined
  private discarded = 0
  private readonly followers = new Set<HeldFiles<OpenSegment>>()

  constructor(
    readonly path: string,
    readonly limits: LogLimits,
  ) {}

  /** There may be a full file that has to be compressed, at first one of an earlier daemon. */
  get mayCompress(): boolean {
    return this.limits.compress && this.mayHavePlain
  }

  /** The size of the current file. 0 if there is none. */
  get currentBytes(): number {
    return statSync(this.path, { throwIfNoEntry: false })?.size ?? 0
  }

  /** All files, oldest first. The caller closes them. */
  open(fromGeneration = Number.NEGATIVE_INFINITY): OpenSegment[] {
    const opened: OpenSegment[] = []
    try {
      for (let back = this.limits.files - 1; back >= 0; back--) {
        const generation = this.generation - back
        if (generation < fromGeneration) continue
        const segment = this.openOne(back, generation)
        if (segment) opened.push(segment)
      }
      return opened
    } catch (thrown) {
      for (const segment of opened) closeSync(segment.fd)
      throw thrown
    }
  }

  /** The paths of all files, newest first. */
  listPaths(): string[] {
    return Array.from({ length: this.limits.files }, (_, back) =>
      back === 0 ? [this.path] : [`${this.path}.${back}`, `${this.path}.${back}.gz`],
    ).flatMap((paths) => paths.find((path) => existsSync(path)) ?? [])
  }

  /** Collects the files that become full from now on, if the limits allow it. */
  addFollower(): HeldFiles<OpenSegment> {
    const held = new HeldFiles<OpenSegment>(this.limits.heldFiles ?? 0, () => this.followers.delete(held))
    if (this.limits.heldFiles) this.followers.add(held)
    return held
  }

  /** Opens the current file for each follower, before it is renamed or deleted. */
  holdCurrent(): void {
    for (const held of this.followers) {
      const segment = this.openOne(0, this.generation)
      if (segment) held.add(segment)
    }
  }

  /** False once the log continues in another file. */
  isCurrent(segment: OpenSegment): boolean {
    if (segment.generation !== this.generation) return false
    const ino = statSync(this.path, { throwIfNoEntry: false })?.ino
    return ino === undefined || ino === segment.ino
  }

  /** The files after this one, oldest first. None if it is the current one. */
  after(segment: OpenSegment): OpenSegment[] {
    if (this.isCurrent(segment)) return []
    // A supervisor with its own limit replaces a file that grew too fast for us with an empty one.
    return this.open(segment.generation === this.generation ? segment.generation : segment.generation + 1)
  }

  /**
   * Renames the files, and removes the oldest if there are too many. The supervisor must open its file again
   * afterwards.
   */
  rotate(): void {
    this.holdCurrent()
    const { path } = this
    const kept = this.limits.files - 1
    for (const suffix of ['', '.gz']) this.discard(kept === 0 ? `${path}${suffix}` : `${path}.${kept}${suffix}`)
    for (let back = kept; back >= 1; back--) {
      for (const suffix of back === 1 ? [''] : ['', '.gz']) {
        const from = back === 1 ? path : `${path}.${back - 1}${suffix}`
        if (existsSync(from)) renameSync(from, `${path}.${back}${suffix}`)
      }
    }
    this.generation++
    this.mayHavePlain = true
  }

  /**
   * Removes the oldest files, so that the log stays within the size of all its files when it has grown by `comingBytes`.
   * The newest full file always stays, because the current one may be empty.
   */
  makeRoom(comingBytes: number): void {
    const { fileBytesMax = Infinity, files } = this.limits
    let bytes = this.currentBytes + comingBytes
    for (let back = 1; back < files; back++) {
      const path = [`${this.path}.${back}`, `${this.path}.${back}.gz`].find((name) => existsSync(name))
      if (path === undefined) return
      bytes += statSync(path).size
      if (back > 1 && bytes > fileBytesMax * files) this.discard(path)
    }
  }

  /** Deleting a large file takes long, so it is renamed at once and deleted on another thread. */
  private discard(path: string): void {
    if (!existsSync(path)) return
    const doomed = `${this.path}.discarded-${this.discarded++}`
    renameSync(path, doomed)
    rm(doomed, { force: true }, () => undefined)
  }

  /** Removes files that a killed daemon was deleting or compressing. Call it before the first rotation. */
  removeLeftovers(): void {
    rmSync(`${this.path}.compressing`, { force: true })
    const folder = dirname(this.path)
    for (const name of namesIn(folder)) {
      if (name.startsWith(`${basename(this.path)}.discarded-`)) rm(join(folder, name), { force: true }, () => undefined)
    }
  }

  /** Compresses the newest uncompressed full file, one at a time. Resolves when done. */
  compress(): Promise<void> {
    if (!this.mayCompress) return Promise.resolve()
    this.compressing ??= this.compressNewest().finally(() => (this.compressing = undefined))
    return this.compressing
  }

  private async compressNewest(): Promise<void> {
    const plain = Array.from({ length: this.limits.files - 1 }, (_, index) => index + 1).find((back) =>
      existsSync(`${this.path}.${back}`),
    )
    if (plain === undefined) {
      this.mayHavePlain = false
      return
    }
    const fd = openSync(`${this.path}.${plain}`, 'r')
    const { ino } = fstatSync(fd)
    const temporary = `${this.path}.compressing`
    try {
      await pipeline(
        createReadStream('', { fd, autoClose: true, highWaterMark: readBytes }),
        createGzip(),
        createWriteStream(temporary, { mode: 0o600 }),
      )
      // The file may have another number by now, or be gone.
      for (let back = 1; back < this.limits.files; back++) {
        if (statSync(`${this.path}.${back}`, { throwIfNoEntry: false })?.ino !== ino) continue
        renameSync(temporary, `${this.path}.${back}.gz`)
        this.discard(`${this.path}.${back}`)
      }
    } finally {
      rmSync(temporary, { force: true })
    }
  }

  private openOne(back: number, generation: number): OpenSegment | undefined {
    for (const suffix of back === 0 ? [''] : ['', '.gz']) {
      try {
        const fd = openSync(`${this.path}${back === 0 ? '' : `.${back}`}${suffix}`, 'r')
        const { ino, mtimeMs } = fstatSync(fd)
        return { fd, generation, compressed: suffix !== '', ino, mtimeMs }
      } catch (thrown) {
        if (errnoOf(thrown) !== 'ENOENT') throw thrown
      }
    }
    return undefined
  }
}

/**
 * The content of a file from a position to its current end, or all of a compressed file. `reading` is called with the
 * position after each part. The parts belong to the reader.
 */
export async function* readSegment(
  segment: OpenSegment,
  fromBytes: number,
  read: ReadAt,
  reading: (atBytes: number) => void = () => undefined,
): AsyncGenerator<Buffer, void, undefined> {
  if (!segment.compressed) {
    yield* readPlain(segment, fromBytes, read, reading)
    return
  }
  // A stream of the file would close the descriptor.
  const source = Readable.from(
    readPlain(segment, 0, read, () => undefined),
    { objectMode: false },
  )
  const plain = createGunzip({ chunkSize: readBytes })
  source.on('error', (thrown) => plain.destroy(thrown))
  try {
    for await (const chunk of source.pipe(plain)) yield chunk as Buffer
  } finally {
    source.destroy()
    plain.destroy()
  }
}

async function* readPlain(
  { fd }: OpenSegment,
  fromBytes: number,
  read: ReadAt,
  reading: (atBytes: number) => void,
): AsyncGenerator<Buffer, void, undefined> {
  let at = fromBytes
  for (;;) {
    const buffer = Buffer.allocUnsafeSlow(readBytes)
    const got = await read(fd, buffer, at)
    if (got === 0) return
    // Return complete lines if there are any. The rest is read again with what follows, so that nobody has to join
    // parts.
    const bytes = got < readBytes ? got : buffer.lastIndexOf(newline) + 1 || got
    at += bytes
    reading(at)
    yield buffer.subarray(0, bytes)
  }
}

/** Reads at a position of a descriptor. Resolves to the number of bytes, 0 at the end. */
export type ReadAt = (fd: number, buffer: Buffer, position: number) => Promise<number>
