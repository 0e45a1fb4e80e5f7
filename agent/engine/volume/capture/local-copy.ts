import { constants } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { messageOf, unavailable } from '#base/errors.js'
import { removeTree } from '#sys/remove-tree.js'
import { cloneContent, syncFileSystem } from '../../kernel/files.js'
import type { ByteString } from '../../snapshot/paths.js'
import { checkRoom, NoRoomError } from '../room.js'
import { checkRsync } from '../rsync.js'
import { canClone } from '../tree-clone.js'
import { copyTreeLocally } from '../tree-copy.js'
import { measureTree } from '../tree-size.js'
import { applyChanges } from './apply-changes.js'
import { BlockReader, chunkBytes, emptyBaseline, pageBytes } from './blocks.js'
import type { CaptureDeps, CaptureMethod, Capturer, Preparation } from './capturer.js'
import { ChangeLog } from './change-log.js'
import { ChangeTracker, type SuspectFile, type TrackedPass } from './change-tracker.js'
import { planChanges, type BlockChange, type Change } from './changes.js'
import { HeldTree, openFile } from './held-tree.js'
import { ListingError, type Listing } from './listing.js'

/**
 * Captures moments in a copy on this host, of which each pass writes only the changed blocks. Where files can share
 * blocks, a large file is only reflinked during the freeze, and compared after it. The copy's listing is kept only in
 * memory, so the copy is of no use after a failure or to the next daemon.
 */
export class LocalCopy implements Capturer {
  readonly folder: string
  method: CaptureMethod = 'copy'
  isReusable = true
  /** Undefined while rsync does the passes. */
  private tracker: ChangeTracker | undefined
  private version: string | undefined
  /** The moment before this one, and the changes since. */
  private base: { version: string; listing: Listing; log: ChangeLog } | undefined
  /** The files whose reflinks wait for `finish`, each under its index. */
  private readonly staged: ByteString[] = []
  private readonly stage: string

  /** `mayHang` is for a source on another disk or a file server, which only a child process may read. */
  constructor(
    private readonly deps: CaptureDeps,
    private readonly home: string,
    mayHang: boolean,
  ) {
    this.folder = join(home, '_data')
    this.stage = join(home, 'staged')
    this.tracker = mayHang ? undefined : new ChangeTracker(deps.clock)
  }

  async prepare(source: string, { version, ...pass }: Preparation): Promise<void> {
    if (this.version === undefined) await this.create(source, pass.signal)
    else this.base = this.tracker && { version: this.version, listing: this.tracker.listing, log: new ChangeLog() }
    this.version = version
    await this.runPass({ source, ...pass })
    // A reflink waits for the file's dirty pages. One call writes them far faster than one for each file.
    if (this.method === 'reflink') await syncFileSystem(this.home)
  }

  take(source: string, signal: AbortSignal): Promise<void> {
    return this.runPass({ source, signal })
  }

  async finish(signal: AbortSignal): Promise<void> {
    if (this.tracker && this.staged.length > 0) await this.apply(this.compareStaged(this.tracker.listing, signal))
    this.staged.length = 0
    await removeTree(this.stage)
  }

  checkInodes(count: number): void {
    if (!this.tracker) return
    let listed = 0
    for (const { firstName } of this.tracker.listing.values()) if (firstName === undefined) listed++
    if (listed === count) return
    this.isReusable = false
    throw unavailable(`another program has added or removed files in ${this.folder}: the next round copies them again`)
  }

  findChanges(baseVersion: string, signal: AbortSignal): AsyncIterable<Change> | undefined {
    const { base, tracker } = this
    if (!tracker || base?.version !== baseVersion || !base.log.isComplete) return undefined
    return base.log.replay(this.folder, signal, planChanges(base.listing, tracker.listing))
  }

  private async create(source: string, signal: AbortSignal): Promise<void> {
    await removeTree(this.home)
    await mkdir(this.folder, { recursive: true, mode: 0o700 })
    if (this.tracker && (await canClone(source, this.home))) this.method = 'reflink'
    const { bytes, inodes } = await measureTree(source, this.deps.environment, signal)
    await checkRoom(this.home, { bytes: this.method === 'reflink' ? inodes * pageBytes : bytes, inodes })
  }

  private async runPass(pass: Omit<TrackedPass, 'compare'>): Promise<void> {
    const { environment, log } = this.deps
    const { source, signal } = pass
    const isExact = pass.interruptWriters === undefined
    try {
      using copy = new HeldTree(this.folder)
      const reader = new BlockReader(signal)
      const compare = (file: SuspectFile): AsyncIterable<BlockChange> => this.compare(file, copy, reader, isExact)
      if (this.tracker) return await this.apply(this.tracker.findChanges({ ...pass, compare }))
    } catch (thrown) {
      if (signal.aborted || thrown instanceof NoRoomError) throw thrown
      log.warn('cannot track the changes of a volume: comparing all of it', { source, reason: messageOf(thrown) })
      this.tracker = undefined
      this.isReusable = thrown instanceof ListingError
      this.method = 'copy'
    }
    if (!isExact) await checkRsync(environment)
    await copyTreeLocally(source, { folder: this.folder, isExact, environment, signal })
  }

  private apply(changes: AsyncIterable<Change>): Promise<void> {
    return applyChanges(this.folder, this.base?.log.record(changes) ?? changes)
  }

  private async *compare(
    { path, fd, entry, old }: SuspectFile,
    copy: HeldTree,
    reader: BlockReader,
    isExact: boolean,
  ): AsyncGenerator<BlockChange> {
    // The exact pass will read a busy file anyway. It should only not have much to write.
    if (!isExact && !entry.isSettled && old && entry.size <= old.size * 1.1) return
    using file = copy.open(path, constants.O_RDWR)
    if (this.method === 'reflink') {
      if (!old && (await cloneContent(fd, file.fd))) return
      if (isExact && entry.size > chunkBytes && (await this.stageFile(path, fd))) return
    }
    yield* reader.compare(fd, 0, entry.size, old ? reader.fileBaseline(file.fd) : emptyBaseline)
  }

  /** False if the file cannot be reflinked: on btrfs, one with `chattr +C`. */
  private async stageFile(path: ByteString, fd: number): Promise<boolean> {
    await mkdir(this.stage, { recursive: true })
    const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC
    using clone = openFile(join(this.stage, String(this.staged.length)), flags)
    if (!(await cloneContent(fd, clone.fd))) return false
    this.staged.push(path)
    return true
  }

  private async *compareStaged(listing: Listing, signal: AbortSignal): AsyncGenerator<Change> {
    using copy = new HeldTree(this.folder)
    const reader = new BlockReader(signal)
    for (const [index, path] of this.staged.entries()) {
      const { size, attributes } = must(listing.get(path), 'a staged file is listed')
      using clone = openFile(join(this.stage, String(index)), constants.O_RDONLY)
      using file = copy.open(path)
      yield { kind: 'content', path, size }
      yield* reader.compare(clone.fd, 0, size, reader.fileBaseline(file.fd))
      yield { kind: 'attributes', path, attributes }
    }
  }
}
