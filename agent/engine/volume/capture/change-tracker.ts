import { fstatSync } from 'node:fs'
import { stat, statfs } from 'node:fs/promises'
import { must } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import { btrfsMagic } from '../../kernel/btrfs.js'
import { syncFileSystem } from '../../kernel/files.js'
import { ignoreVanished } from '../../snapshot/pack-file.js'
import { textOf, type ByteString } from '../../snapshot/paths.js'
import { planChanges, type BlockChange, type Change, type FileChange } from './changes.js'
import { HeldTree } from './held-tree.js'
import { listTree, stampOf, type Entry, type Listing } from './listing.js'

/** Covers file systems that keep whole seconds, a small step of the clock, and asynchronous writes under way. */
export const settleMs = 2_000
const clockStepMinMs = 500

/** ext4, xfs and btrfs in linux/magic.h. On tmpfs, for one, a write through mmap never sets the ctime. */
const trustedFileSystems = [0xef53, 0x5846_5342, btrfsMagic]

/** A file whose content may have changed. */
export interface SuspectFile {
  path: ByteString
  fd: number
  entry: Entry
  /** The last pass's entry for this path. Undefined if the copy's file is new. */
  old: Entry | undefined
}

export interface TrackedPass {
  source: string
  /**
   * Given if the source is in use. Freezes its writers for an instant, and says whether it could. Without it, nothing
   * may write to the source, and the pass is exact.
   */
  interruptWriters?: () => Promise<boolean>
  /** Whether to compare the files that seem unchanged too. */
  isFull?: boolean
  /** Called when a full pass finds a change in a file that would have been passed over. */
  onMissed?: (path: string) => void
  /** Yields what the copy lacks. In a pass that is not exact, it may leave out a file that is not settled. */
  compare(file: SuspectFile): AsyncIterable<BlockChange>
  signal: AbortSignal
}

/** Changes only when the clock is set. */
export const readClockOffsetMs = (clock: Clock): number => clock.nowMs() - clock.monotonicMs()
export const hasClockStepped = (clock: Clock, earlierOffsetMs: number): boolean =>
  Math.abs(readClockOffsetMs(clock) - earlierOffsetMs) >= clockStepMinMs

/**
 * Finds what has changed in a tree from pass to pass. A file is passed over if it has the inode, ctime and size with
 * which it was read. Programs cannot set a ctime, but data can change without one, so the order matters:
 *
 * 1. Note the ctime, which has to be `settleMs` old. Any write that begins later sets another.
 * 2. Freeze the writers for an instant. A long write sets the ctime when it begins, and has ended by now.
 * 3. Sync. That makes mapped pages read-only, so that the next write through mmap faults and sets the ctime.
 * 4. Read the file.
 *
 * The tracker is of no use after a pass that failed, or whose changes were not all applied.
 */
export class ChangeTracker {
  listing: Listing = new Map()
  private start: PassStart | undefined

  constructor(private readonly clock: Clock) {}

  /** Throws `ListingError` before the first change. */
  async *findChanges(pass: TrackedPass): AsyncGenerator<Change> {
    const { source, interruptWriters, signal } = pass
    const before = this.listing
    const plan = await this.list(pass)
    const entryOf = (path: ByteString): Entry => must(this.listing.get(path), 'a plan names listed files')
    const hasSettled = plan.some(({ kind, path }) => kind === 'content' && entryOf(path).isSettled)
    const canTrust = hasSettled && (await interruptWriters?.()) === true
    if (canTrust) await syncFileSystem(source)
    using tree = new HeldTree(source)
    for (const [at, change] of plan.entries()) {
      signal.throwIfAborted()
      yield change
      if (change.kind !== 'content') continue
      const { path } = change
      const isNew = plan[at - 1]?.kind === 'create' && plan[at - 1]?.path === path
      yield* compareFile(
        pass,
        tree,
        { path, entry: entryOf(path), old: isNew ? undefined : before.get(path) },
        canTrust,
      )
    }
  }

  private async list({ source, isFull, signal }: TrackedPass): Promise<FileChange[]> {
    const before = this.listing
    this.start = await beginPass(this.clock, source, this.start)
    const { keepsTrust, settledBeforeMs } = this.start
    if (!keepsTrust) for (const entry of before.values()) entry.isTrusted = false
    this.listing = await listTree(source, { previous: isFull ? new Map() : before, settledBeforeMs, signal })
    return planChanges(before, this.listing)
  }
}

export interface PassStart {
  root: string
  clockOffsetMs: number
  /** Whether the stamps of the pass before still mean anything. */
  keepsTrust: boolean
  settledBeforeMs: number
}

export async function beginPass(clock: Clock, source: string, last: PassStart | undefined): Promise<PassStart> {
  const [{ dev, ino }, { type }] = await Promise.all([stat(source), statfs(source)])
  const root = `${dev}:${ino}`
  return {
    root,
    clockOffsetMs: readClockOffsetMs(clock),
    keepsTrust: last?.root === root && !hasClockStepped(clock, last.clockOffsetMs),
    settledBeforeMs: trustedFileSystems.includes(type) ? clock.nowMs() - settleMs : -Infinity,
  }
}

/** Yields the blocks that the copy lacks, and notes in the entry whether the next pass may pass the file over. */
export async function* compareFile(
  pass: TrackedPass,
  tree: HeldTree,
  { path, entry, old }: Omit<SuspectFile, 'fd'>,
  canTrust: boolean,
): AsyncGenerator<BlockChange> {
  using file = pass.interruptWriters ? ignoreVanished(() => tree.open(path)) : tree.open(path)
  if (!file) return
  let hasChanged = false
  for await (const blocks of pass.compare({ path, fd: file.fd, entry, old })) {
    hasChanged = true
    yield blocks
  }
  // The name may have been another file's when it was opened.
  if (stampOf(fstatSync(file.fd, { bigint: true })) !== entry.stamp) return
  entry.isTrusted = canTrust && entry.isSettled
  if (hasChanged && old?.isTrusted && old.stamp === entry.stamp) pass.onMissed?.(textOf(path))
}
