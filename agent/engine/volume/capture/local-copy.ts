import { constants } from 'node:fs'
import { mkdir, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { messageOf, unavailable } from '#base/errors.js'
import { singleFileName } from '#model/backups/directory-name.js'
import { removeTree } from '#sys/remove-tree.js'
import { cloneContent, syncFileSystem } from '../../kernel/files.js'
import type { ByteString } from '../../snapshot/paths.js'
import { makeRoom, NoRoomError, type Claim } from '../room.js'
import { checkRsync } from '../rsync.js'
import { canClone } from '../tree-clone.js'
import { copyTreeLocally } from '../tree-copy.js'
import { quickInodesMax, surveyTree, type TreeSize, type TreeTotals } from '../tree-size.js'
import { PostponedError } from '../watch/watch.js'
import { applyChanges } from './apply-changes.js'
import { BlockReader, chunkBytes, emptyBaseline, fileBaseline, pageBytes } from './blocks.js'
import type { BoundSource } from './bound-source.js'
import type { CaptureDeps, CaptureMethod, Capturer, Preparation } from './capturer.js'
import { ChangeLog } from './change-log.js'
import { ChangeTracker, type TrackerPass } from './change-tracker.js'
import type { BlockChange, Change } from './changes.js'
import { HeldTree, openFile } from './held-tree.js'
import { LayeredListing } from './layered-listing.js'
import { ListingError, type Entry } from './listing.js'
import type { SuspectFile } from './tree-pass.js'
import { copyWholeFile } from './whole-file.js'

/** The exact pass reads so much in a short pause. With more, the live pass has to show how long that would take. */
const skippedBytesMax = 256 * 2 ** 20

export interface SingleMoment {
  bound: BoundSource | undefined
  /** Set if the caller has measured the source and made room for it, which saves a walk. */
  isMeasured?: boolean | undefined
}

/**
 * Captures moments in a copy on this host, of which each pass writes only the changed blocks. Where files can share
 * blocks, a large file is only reflinked during the freeze, and a series compares it afterwards. Neither the copy nor its
 * listing is synced, so they are of no use after a failure or to the next daemon.
 */
export class LocalCopy implements Capturer {
  readonly folder: string
  method: CaptureMethod = 'copy'
  isReusable = true
  /** Undefined while rsync does the passes. */
  private tracker: ChangeTracker | undefined
  private readonly listing: LayeredListing
  private preparation: Preparation | undefined
  private skippedBytes = 0
  /** The moment before this one, and the changes since. */
  private base: { version: string; log: ChangeLog } | undefined
  /** The files whose reflinks wait for `finish`, each under its index. */
  private readonly staged: { path: ByteString; entry: Entry }[] = []
  private readonly stage: string

  /** `mayHang` is for a source on a file server, which only a child process may read. `once` is for a single moment. */
  constructor(
    private readonly deps: CaptureDeps,
    private readonly home: string,
    mayHang: boolean,
    private readonly once?: SingleMoment,
    private readonly claim: Claim = 'copy',
  ) {
    this.folder = join(home, '_data')
    this.stage = join(home, 'staged')
    this.listing = new LayeredListing(home)
    if (!mayHang) this.tracker = new ChangeTracker(deps, this.listing, once?.bound ?? {})
  }

  /** A full comparison also counts the files of the copy. */
  get survey(): TreeTotals | undefined {
    const totals = this.tracker?.totals
    return totals && totals.size.inodes > quickInodesMax && !this.preparation?.isFull ? totals : undefined
  }

  get unwatchedBecause(): string | undefined {
    return this.tracker ? this.tracker.unwatchedBecause : 'only rsync can copy it'
  }

  async prepare(source: string, preparation: Preparation): Promise<void> {
    const { version: _, ...pass } = preparation
    if (!this.preparation) await this.create(source, pass.signal)
    else this.base = { version: this.preparation.version, log: new ChangeLog() }
    this.preparation = preparation
    this.skippedBytes = 0
    await this.runPass({ source, ...pass, isFirst: true })
  }

  catchUp(source: string, signal: AbortSignal): Promise<void> {
    const { interruptWriters } = must(this.preparation, 'the first pass has run')
    this.skippedBytes = Infinity
    return this.runPass({ source, interruptWriters, signal })
  }

  take(source: string, signal: AbortSignal, budget?: TrackerPass['budget']): Promise<void> {
    return this.runPass({ source, signal, budget })
  }

  close(): void {
    this.tracker?.[Symbol.dispose]()
  }

  async finish(signal: AbortSignal): Promise<void> {
    if (this.tracker && this.staged.length > 0) await this.apply(this.compareStaged(signal))
    this.staged.length = 0
    await removeTree(this.stage)
    if (!this.once) await this.listing.compact(signal)
    const only = this.once?.bound?.only
    if (only !== undefined) await rename(join(this.folder, only), join(this.folder, singleFileName))
  }

  checkInodes(count: number): void {
    if (!this.tracker || this.once || this.tracker.totals.size.inodes === count) return
    this.isReusable = false
    throw unavailable(`another program has added or removed files in ${this.folder}: the next round copies them again`)
  }

  findChanges(baseVersion: string, signal: AbortSignal): AsyncIterable<Change> | undefined {
    const { base, tracker } = this
    if (!tracker || base?.version !== baseVersion || !base.log.isComplete) return undefined
    return base.log.replay(this.folder, signal)
  }

  private async create(source: string, signal: AbortSignal): Promise<void> {
    await removeTree(this.home)
    await mkdir(this.folder, { recursive: true, mode: 0o700 })
    if (this.tracker && (await canClone(source, this.home))) this.method = 'reflink'
    if (this.once?.isMeasured) return
    const { size } = await surveyTree(source, this.deps.environment, signal, { ...this.once?.bound })
    await makeRoom(this.home, this.sizeOfCopy(size), this.claim)
  }

  private sizeOfCopy({ bytes, inodes }: TreeSize): TreeSize {
    return { bytes: this.method === 'reflink' ? inodes * pageBytes : bytes, inodes }
  }

  private async runPass(pass: Omit<TrackerPass, 'compare'>): Promise<void> {
    const { environment, log } = this.deps
    const { source, signal } = pass
    const isExact = pass.interruptWriters === undefined
    // After a postponed moment, they are compared again.
    this.staged.length = 0
    try {
      using copy = new HeldTree(this.folder)
      const reader = new BlockReader(signal)
      const compare = (file: SuspectFile): AsyncIterable<BlockChange> =>
        this.compare(file, copy, reader, isExact, signal)
      if (this.tracker) await this.apply(this.tracker.findChanges({ ...pass, compare }))
      // A reflink waits for the file's dirty pages. One call writes them far faster than one for each file.
      if (this.method === 'reflink' && !isExact) await syncFileSystem(this.home)
      if (this.tracker) return
    } catch (thrown) {
      if (signal.aborted || thrown instanceof NoRoomError || thrown instanceof PostponedError) throw thrown
      log.warn('cannot track the changes of a volume: comparing all of it', { source, reason: messageOf(thrown) })
      this.close()
      this.tracker = undefined
      this.isReusable = thrown instanceof ListingError
      this.method = 'copy'
    }
    if (!isExact) await checkRsync(environment)
    await copyTreeLocally(source, { folder: this.folder, isExact, environment, signal }, this.once?.bound)
  }

  private apply(changes: AsyncIterable<Change>): Promise<void> {
    return applyChanges(this.folder, this.base?.log.record(changes) ?? changes)
  }

  private async *compare(
    suspect: SuspectFile,
    copy: HeldTree,
    reader: BlockReader,
    isExact: boolean,
    signal: AbortSignal,
  ): AsyncGenerator<BlockChange> {
    const { path, fd, entry, old, holes } = suspect
    if (entry.size === 0 || suspect.ranges?.length === 0 || (!isExact && this.leavesToExactPass(suspect))) return
    using file = copy.open(path, constants.O_RDWR)
    // Only a series has to know which blocks were written.
    if (this.method === 'reflink') {
      const isSlowToCompare = isExact && entry.size > chunkBytes
      // The first pass has synced the settled files.
      const isQuick = !isExact && entry.isSettled && entry.size <= chunkBytes
      if ((!old || (this.once && isSlowToCompare)) && (await cloneContent(fd, file.fd, { isQuick }))) return
      if (!this.once && isSlowToCompare && (await this.stageFile(path, fd, entry))) return
    }
    if (this.once && !old && holes.length === 0 && (await copyWholeFile(fd, file.fd, entry.size, signal))) return
    yield* reader.compareParts(suspect, old || this.once ? fileBaseline(file.fd) : emptyBaseline)
  }

  /** Without a watch, the exact pass will read a busy file anyway. It should only not have much to write. */
  private leavesToExactPass({ entry, old, isWatched }: SuspectFile): boolean {
    if (isWatched || entry.isSettled || !old || entry.size > old.size * 1.1) return false
    return this.method === 'reflink' || (this.skippedBytes += entry.size) <= skippedBytesMax
  }

  /** False if the file cannot be reflinked: on btrfs, one with `chattr +C`. */
  private async stageFile(path: ByteString, fd: number, entry: Entry): Promise<boolean> {
    await mkdir(this.stage, { recursive: true })
    const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC
    using clone = openFile(join(this.stage, String(this.staged.length)), flags)
    if (!(await cloneContent(fd, clone.fd))) return false
    this.staged.push({ path, entry })
    return true
  }

  private async *compareStaged(signal: AbortSignal): AsyncGenerator<Change> {
    using copy = new HeldTree(this.folder)
    const reader = new BlockReader(signal)
    for (const [index, { path, entry }] of this.staged.entries()) {
      const { size, attributes } = entry
      using clone = openFile(join(this.stage, String(index)), constants.O_RDONLY)
      using file = copy.open(path)
      yield { kind: 'content', path, size }
      yield* reader.compare(clone.fd, 0, size, fileBaseline(file.fd))
      yield { kind: 'attributes', path, attributes }
    }
  }
}
