import { isUtf8 } from 'node:buffer'
import { readlinkSync, type BigIntStats } from 'node:fs'
import { mkdir, realpath } from 'node:fs/promises'
import { internal } from '#base/errors.js'
import { ignoreVanished } from '#engine/snapshot/pack-file.js'
import { textOf, type ByteString } from '#engine/snapshot/paths.js'
import { hasClockStepped, readClockOffsetMs, settleMs } from '#engine/volume/capture/change-tracker.js'
import { youngMs, type Visited } from '#engine/volume/capture/listing.js'
import type { LiveReading, ReadingCall } from '#engine/volume/patch/live-reading.js'
import { StaleBaseError, type LiveSource } from '#engine/volume/patch/live-source.js'
import { patchSizeMax } from '#engine/volume/patch/patch-format.js'
import type { BackupRun, SaveDeps } from './backup-run.js'
import { DoubtfulFiles, isDoubtful, isWorthOmitting } from './base-plan.js'
import { garblesLinks } from './link-targets.js'
import { ParentSnapshots, type ParentSnapshot } from './parent-snapshots.js'
import { toPattern, type ResticEnd } from './restic.js'

/** restic has failed on files that were there all the time. The parent may be damaged, so a run without it may succeed. */
export class DamagedParentError extends StaleBaseError {}

/** A current restic saves such a link without a target, and fails to restore that. 0.14 leaves it out. */
const vanishedLinkPattern = /^incomplete metadata for .*: readlink /s

export interface BaseAttempt {
  mayDeleteKept: boolean
  mayUseParent: boolean
  /** False if a patch would make the attempt void. */
  mayPatch: boolean
}

/** Has restic read sources that are in use, and remembers the snapshot as the parent of the next. */
export class BaseReader implements LiveReading {
  /** Empty unless a base was read. */
  sources: readonly LiveSource[] = []
  readonly mayDeleteKept: boolean
  private readonly parents: ParentSnapshots
  private names: readonly string[] = []
  /** Undefined once it is clear that restic has to read all files. */
  private parent: ParentSnapshot | undefined
  private readonly doubtful = new Map<string, DoubtfulFiles>()
  /** By the source: the symbolic links that this restic would garble. The patch has them right. */
  private readonly garbled = new Map<string, ByteString[]>()
  /** The new snapshot, if it can be a parent. */
  private made: ParentSnapshot | undefined
  /** A write that has begun since then may have been under way while restic read. */
  private writingSinceMs = 0
  /** As `NAME/PATH`. */
  private unread: string[] = []
  private hasEmptyLink = false
  private end: ResticEnd | undefined

  constructor(
    private readonly deps: SaveDeps,
    private readonly run: BackupRun,
    private readonly attempt: BaseAttempt,
  ) {
    this.mayDeleteKept = attempt.mayDeleteKept
    this.parents = new ParentSnapshots(deps, run.repository.name)
  }

  begin(names: readonly string[]): void {
    this.run.request.checkSources?.(names)
    this.names = names
    this.parent = this.attempt.mayUseParent ? this.parents.find(names) : undefined
    for (const name of names) {
      this.doubtful.set(name, new DoubtfulFiles())
      this.garbled.set(name, [])
    }
  }

  onFound(name: string, path: ByteString, { full, stat }: Visited): void {
    if (stat.isFile() && this.parent)
      this.doubtful.get(name)?.add(path, { ctimeMs: Number(stat.ctimeMs), size: Number(stat.size) }, this.parent)
    const garbled = this.garbled.get(name) ?? []
    if (!stat.isSymbolicLink() || !garblesLinks(this.run.repository.resticVersion)) return
    const target = ignoreVanished(() => readlinkSync(full, 'buffer'))
    // With too many, the patch fails.
    if (target && !isUtf8(target) && garbled.length <= patchSizeMax.names) garbled.push(path)
  }

  onChanged(name: string, path: ByteString, stat: BigIntStats, isWritten: boolean): void {
    const { made, parent } = this
    const ctimeMs = Number(stat.ctimeMs)
    // The first pass has missed it, as when its directory was away. So the base may have taken it from the parent.
    const isInherited = parent && isDoubtful(ctimeMs, parent) && !this.doubtful.get(name)?.paths.has(path)
    if (made && (isInherited || (isWritten && ctimeMs >= this.writingSinceMs)))
      made.doubtfulSinceMs = Math.min(made.doubtfulSinceMs, ctimeMs)
  }

