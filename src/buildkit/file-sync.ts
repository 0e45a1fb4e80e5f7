import { must } from '#base/assert.js'
import { invalid, StatusError } from '#base/errors.js'
import type { ClientSession } from './backend.js'
import { hasBit, ModeBit, PacketType } from './file-mode.js'
import { buildkit } from './gen/buildkit.js'
import { SessionStream } from './session-stream.js'

const { Packet } = buildkit.session

const entriesMax = 1_000_000
const pathLengthMax = 4096
const bytesMax = 32 * 1024 ** 3
/** Files up to this size are requested ahead, several at a time. */
const smallFileBytesMax = 256 * 1024
const aheadBytesMax = 2 * 1024 * 1024
const aheadFilesMax = 64

export type EntryKind = 'directory' | 'file' | 'symlink' | 'hardlink' | 'pipe'

/** A file in a client's directory. */
export interface SyncEntry {
  /** Relative to the directory, without `.` and `..`. */
  path: string
  kind: EntryKind
  /** Permissions with setuid, setgid and sticky, as for `chmod`. */
  mode: number
  /** Bytes. */
  size: number
  modifiedMs: number
  /** The target of a link. For a hard link, an earlier entry. */
  target: string
  /** The number for requesting its content. */
  id: number
}

/** Selects files of the directory. */
export interface SyncFilter {
  /** Patterns as in a `.dockerignore`. */
  excludes?: readonly string[]
  /** Patterns of the files that are wanted. By default, all are. */
  includes?: readonly string[]
  /** Only these paths, and what they lead to if they are links. */
  followPaths?: readonly string[]
}

interface Arriving {
  file: SyncEntry
  /** Parts that were not read yet. */
  chunks: Uint8Array[]
  /** All that have arrived. */
  bytes: number
  complete: boolean
}

/**
 * Reads files from a client's directory, by `moby.filesync.v1.FileSync/DiffCopy` (github.com/moby/buildkit,
 * session/filesync/filesync.proto; packets of github.com/tonistiigi/fsutil, types/wire.proto). The client sends all
 * entries, then the content of files that are requested by number, and finally gets a message that nothing else is needed.
 */
export class FileSync {
  private readonly stream: SessionStream
  private readonly batches: AsyncGenerator<readonly Buffer[], void, undefined>
  /** Received messages, and the number of those that were read. */
  private received: readonly Buffer[] = []
  private read = 0
  /** Requested files by their numbers. */
  private readonly arriving = new Map<number, Arriving>()
  private receivedBytes = 0

  /** `name` is the client's name for the directory: `context`, `dockerfile`. */
  constructor(
    session: ClientSession,
    private readonly name: string,
    filter: SyncFilter,
    signal: AbortSignal,
  ) {
    const headers = {
      ...listHeader('dir-name', [name]),
      ...listHeader('exclude-patterns', filter.excludes ?? []),
      ...listHeader('include-patterns', filter.includes ?? []),
      ...listHeader('followpaths', filter.followPaths ?? []),
    }
    this.stream = new SessionStream(
      session.open('/moby.filesync.v1.FileSync/DiffCopy', headers),
      `cannot read the directory ${name} of the client`,
      signal,
    )
    this.batches = this.stream.batches()
  }

  /** All entries of the directory, in the client's order. Throws `invalid` for a malformed entry. */
  async entries(): Promise<SyncEntry[]> {
    const found: SyncEntry[] = []
    for (let id = 0; ; id++) {
      const packet = this.takeBufferedPacket() ?? (await this.next())
      if (packet.type !== PacketType.stat)
        throw invalid(`the client sends a packet of type ${packet.type} among the entries of ${this.name}`)
      if (!packet.stat) return found
      if (id >= entriesMax)
        throw new StatusError('exhausted', `the directory ${this.name} has more than ${entriesMax} entries`)
      const entry = entryOf(packet.stat, id)
      if (entry) found.push(entry)
    }
  }

  /**
   * The content of files in order. A small file arrives complete, and a large file has to be read to its end before the
   * next. Throws `invalid` if a file has another size than announced.
   */
  async *contents(
    files: readonly SyncEntry[],
  ): AsyncGenerator<{ file: SyncEntry; data: readonly Uint8Array[] | AsyncIterable<Uint8Array> }, void, undefined> {
    let asked = 0
    let aheadBytes = 0
    for (const [n, file] of files.entries()) {
      // Ask for many at once, because each message costs both sides more than a small file.
      if (asked <= n || (asked - n <= aheadFilesMax / 2 && aheadBytes <= aheadBytesMax / 2)) {
        const wanted: SyncEntry[] = []
        for (; asked < files.length; asked++) {
          const next = files[asked] as SyncEntry
          if (
            asked > n &&
            (next.size > smallFileBytesMax ||
              (files[asked - 1] as SyncEntry).size > smallFileBytesMax ||
              asked - n > aheadFilesMax ||
              aheadBytes + next.size > aheadBytesMax)
          )
            break
          wanted.push(next)
          aheadBytes += next.size
        }
        if (wanted.length > 0) this.requestFiles(wanted)
      }
      yield { file, data: file.size > smallFileBytesMax ? this.dataOf(file) : await this.readWholeFile(file) }
      aheadBytes -= file.size
    }
  }

  /** Tells the client that nothing else is needed. */
  async finish(): Promise<void> {
    this.stream.send(Packet.encode({ type: PacketType.finish }).finish())
    this.stream.end()
    // The client answers with FIN and ends the call.
    do {
      while (this.takeBufferedPacket()) continue
    } while (await this.receiveBatch())
  }

