import { assert } from '#base/assert.js'
import { messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import type { Entry, HardState } from '../core/message.js'
import type { Disk, DiskFile } from './disk.js'
import type { Sealer, SealingKey } from './encryption.js'
import {
  decodeEntry,
  decodeHardState,
  decodeMark,
  encodeEntry,
  encodeHardState,
  encodeMark,
  recordParts,
  RecordKind,
  type FileRecord,
  type SnapshotMark,
} from './record.js'
import { totalBytes } from './byte-parts.js'
import {
  damageError,
  listSegments,
  readSegment,
  rewriteSegment,
  segmentName,
  type SegmentContent,
  type SegmentName,
} from './segment.js'

export interface WalOptions {
  readonly disk: Disk
  readonly folder: string
  /** The size at which a segment is closed. */
  readonly segmentBytes?: number
  readonly sealer?: Sealer
  readonly log: Logger
}

/** The content of a log when it is opened. */
export interface WalContent {
  /** Absent if nothing was ever written. */
  readonly hardState: HardState | undefined
  /** Without a gap. They start right after `compacted`. */
  readonly entries: readonly Entry[]
  /** The snapshots that the log refers to, oldest first. At least the last one is on disk. */
  readonly marks: readonly SnapshotMark[]
}

/** Data that is written together. */
export interface WalBatch {
  readonly hardState?: HardState | undefined
  readonly entries?: readonly Entry[]
  /** Written first, because entries that follow a snapshot from the leader must follow it here too. */
  readonly snapshot?: SnapshotMark
}

interface Pending extends WalBatch {
  /** A deferred hard state, which comes first. */
  readonly earlier: HardState | undefined
  readonly sync: boolean
  readonly resolve: () => void
  readonly reject: (failure: Error) => void
}

/** A segment, and the key that all of it is encrypted with. */
interface Segment extends SegmentName {
  readonly keyId: number | undefined
}

const formatVersion = 1
const segmentBytesDefault = 64 * 1024 * 1024
/** A larger batch is written in several steps. */
const writeBytesMax = 1024 * 1024
/**
 * A short write at the end of the file is followed by this many zeros. Later ones replace those, and syncing them is
 * quicker, because the file's length and blocks stay as they are.
 */
const zerosAheadBytes = 64 * 1024

/**
 * The write-ahead log: hard states, entries and snapshot marks in segments. Appends during a write share the next write
 * and sync. After a failed write or sync the log accepts nothing more, because the content of the disk is unknown until
 * it is read again.
 */
export class Wal {
  private segments: Segment[]
  private sealing: SealingKey | undefined
  private file: DiskFile | undefined
  private length = 0
  private synced = 0
  /** The length of the file, if zeros follow the records. */
  private zerosTo = 0
  private hardState: HardState | undefined
  /** A hard state that waits for the next write. */
  private deferred: HardState | undefined
  private lastIndex: number
  private pending: Pending[] = []
  private flushing: Promise<void> | undefined
  private failure: Error | undefined
  private closed = false
  /** Runs one at a time: see `removeOldest`. */
  private readonly releasing = new Sequencer()

  private constructor(
    private readonly options: WalOptions,
    segments: Segment[],
    content: WalContent,
  ) {
    this.segments = segments
    this.hardState = content.hardState
    this.lastIndex = content.entries.at(-1)?.index ?? content.marks.at(-1)?.index ?? 0
  }

  /**
   * Reads the log, cuts a torn end, and continues it. Throws `internal` with the file, offset and remedy if it is
   * damaged, and `forbidden` if it is encrypted with another key.
   */
  static async open(options: WalOptions): Promise<{ wal: Wal; content: WalContent }> {
    const { disk, folder } = options
    await disk.makeFolder(folder)
    const segments: Segment[] = []
    const names = await listSegments(disk, folder)
    const replay = new Replay(folder)
    let tail: SegmentContent | undefined
    for (const [i, name] of names.entries()) {
      let keyId: number | undefined
      const isLast = i === names.length - 1
      const content = await readSegment(disk, folder, name.file, isLast, options.sealer, (record, position) => {
        if (position === 0) keyId = record.keyId
        replay.take(record, name.file)
      })
      segments.push({ ...name, keyId })
      if (content.repairedFrom !== undefined)
        options.log.warn('repaired a flipped bit in the Raft log: check the disk and the memory of this host', {
          file: name.file,
          offset: content.repairedFrom,
        })
      if (isLast) tail = content
      else if (content.repairedFrom !== undefined)
        await rewriteSegment(disk, `${folder}/${name.file}`, content, content.repairedFrom)
    }
    const last = segments.at(-1)
    // A crash right after the creation of a segment leaves it empty. Then the one before is the last.
    if (last && tail?.data.length === 0) {
      await disk.remove(`${folder}/${last.file}`)
      await disk.syncFolder(folder)
      return Wal.open(options)
    }
    const content = replay.content()
    const wal = new Wal(options, segments, content)
    if (last && tail) await wal.continueAt(last, tail)
    return { wal, content }
  }

  private async continueAt(last: SegmentName, tail: SegmentContent): Promise<void> {
    const { disk, folder, log } = this.options
    const { length } = tail.data
    if (tail.isTorn)
      log.warn('cut the torn tail of the Raft log', { file: last.file, offset: length, bytes: tail.size - length })
    const path = `${folder}/${last.file}`
    await rewriteSegment(disk, path, tail, Math.min(tail.synced, tail.repairedFrom ?? length))
    // The directory may not contain the segment yet, if its creation was interrupted.
    await disk.syncFolder(folder)
    this.file = await disk.open(path, 'write')
    this.length = length
    this.synced = length
    this.sealing = this.options.sealer?.current
  }

  /** The first index that a remaining segment may contain. */
  get firstIndex(): number {
    return this.segments[0]?.firstIndex ?? 1
  }

  get segmentCount(): number {
    return this.segments.length
  }

  /** Resolves when the batch is written, or with `sync` when it would survive a crash. Batches keep their order. */
  append(batch: WalBatch, sync: boolean): Promise<void> {
    assert(!this.closed, 'the Raft log is closed')
    const { deferred: earlier } = this
    this.deferred = undefined
    const { hardState, entries, snapshot } = batch
    return new Promise((resolve, reject) => {
      this.pending.push({ earlier, hardState, entries, snapshot, sync, resolve, reject })
      this.flushing ??= this.flush()
    })
  }

  /**
   * Writes a hard state before the next batch, or when the log is closed. For a commit index, which a crash may take
   * back: a write of its own would take half of the time of each change, and keep the next from being synced in one step.
   */
  defer(hardState: HardState): void {
    this.deferred = hardState
  }

  private async flush(): Promise<void> {
    // Collect everything that is appended in this turn of the event loop.
    await Promise.resolve()
    while (this.pending.length > 0) {
      const group = this.pending
      this.pending = []
      try {
        if (this.failure) throw this.failure
        await this.write(group)
        for (const one of group) one.resolve()
      } catch (thrown) {
        this.failure ??= thrown instanceof Error ? thrown : new Error(messageOf(thrown))
        for (const one of group) one.reject(this.failure)
      }
    }
    this.flushing = undefined
  }

  private async write(group: readonly Pending[]): Promise<void> {
    const full = this.length >= (this.options.segmentBytes ?? segmentBytesDefault)
    if (!this.file || full || this.segments.at(-1)?.keyId !== this.options.sealer?.current.id) await this.startSegment()
    let parts: Uint8Array[] = []
    const start = this.length
    let position = start
    const writeParts = async (): Promise<void> => {
      await this.handle.write(position, ...parts)
      parts = []
      position = this.length
    }
    const addHardState = (hardState: HardState): void => {
      parts.push(...this.record(RecordKind.hardState, encodeHardState(hardState)))
      this.hardState = hardState
    }
    for (const batch of group) {
      if (batch.earlier) addHardState(batch.earlier)
      if (batch.snapshot) {
        parts.push(...this.record(RecordKind.snapshot, encodeMark(batch.snapshot)))
        this.lastIndex = Math.max(this.lastIndex, batch.snapshot.index)
      }
      for (const entry of batch.entries ?? []) {
        parts.push(...this.record(RecordKind.entry, ...encodeEntry(entry)))
        this.lastIndex = entry.index
        // Many large entries must not keep the event loop, and with it the leader's heartbeats, waiting.
        if (this.length - position >= writeBytesMax) await writeParts()
      }
      // Write this after the entries: after a torn write, the commit index must not exceed the last entry.
      if (batch.hardState) addHardState(batch.hardState)
    }
    const mustSync = group.some((batch) => batch.sync)
    parts.push(...this.zerosAfter(this.length - start))
    if (mustSync && this.synced === position) {
      const { length } = this
      await this.handle.writeSynced(position, ...parts)
      this.synced = length
      return
    }
    await writeParts()
    if (mustSync) await this.sync()
  }

  private zerosAfter(writtenBytes: number): Uint8Array[] {
    const { segmentBytes = segmentBytesDefault } = this.options
    const bytes = Math.min(zerosAheadBytes, segmentBytes - this.length)
    if (this.length <= this.zerosTo || writtenBytes * 8 > bytes) return []
    this.zerosTo = this.length + bytes
    return [new Uint8Array(bytes)]
  }

  /** Syncs the segment without its zeros, which only the last one may have. */
  private async finishSegment(): Promise<void> {
    if (this.zerosTo > this.length) await this.handle.truncate(this.length)
    this.zerosTo = 0
    await this.sync()
  }

  private get handle(): DiskFile {
    assert(this.file, 'a segment is open')
    return this.file
  }

  private record(kind: RecordKind, ...payload: Uint8Array[]): Uint8Array[] {
    const { file } = this.segments.at(-1) as SegmentName
    const record = recordParts(kind, payload, { file, position: this.length, synced: this.synced }, this.sealing)
    this.length += totalBytes(record)
    return record
  }

  private async sync(): Promise<void> {
    const length = this.length
    await this.handle.sync()
    this.synced = length
  }

  /** Each segment starts with the format and the hard state, which earlier segments may have held. */
  private async startSegment(): Promise<void> {
    const { disk, folder } = this.options
    if (this.file) {
      await this.finishSegment()
      await this.file.close()
    }
    const next = segmentName((this.segments.at(-1)?.sequence ?? 0) + 1, this.lastIndex + 1)
    this.file = await disk.open(`${folder}/${next.file}`, 'create')
    // A segment has one key, even if the current key changes while it is written.
    this.sealing = this.options.sealer?.current
    this.segments.push({ ...next, keyId: this.sealing?.id })
    this.length = 0
    this.synced = 0
    const parts = this.record(RecordKind.header, Buffer.from([formatVersion]))
    if (this.hardState) parts.push(...this.record(RecordKind.hardState, encodeHardState(this.hardState)))
    await this.file.write(0, ...parts)
    await this.sync()
    await disk.syncFolder(folder)
  }

  /** Removes the segments that contain only entries up to `index`. */
  async release(index: number): Promise<void> {
    await this.releasing.run(async () => {
      for (let next = this.segments[1]; next && next.firstIndex <= index + 1; next = this.segments[1])
        await this.removeOldest()
    })
  }

  private async removeOldest(): Promise<void> {
    const { disk, folder } = this.options
    const [oldest] = this.segments
    this.segments = this.segments.slice(1)
    await disk.remove(`${folder}/${(oldest as Segment).file}`)
    // Sync before removing the next one: a crash must not leave a gap.
    await disk.syncFolder(folder)
  }

  /**
   * The last index that segments encrypted with other keys than the current one may contain. Undefined if there are
   * none. Later batches are not in them.
   */
  get otherwiseSealedTo(): number | undefined {
    const first = this.firstOfCurrentKey
    if (first === 0) return undefined
    return (this.segments[first]?.firstIndex ?? Infinity) - 1
  }

  private get firstOfCurrentKey(): number {
    const keyId = this.options.sealer?.current.id
    let first = this.segments.length
    while (first > 0 && this.segments[first - 1]?.keyId === keyId) first--
    return first
  }

  /**
   * Removes the segments that are encrypted with other keys, once a snapshot covers their entries or they were
   * replaced.
   */
  async releaseOtherwiseSealed(): Promise<void> {
    assert(this.firstOfCurrentKey < this.segments.length, 'the last segment is never let go of')
    await this.releasing.run(async () => {
      while (this.firstOfCurrentKey > 0) await this.removeOldest()
    })
  }

  /** Waits for current writes, syncs, and closes the file. */
  async close(): Promise<void> {
    if (this.closed) return
    // A failure is kept in `failure`, and loses only what a crash may lose.
    if (this.deferred) this.append({}, false).catch(() => undefined)
    this.closed = true
    await this.flushing
    if (!this.file) return
    if (!this.failure) await this.finishSegment()
    await this.file.close()
  }
}

/** Combines the records of all segments. */
class Replay {
  private hardState: HardState | undefined
  private entries: Entry[] = []
  private readonly marks: SnapshotMark[] = []

  constructor(private readonly folder: string) {}

  take(record: FileRecord, file: string): void {
    switch (record.kind) {
      case RecordKind.header:
        if (record.payload[0] !== formatVersion) {
          throw damageError(
            `${this.folder}/${file} has format ${record.payload[0]}, this program reads ${formatVersion}`,
          )
        }
        return
      case RecordKind.hardState:
        this.hardState = decodeHardState(record.payload)
        return
      case RecordKind.entry:
        this.takeEntry(decodeEntry(record.payload), file)
        return
      case RecordKind.snapshot:
        this.takeMark(decodeMark(record.payload))
        return
      default:
        throw damageError(`${this.folder}/${file} contains a record of kind ${record.kind}`)
    }
  }

  private takeEntry(entry: Entry, file: string): void {
    const first = this.entries[0]?.index ?? entry.index
    const expected = first + this.entries.length
    if (entry.index > expected)
      throw damageError(`${this.folder}/${file}: entry ${entry.index} follows ${expected - 1}`)
    // The end was replaced. Below the first entry, everything read so far was replaced or belongs to released segments.
    this.entries.length = Math.max(0, entry.index - first)
    this.entries.push(entry)
  }

  private takeMark(mark: SnapshotMark): void {
    this.marks.push(mark)
    const first = this.entries[0]
    const held = first && this.entries[mark.index - first.index]
    // A snapshot from the leader replaced a log that did not have that entry.
    if (held?.term !== mark.term && (!first || mark.index >= first.index)) this.entries = []
  }

  content(): WalContent {
    return { hardState: this.hardState, entries: this.entries, marks: this.marks }
  }
}
