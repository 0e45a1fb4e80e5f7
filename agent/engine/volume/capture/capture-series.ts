import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { removeTree } from '#sys/remove-tree.js'
import { PackedCopy, type Packing } from '../packed/packed-copy.js'
import type { Claim } from '../room.js'
import type { CaptureDeps, Capturer } from './capturer.js'
import { hasClockStepped, readClockOffsetMs } from './change-tracker.js'
import { LocalCopy, type SingleMoment } from './local-copy.js'
import { fullComparisonEveryMs, RecentMismatch } from './mismatch.js'
import { Snapshots } from './snapshots.js'
import { canSnapshot, removeCopies, removeOtherCopies } from './subvolumes.js'

/**
 * Keeps the copies of some volumes from one moment to the next, in `FOLDER/VOLUME/copy` or `FOLDER/VOLUME/snapshots`.
 * The series of a backup has only one moment.
 */
export class CaptureSeries {
  /** Whether the last moment has reached the other node. If not, its round was broken. */
  wasSent = false
  /** For the room of its local copies. */
  claim: Claim = 'copy'
  /** By the monotonic clock. */
  usedAtMs: number
  readonly mismatch: RecentMismatch
  /** By volume. */
  private readonly capturers = new Map<string, Capturer>()
  private compared: { atMs: number; clockOffsetMs: number } | undefined

  constructor(
    private readonly deps: CaptureDeps,
    readonly folder: string,
    public names: readonly string[] = [],
  ) {
    this.usedAtMs = deps.clock.monotonicMs()
    this.mismatch = new RecentMismatch(deps.clock)
  }

  /** Begins a moment of these volumes. Returns whether everything has to be compared for it. */
  async begin(names: readonly string[]): Promise<boolean> {
    const { clock, environment } = this.deps
    const { compared } = this
    this.names = names
    this.usedAtMs = clock.monotonicMs()
    for (const name of this.capturers.keys()) if (!names.includes(name)) await this.drop(name)
    await removeOtherCopies(this.folder, names, environment)
    for (const name of names) await mkdir(join(this.folder, name), { recursive: true, mode: 0o700 })
    const isFull =
      !compared ||
      !this.wasSent ||
      this.usedAtMs - compared.atMs >= fullComparisonEveryMs ||
      hasClockStepped(clock, compared.clockOffsetMs)
    if (isFull) this.compared = { atMs: this.usedAtMs, clockOffsetMs: readClockOffsetMs(clock) }
    this.wasSent = false
    return isFull
  }

  /** `isPlain` says that the source is a directory in the data root. `once` is set if no further moment follows. */
  async chooseCapturer(
    name: string,
    source: string,
    isPlain: boolean,
    once?: SingleMoment & { packing?: Packing | undefined },
  ): Promise<Capturer> {
    const { deps } = this
    const mayHang = !isPlain && !once?.bound
    const [copy, snapshots] = [join(this.folder, name, 'copy'), join(this.folder, name, 'snapshots')]
    if (once?.packing && !mayHang) return this.add(name, new PackedCopy(deps, copy, once, once.packing))
    const usesSnapshots = isPlain && canSnapshot(source, deps.environment)
    const known = this.capturers.get(name)
    if (known && (known.method === 'snapshot') === usesSnapshots && known.isReusable !== false) return known
    await this.drop(name)
    await removeCopies(usesSnapshots ? copy : snapshots, deps.environment)
    return this.add(
      name,
      usesSnapshots ? new Snapshots(deps, snapshots) : new LocalCopy(deps, copy, mayHang, once, this.claim),
    )
  }

  /** Ends the series. */
  async close(): Promise<void> {
    for (const name of this.capturers.keys()) await this.drop(name)
  }

  /** Ends a moment. */
  async release(): Promise<void> {
    for (const capturer of this.capturers.values()) await capturer.release?.()
  }

  /** Snapshots stay: they are whole whatever has happened, and take room only for what has changed. */
  async dropLocalCopies(): Promise<void> {
    for (const [name, { method }] of this.capturers) if (method !== 'snapshot') await this.drop(name)
    for (const name of this.names) await removeTree(join(this.folder, name, 'copy'))
  }

  private add(name: string, capturer: Capturer): Capturer {
    this.capturers.set(name, capturer)
    return capturer
  }

  private async drop(name: string): Promise<void> {
    const capturer = this.capturers.get(name)
    this.capturers.delete(name)
    await capturer?.close?.()
  }
}
