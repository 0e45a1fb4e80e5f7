import { lstatSync, type BigIntStats } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { conflict } from '#base/errors.js'
import { singleFileName } from '#model/backups/directory-name.js'
import { syncFileSystem } from '../../kernel/files.js'
import { bindMount, mount, MountFlag, unmount } from '../../kernel/mount.js'
import { byteString, textOf, type ByteString } from '../../snapshot/paths.js'
import type { Capturer } from '../capture/capturer.js'
import { HeldTree } from '../capture/held-tree.js'
import { ListingError, readAttributes, stampOf, walkTree, type Visited } from '../capture/listing.js'
import { countEntry, noTotals } from '../capture/tree-totals.js'
import { createFilter, type TreeSelection } from '../tree-selection.js'
import type { TreeTotals } from '../tree-size.js'
import type { Scope } from '../watch/scope.js'
import { PostponedError, type FileHint, type PassRequest, type TreeWatch, type WatchedPass } from '../watch/watch.js'
import { measurePending, PatchBlocks } from './patch-blocks.js'
import { blocksFile, changesFile, encodePatch, patchSizeMax } from './patch-format.js'
import { PatchTree } from './patch-tree.js'

/** No patch can complete this base, but one that is read now may do. The message completes "because ...". */
export class StaleBaseError extends Error {}

/** The source cannot be read while it is in use, so only a copy can capture it. The message completes "because ...". */
export class NotLiveError extends Error {}

export interface LivePlan {
  name: string
  /** An empty directory on the disk that has the room. */
  home: string
  selection: TreeSelection
  /** Is called before the patch grows. False if there is no room. */
  takeRoom(bytes: number, isFrozen: boolean): Promise<boolean>
  /** Gets each entry that the first pass finds. */
  onFound(path: ByteString, visited: Visited): void
  /** Gets each regular file that a later pass finds. `isWritten` says that the kernel has named blocks of it. */
  onChanged(path: ByteString, stat: BigIntStats, isWritten: boolean): void
}

/** A watch that knows what has changed in a source since a moment, which can thus be the base of the next. */
export interface FollowedSource {
  watch: TreeWatch
  root: { inode: bigint; facts: string }
  /** From the first pass of the watch. */
  survey: TreeTotals
  /** A file with an earlier ctime had all its writes before that moment. */
  settledBeforeMs: number
}

/** Without links, a container cannot lead the reader outside by exchanging a directory while that is read. */
const viewFlags =
  MountFlag.readOnly |
  MountFlag.noSymlinkFollow |
  MountFlag.noAtime |
  MountFlag.noSuid |
  MountFlag.noDev |
  MountFlag.noExec

/**
 * Captures a moment without a copy, as a database does with a base backup and its log:
 *
 * 1. `measure` begins a new watch's first pass, which reads no data.
 * 2. The caller reads the base from `folder`, which shows the source in use.
 * 3. `catchUp` copies what the watch has named since into a patch, as often as the caller likes.
 * 4. `take` does so for the last time, in the freeze. That is the moment.
 *
 * `resume` takes the place of the first two steps if an earlier moment is the base. Paths are those in `folder`, where a single file has the name `singleFileName`.
 */
export class LiveSource implements Capturer, Disposable {
  readonly method = 'copy'
  readonly folder: string
  /** What the first pass has found. */
  readonly firstSurvey = noTotals()
  /** Set after `finish`, unless the base is the moment. */
  patch: { folder: string; bytes: number } | undefined
  /** Whether a pass has found all that changed while the base was read. */
  hasCaughtUp = false
  private readonly tree = new PatchTree((file) => this.blocks?.drop(file))
  private blocks: PatchBlocks | undefined
  /** The paths that the base lacks, until a pass has taken them. */
  private owed: readonly ByteString[] = []
  private readonly root = { inode: 0n, atFirst: '', atLast: '' }
  /** A file with an earlier ctime has had all its writes before the base was read. */
  private settledBeforeMs = -Infinity
  private isResumed = false
  private ownsWatch = true

  constructor(
    private readonly watch: TreeWatch,
    private readonly plan: LivePlan,
  ) {
    this.folder = join(plan.home, 'view')
  }

  get name(): string {
    return this.plan.name
  }

  /** The paths in `folder` that are no part of the source. */
  get excluded(): readonly string[] {
    return this.plan.selection.excluded ?? []
  }

  /** After any change since the first pass, only another walk can tell. */
  get survey(): TreeTotals | undefined {
    return this.patch || this.isResumed ? undefined : this.firstSurvey
  }