  close(): void {
    this.stream.close()
  }

  private requestFiles(files: readonly SyncEntry[]): void {
    for (const file of files) this.arriving.set(file.id, { file, chunks: [], bytes: 0, complete: false })
    this.stream.sendTogether(files.map(({ id }) => Packet.encode({ type: PacketType.request, id }).finish()))
  }

  /** All parts of a small file. */
  private async readWholeFile({ id }: SyncEntry): Promise<readonly Uint8Array[]> {
    const content = must(this.arriving.get(id), 'files are asked for before they are read')
    while (!content.complete) this.take(this.takeBufferedPacket() ?? (await this.next()))
    this.arriving.delete(id)
    return content.chunks
  }

  private async *dataOf({ id }: SyncEntry): AsyncGenerator<Uint8Array, void, undefined> {
    const content = must(this.arriving.get(id), 'files are asked for before they are read')
    for (;;) {
      yield* content.chunks.splice(0)
      if (content.complete) break
      this.take(this.takeBufferedPacket() ?? (await this.next()))
    }
    this.arriving.delete(id)
  }

  /** Handles a packet with a part of a requested file, or with its end. */
  private take({ type, id, data }: buildkit.session.Packet): void {
    const content = this.arriving.get(id)
    if (type !== PacketType.data || !content || content.complete)
      throw invalid(`the client sends a packet of type ${type} that was not asked for`)
    const { file } = content
    content.bytes += data.length
    this.receivedBytes += data.length
    if (this.receivedBytes > bytesMax)
      throw new StatusError('exhausted', `the directory ${this.name} has more than ${bytesMax} bytes`)
    if (data.length > 0) content.chunks.push(data)
    else content.complete = true
    if (content.bytes > file.size || (content.complete && content.bytes < file.size))
      throw invalid(
        `${file.path} has another size than the ${file.size} bytes that the client announced: it changed, or could not be read`,
      )
  }

  /** The next packet that has arrived. */
  private takeBufferedPacket(): buildkit.session.Packet | undefined {
    const message = this.received[this.read]
    if (!message) return undefined
    this.read++
    const packet = Packet.decode(message)
    if (packet.type === PacketType.error)
      throw invalid(`the client cannot send ${this.name}: ${Buffer.from(packet.data).toString()}`)
    return packet
  }

  private async next(): Promise<buildkit.session.Packet> {
    for (;;) {
      if (!(await this.receiveBatch())) throw invalid(`the client ended before it had sent all of ${this.name}`)
      const packet = this.takeBufferedPacket()
      if (packet) return packet
    }
  }

  /** Waits for more messages. False if there are none. */
  private async receiveBatch(): Promise<boolean> {
    const { done, value } = await this.batches.next()
    this.received = value ?? []
    this.read = 0
    return done !== true
  }
}

/** Headers are ASCII. Other text is URL-encoded and marked as such. */
function listHeader(name: string, values: readonly string[]): Record<string, string[]> {
  if (values.length === 0) return {}
  const plain = values.every((value) => /^[\x20-\x7e]*$/.test(value))
  return plain
    ? { [name]: [...values] }
    : { [name]: values.map((value) => encodeURIComponent(value)), [`${name}-encoded`]: ['1'] }
}

/** Undefined for types that builds do not need, such as sockets. */
function entryOf(stat: buildkit.session.IStat, id: number): SyncEntry | undefined {
  const path = stat.path ?? ''
  const linkname = stat.linkname ?? ''
  const [mode, size, modTime] = [stat.mode ?? 0, stat.size ?? 0, stat.modTime ?? 0]
  if (!isInnerPath(path))
    throw invalid(
      `the client sends a file with the path ${JSON.stringify(path.slice(0, 200))}, which is not within its directory`,
    )
  if (linkname.length > pathLengthMax || linkname.includes('\0'))
    throw invalid(`the link ${path} leads to a path that cannot be`)
  if (!(size >= 0 && size <= bytesMax)) throw invalid(`${path} is said to have ${size} bytes`)
  const permissions =
    (mode % 0o1000) +
    (hasBit(mode, ModeBit.setuid) ? 0o4000 : 0) +
    (hasBit(mode, ModeBit.setgid) ? 0o2000 : 0) +
    (hasBit(mode, ModeBit.sticky) ? 0o1000 : 0)
  const entry = {
    path,
    mode: permissions,
    size: 0,
    modifiedMs: Math.max(0, Math.floor(modTime / 1e6)),
    target: linkname,
    id,
  }
  if (hasBit(mode, ModeBit.directory)) return { ...entry, kind: 'directory' }
  if (hasBit(mode, ModeBit.symlink)) return { ...entry, kind: 'symlink' }
  if (hasBit(mode, ModeBit.pipe)) return { ...entry, kind: 'pipe' }
  if (
    hasBit(mode, ModeBit.socket) ||
    hasBit(mode, ModeBit.device) ||
    hasBit(mode, ModeBit.character) ||
    hasBit(mode, ModeBit.irregular)
  )
    return undefined
  if (linkname !== '') {
    if (!isInnerPath(linkname)) throw invalid(`the hard link ${path} leads out of its directory`)
    return { ...entry, kind: 'hardlink' }
  }
  return { ...entry, kind: 'file', size }
}

function isInnerPath(path: string): boolean {
  return (
    path !== '' &&
    path.length <= pathLengthMax &&
    !path.includes('\0') &&
    path.split('/').every((part) => part !== '' && part !== '.' && part !== '..')
  )
}
