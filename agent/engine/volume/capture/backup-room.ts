import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { humanSize } from '#base/byte-size.js'
import { delay } from '#base/clock.js'
import { isInUserNamespace } from '../../kernel/own-users.js'
import { borrowRoom, type Loan } from '../borrowed-room.js'
import { waitForFreedRoom } from '../kept/freed-room.js'
import { findFreeRoom, findRoom, fitsInto, isBelowWarning, makeRoom, NoRoomError } from '../room.js'
import { canClone } from '../tree-clone.js'
import { sumSizes, surveyTree, type TreeSize, type TreeSurvey } from '../tree-size.js'
import { adviseWays, ageStepsMs, chooseWays, largeFileBytesMin, sumWays, type Way, type Ways } from './backup-plan.js'
import { pageBytes } from './blocks.js'
import { boundSizeMax, type BoundSource } from './bound-source.js'
import type { CaptureDeps } from './capturer.js'
import { beginPass, settleMs } from './change-tracker.js'
import { isWorthPlaceholder, type InPlacePlan } from './in-place-copy.js'
import type { PlaceholderShelf } from './placeholder-shelf.js'
import { canSnapshot } from './subvolumes.js'

/** Lets a capture leave files in place. Its reader has to call `Moment.findChanged` afterwards. */
export interface InPlaceReading {
  /** When the first attempt at this backup began. The files that have changed since then are copied. */
  busySinceMs?: number | undefined
}

export interface BackupSource {
  name: string
  /** Whether it is a directory in the data root. */
  isPlain: boolean
  bound: BoundSource | undefined
  use<T>(act: (folder: string) => Promise<T>): Promise<T>
}

/** More files have changed than the plan had room for. The message completes "because ...". */
export class OutgrownError extends Error {}

/** The rough size of one file's line in a listing. A capture writes two listings. */
const listedBytes = 400
/** restic keeps some packs of 16 MiB in the data root until they are uploaded. With less room, it may still succeed. */
const packBytesMax = 128 * 2 ** 20

/** The room of one backup's temporary copies in `folder`. Dispose of it once they are removed. */
export class BackupRoom implements AsyncDisposable {
  private chosen = new Map<string, Way>()
  private busySinceMs = 0
  private loan: Loan | undefined

  constructor(
    private readonly deps: CaptureDeps & { volumes: { root: string }; shelf: PlaceholderShelf },
    private readonly folder: string,
    private readonly reading: InPlaceReading | undefined,
  ) {}

  /** Makes room for the sources, and returns the names of the bound ones beyond `boundSizeMax`. Throws `NoRoomError`. */
  async reserve(sources: readonly BackupSource[], signal: AbortSignal): Promise<string[]> {
    const { folder } = this
    let ways = await this.measureAll(sources, signal)
    const mayShrink = [...ways.values()].some((own) => own.length > 1)
    if (mayShrink && !fitsInto(sumLeast(ways), await findFreeRoom(folder, 'backup'))) {
      // A file that was written just now may be at rest in a moment.
      await delay(this.deps.clock, settleMs, signal)
      ways = await this.measureAll(sources, signal)
    }
    const free = await findFreeRoom(folder, 'backup')
    const packBytes = Math.min(packBytesMax, sumWays([...ways.values()].flatMap((own) => own.slice(-1))).bytes)
    this.chosen = chooseWays(
      ways,
      { bytes: free.bytes - packBytes, inodes: free.inodes },
      this.reading?.busySinceMs !== undefined,
    )
    const size = sumWays(this.chosen.values())
    await makeRoom(folder, size, 'backup').catch(async (thrown: unknown) => {
      const room = await findRoom(folder, 'backup')
      if (!(thrown instanceof NoRoomError) || !mayShrink || size.bytes <= room.bytes) throw thrown
      throw new NoRoomError(
        `the backup needs ${humanSize(size.bytes)} for the files that are being written, and the disk can spare ${humanSize(room.bytes)}`,
      )
    })
    this.loan = borrowRoom(folder, { ...size, bytes: size.bytes + packBytes })
    return sources.map(({ name }) => name).filter((name) => !ways.has(name))
  }