  /** The walk ends early once `isEnough` says so, and the source is then of no use. Throws `NotLiveError`. */
  async measure(source: string, isEnough: (survey: TreeTotals) => boolean, signal: AbortSignal): Promise<void> {
    // The watch would take the writeback during its first pass for changes.
    await syncFileSystem(source)
    {
      using pass = await this.watch.beginPass({ isExact: false, isWhole: true, signal })
      const linked = new Set<bigint>()
      for await (const visited of this.walk(source, undefined, signal)) {
        const { path, stat } = visited
        const isFirstName = addName(linked, stat)
        pass.visit(visited, isFirstName)
        if (isFirstName) countEntry(this.firstSurvey, path, toCounted(stat), 1)
        if (path === '') Object.assign(this.root, { inode: stat.ino, atFirst: describeRoot(visited) })
        this.plan.onFound(this.toOwnPath(path), visited)
        if (isEnough(this.firstSurvey)) return
      }
    }
    if (!this.watch.isValid()) throw new NotLiveError('the kernel cannot watch all of its files')
    await this.mountView(source)
  }

  /** Goes on from an earlier moment, whose watch it has got. Throws `StaleBaseError`. */
  async resume(source: string, { root, survey, settledBeforeMs }: FollowedSource): Promise<void> {
    Object.assign(this.root, { inode: root.inode, atFirst: root.facts, atLast: root.facts })
    Object.assign(this.firstSurvey, survey)
    this.settledBeforeMs = settledBeforeMs
    this.isResumed = true
    await this.mountView(source)
  }

  /** Call it after `finish`. The caller owns the watch afterwards. */
  follow(settledBeforeMs: number): FollowedSource {
    const { watch, root, firstSurvey: survey } = this
    this.ownsWatch = false
    return { watch, root: { inode: root.inode, facts: root.atLast }, survey, settledBeforeMs }
  }

  /** Call it before the base is read. The patch gets the `owed` paths whole, so the base need not have them. */
  expectBase(owed: readonly ByteString[], settledBeforeMs: number): void {
    this.owed = owed
    this.settledBeforeMs = settledBeforeMs
  }

  sync(): Promise<void> {
    return syncFileSystem(this.mountPoint)
  }

  /** Throws `StaleBaseError`, as the later passes do. */
  prepare(source: string, { signal }: { signal: AbortSignal }): Promise<void> {
    return this.catchUp(source, signal)
  }

  async catchUp(source: string, signal: AbortSignal): Promise<void> {
    await this.notePass(source, { isExact: false, signal })
    await this.copyPending(source, false, signal)
  }

  async take(source: string, signal: AbortSignal, budget?: PassRequest['budget']): Promise<void> {
    await this.notePass(source, { isExact: true, signal, ...(budget && { budget }) })
    // What is noted stays for the next pass.
    if (budget && measurePending(this.tree.pending).bytes > budget.bytes) throw new PostponedError()
    await this.copyPending(source, true, signal)
    const [left] = this.tree.pending
    if (!left) return
    if (budget) throw new PostponedError()
    throw conflict(
      `a program that skep cannot pause has replaced ${textOf([...left.paths][0] ?? '')} in ${this.name} during its backup: back up again`,
    )
  }

  async finish(): Promise<void> {
    const { only } = this.plan.selection
    if (!this.tree.hasNames && (only !== undefined || this.root.atLast === this.root.atFirst)) return
    const patch = this.tree.toPatch()
    let extentCount = 0
    for (const { file } of patch.values()) extentCount += file?.extents.length ?? 0
    if (extentCount > patchSizeMax.extents) throw new StaleBaseError('too many of its blocks change while it is read')
    const folder = join(this.plan.home, 'patch')
    await writeFile(join(folder, changesFile), encodePatch(patch), { mode: 0o600 })
    this.patch = { folder, bytes: must(this.blocks, 'the first pass has made it').bytes }
  }

  /** See `PatchTree.hasReplaced`. */
  hasReplaced(path: string): boolean {
    return this.tree.hasReplaced(path)
  }

  /** No other node has an earlier moment of it. */
  findChanges(): undefined {
    return undefined
  }

  [Symbol.dispose](): void {
    if (this.ownsWatch) this.watch[Symbol.dispose]()
    this.blocks?.[Symbol.dispose]()
    this.blocks = undefined
    unmount(this.mountPoint)
  }

  private get mountPoint(): string {
    return this.plan.selection.only === undefined ? this.folder : join(this.folder, singleFileName)
  }

  /** It follows the first pass, so the watch names a single file that is replaced and leaves the view behind. */
  private async mountView(source: string): Promise<void> {
    const { home, selection } = this.plan
    for (const folder of [this.folder, join(home, 'patch')]) await mkdir(folder, { recursive: true, mode: 0o700 })
    this.blocks = new PatchBlocks(join(home, 'patch', blocksFile))
    const target = this.mountPoint
    if (selection.only !== undefined) await writeFile(target, '')
    using tree = new HeldTree(source)
    if (lstatSync(tree.locate(''), { bigint: true }).ino !== this.root.inode) throw replacedRoot()
    using file = selection.only === undefined ? undefined : tree.open(byteString(selection.only))
    bindMount(file ? `/proc/self/fd/${file.fd}` : String(tree.locate('')), target, { readOnly: true })
    mount({ source: 'none', target, flags: MountFlag.bind | MountFlag.remount | viewFlags })
  }