  async read(sources: readonly LiveSource[], call: ReadingCall): Promise<void> {
    const { clock, workFolder } = this.deps
    const { names, signal } = call
    this.sources = sources
    const doubtful = sources.flatMap(({ name }) => this.doubtful.get(name) ?? [])
    const mayOmit = this.attempt.mayPatch || doubtful.every(({ paths }) => paths.size === 0)
    if (!mayOmit || !isWorthOmitting(doubtful, call.roomBytes)) this.parent = undefined
    const [doubtfulSinceMs, clockOffsetMs] = [clock.nowMs() - settleMs, readClockOffsetMs(clock)]
    this.writingSinceMs = doubtfulSinceMs - youngMs
    const isSettled = await call.settleWrites(sources)
    await mkdir(workFolder, { recursive: true, mode: 0o700 })
    const top = `${await realpath(workFolder)}/`
    const onUnread = (item: string, message: string): void => {
      this.hasEmptyLink ||= vanishedLinkPattern.test(message)
      if (this.unread.length <= 2 * patchSizeMax.names)
        this.unread.push(item.startsWith(top) ? item.slice(top.length) : item)
    }
    const totalBytes = sources.reduce((total, { firstSurvey }) => total + firstSurvey.apparentBytes, 0)
    await this.run.describe(names, clock.nowMs(), totalBytes)
    const read = (): Promise<ResticEnd> => {
      this.unread = []
      this.hasEmptyLink = false
      return this.run.saveData(sources, this.listFlags(top, doubtfulSinceMs), { signal, onUnread })
    }
    this.end = await read()
    // The parent may have expired, or be damaged.
    if (this.end.code !== 0 && this.end.code !== 3 && this.parent) {
      this.parent = undefined
      this.end = await read()
    }
    if (this.end.code !== 3 || this.run.snapshotId === '') this.run.checkEnd(this.end)
    if (isSettled && !hasClockStepped(clock, clockOffsetMs))
      this.made = { id: this.run.snapshotId, doubtfulSinceMs, doubtfulUntilMs: clock.nowMs() }
  }

  /** Call it after the moment. A file that restic could not read is no loss if its name was created, removed or moved. */
  checkComplete(): void {
    const { end, unread, sources } = this
    if (this.hasEmptyLink) throw new StaleBaseError('its symbolic links vanish while they are read')
    const isCovered = (item: string): boolean =>
      sources.some((source) => item.startsWith(`${source.name}/`) && source.hasReplaced(item.slice(source.name.length)))
    if (end?.code !== 3 || (unread.length > 0 && unread.length <= 2 * patchSizeMax.names && unread.every(isCovered)))
      return
    if (this.parent) throw new DamagedParentError('its last backup is damaged')
    throw internal(`some files cannot be read, so the backup does not count: ${end.messages}. Check the volume's disk`)
  }

  /** Call it after the attempt, however that has ended. */
  async remember(): Promise<void> {
    const { made, parent } = this
    if (!made) return
    if (!this.sources.every(({ hasCaughtUp }) => hasCaughtUp))
      made.doubtfulSinceMs = Math.min(this.writingSinceMs, parent?.doubtfulSinceMs ?? Infinity)
    // The parent before it stays right.
    await this.parents.put(this.names, made).catch((err: unknown) => {
      this.deps.log.warn('cannot remember a backup, so the next one reads more', { err })
    })
  }

  /** Also tells the sources what their base will lack. `top` is restic's working directory. */
  private listFlags(top: string, settledBeforeMs: number): string[] {
    const { parent } = this
    const excluded = this.sources.flatMap((source) => {
      const omitted = parent ? [...(this.doubtful.get(source.name)?.paths ?? [])] : []
      source.expectBase([...omitted, ...(this.garbled.get(source.name) ?? [])], settledBeforeMs)
      return [...source.excluded, ...omitted.map(textOf)].map((path) => toPattern(top + source.name + path))
    })
    return [...(parent ? ['--parent', parent.id] : ['--force']), ...excluded.flatMap((one) => ['--exclude', one])]
  }
}