  /** Undefined if the source gets a full copy. */
  planInPlace({ name, bound }: Pick<BackupSource, 'name' | 'bound'>): InPlacePlan | undefined {
    const { ageMs, fileBytes = 0 } = must(this.chosen.get(name), 'each source has its way')
    if (ageMs === Infinity) return undefined
    let leftBytes = fileBytes
    const takeRoom = async (bytes: number): Promise<void> => {
      const added = { bytes: bytes - Math.min(bytes, leftBytes), inodes: 0 }
      leftBytes -= bytes - added.bytes
      if (added.bytes === 0) return
      // The containers may be frozen, so this is no time to delete kept data. The next attempt plans for this file.
      if (!fitsInto(added, await findFreeRoom(this.folder, 'backup')))
        throw new OutgrownError('ever more of its files change')
      const loan = must(this.loan, 'room is reserved before the copy')
      loan.size = sumSizes([loan.size, added])
    }
    return { name, shelf: this.deps.shelf, selection: bound ?? {}, copiedSinceMs: this.busySinceMs - ageMs, takeRoom }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { volumes, clock, log } = this.deps
    using loan = this.loan
    try {
      if (loan && (await isBelowWarning(volumes.root))) await waitForFreedRoom(volumes.root, clock)
    } catch (err) {
      log.warn("cannot wait for the room of a backup's copy", { err })
    }
  }

  private async measureAll(sources: readonly BackupSource[], signal: AbortSignal): Promise<Ways> {
    this.busySinceMs = Math.min(this.deps.clock.nowMs() - settleMs, this.reading?.busySinceMs ?? Infinity)
    const ways = new Map<string, readonly [Way, ...Way[]]>()
    for (const source of sources) {
      const own = await source.use((folder) => this.measure(source, folder, signal))
      if (own) ways.set(source.name, own)
    }
    return ways
  }

  /** Undefined for a bound directory beyond `boundSizeMax`. */
  private async measure(
    { name, isPlain, bound }: BackupSource,
    source: string,
    signal: AbortSignal,
  ): Promise<[Way, ...Way[]] | undefined> {
    const { clock, environment } = this.deps
    if (isPlain && canSnapshot(source, environment)) return [{ ageMs: Infinity, size: { bytes: 0, inodes: 0 } }]
    const steps = ageStepsMs.map((ageMs) => ({ ageMs, savedBytes: 0, fileBytes: 0 }))
    let fileCount = 0
    let hasYoungLargeFile = false
    const onFile = (size: number, diskBytes: number, changedMs: number): void => {
      fileCount++
      hasYoungLargeFile ||= size >= largeFileBytesMin && changedMs >= this.busySinceMs - Math.max(...ageStepsMs)
      for (const step of steps)
        if (isWorthPlaceholder(size) && changedMs < this.busySinceMs - step.ageMs)
          step.savedBytes += diskBytes - pageBytes
        else step.fileBytes += diskBytes
    }
    const isEnough = ({ size, apparentBytes }: TreeSurvey): boolean =>
      bound !== undefined && (size.inodes > boundSizeMax.inodes || apparentBytes > boundSizeMax.apparentBytes)
    const survey = await surveyTree(source, environment, signal, { ...bound, isEnough, onFile })
    if (isEnough(survey)) return undefined
    const { bytes, inodes } = survey.size
    const full = { ageMs: Infinity, size: survey.size }
    // A share may hang, so this process does not touch it.
    if (!isPlain && !bound) return [full]
    const scratch = join(this.folder, name)
    await mkdir(scratch, { recursive: true, mode: 0o700 })
    if (await canClone(source, scratch)) return [{ ...full, size: { bytes: inodes * pageBytes, inodes } }]
    // In a user namespace, overlayfs follows no redirects.
    const hasStamps = (await beginPass(clock, source, undefined)).settledBeforeMs > -Infinity
    if (!this.reading || isInUserNamespace() || !hasStamps) return [full]
    const [least, ...more] = steps
      .map(({ ageMs, savedBytes, fileBytes }) => ({
        ageMs,
        fileBytes,
        size: { bytes: Math.min(bytes, bytes - savedBytes + 2 * fileCount * listedBytes), inodes },
      }))
      .filter(({ ageMs, size }) => ageMs === 0 || size.bytes < bytes)
    return least ? adviseWays([least, ...more, full], hasYoungLargeFile) : [full]
  }
}

const sumLeast = (ways: Ways): TreeSize => sumWays([...ways.values()].map(([least]) => least))