  private async notePass(source: string, request: PassRequest): Promise<void> {
    const { tree, plan } = this
    if (!this.watch.isValid()) throw replacedRoot()
    using pass = await this.watch.beginPass(request)
    if (!pass.isComplete || pass.scope.isDeep) throw new StaleBaseError('the kernel loses track of its changes')
    for (const path of this.owed)
      pass.scope.add(plan.selection.only === undefined ? path : byteString(plan.selection.only), { isDeep: true })
    this.owed = []
    tree.beginPass()
    this.replaceNames(pass.scope, '', createFilter(plan.selection))
    const linked = new Set<bigint>()
    /** The directories around the walk that matter only if something in them has changed. */
    const quiet: Visited[] = []
    for await (const found of this.walk(source, pass.scope, request.signal)) {
      const hint = this.findHint(pass, found, addName(linked, found.stat))
      const visited = { ...found, path: this.toOwnPath(found.path) }
      if (visited.path === '') this.root.atLast = describeRoot(visited)
      if (visited.path === '' && plan.selection.only !== undefined) continue
      quiet.splice(quiet.findLastIndex(({ path }) => visited.path.startsWith(`${path}/`)) + 1)
      if (!this.isUnchanged(visited, hint)) {
        for (const folder of quiet.splice(0)) tree.visit(folder, undefined)
        tree.visit(visited, hint)
      } else if (visited.stat.isDirectory()) quiet.push(visited)
      this.checkNameCount()
    }
    this.hasCaughtUp = true
  }

  private replaceNames(scope: Scope, above: ByteString, accepts: (path: ByteString) => boolean): void {
    for (const [name, below] of scope.names) {
      const path = `${above}/${name}`
      if (!accepts(path)) continue
      if (below.isDeep) this.tree.replace(this.toOwnPath(path))
      else this.replaceNames(below, path, accepts)
      this.checkNameCount()
    }
  }

  private findHint(pass: WatchedPass, visited: Visited, isFirstName: boolean): FileHint | undefined {
    const { path, stat } = visited
    const hint = pass.visit(visited, isFirstName)
    if (stat.isFile())
      this.plan.onChanged(this.toOwnPath(path), stat, Array.isArray(hint?.changed) && hint.changed.length > 0)
    return hint?.changed === 'stamp' && Number(stat.ctimeMs) < this.settledBeforeMs ? { ...hint, changed: [] } : hint
  }

  /** A watch also names what was only read, which sets the time of access. */
  private isUnchanged({ path, stat }: Visited, hint: FileHint | undefined): boolean {
    if (Number(stat.ctimeMs) >= this.settledBeforeMs || this.tree.covers(path)) return false
    // Only the first name of a file has its hint.
    return !stat.isFile() || (stat.nlink === 1n && Array.isArray(hint?.changed) && hint.changed.length === 0)
  }

  private checkNameCount(): void {
    if (this.tree.nameCount > patchSizeMax.names)
      throw new StaleBaseError(`more than ${patchSizeMax.names} of its files change while it is read`)
  }

  private async copyPending(source: string, isFrozen: boolean, signal: AbortSignal): Promise<void> {
    const { pending } = this.tree
    const { newBytes } = measurePending(pending)
    if (newBytes > 0 && !(await this.plan.takeRoom(newBytes, isFrozen)))
      throw new StaleBaseError('more of its data changes while it is read than the disk has room for')
    const { only } = this.plan.selection
    using tree = new HeldTree(source)
    const open = (path: ByteString) => tree.open(only === undefined ? path : byteString(only))
    const blocks = must(this.blocks, 'the first pass has made it')
    for (const file of pending) if (await blocks.copy(file, { open }, signal)) pending.delete(file)
  }

  private async *walk(source: string, scope: Scope | undefined, signal: AbortSignal): AsyncGenerator<Visited> {
    try {
      yield* walkTree(source, signal, createFilter(this.plan.selection), scope)
    } catch (thrown) {
      throw thrown instanceof ListingError ? new NotLiveError(thrown.message) : thrown
    }
  }

  private toOwnPath(path: ByteString): ByteString {
    return this.plan.selection.only === undefined || path === '' ? path : `/${singleFileName}`
  }
}

const replacedRoot = (): Error => new StaleBaseError('its directory is replaced, or the kernel stops watching it')

/** False if `linked` shows that the walk has met this file before. */
function addName(linked: Set<bigint>, stat: BigIntStats): boolean {
  if (linked.has(stat.ino)) return false
  if (stat.nlink > 1 && !stat.isDirectory()) linked.add(stat.ino)
  return true
}

const toCounted = ({ size, blocks, mode }: BigIntStats) => ({
  size: Number(size),
  diskBytes: Number(blocks) * 512,
  firstName: undefined,
  attributes: { mode: Number(mode) },
})

const describeRoot = ({ full, stat }: Visited): string =>
  JSON.stringify([stampOf(stat), { ...readAttributes(full, stat), accessedNs: '' }])
