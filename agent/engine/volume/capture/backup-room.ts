import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { boundSizeMax } from '#model/backups/left-out.js'
import { borrowRoom, type Loan } from '../borrowed-room.js'
import { waitForFreedRoom } from '../kept/freed-room.js'
import type { LiveReading } from '../patch/live-reading.js'
import { LiveSource, NotLiveError } from '../patch/live-source.js'
import { checkFreeRoom, findFreeRoom, fitsInto, freeRoom, isBelowWarning, makeRoom, NoRoomError } from '../room.js'
import { canClone } from '../tree-clone.js'
import { sumSizes, surveyTree, type TreeSize, type TreeTotals } from '../tree-size.js'
import { pageBytes } from './blocks.js'
import type { BoundSource } from './bound-source.js'
import type { CaptureDeps } from './capturer.js'
import { canSnapshot } from './subvolumes.js'

export interface BackupSource {
  name: string
  /** Whether it is a directory in the data root. */
  isPlain: boolean
  bound: BoundSource | undefined
  use<T>(act: (folder: string) => Promise<T>): Promise<T>
}

/** restic keeps some packs of 16 MiB in the data root until they are uploaded. With less room, it may still succeed. */
const packBytesMax = 128 * 2 ** 20

/** Decides which sources of one backup are read in use, and has the room for its patches and copies in `folder`. */
export class BackupRoom implements AsyncDisposable {
  /** By their names. */
  readonly live = new Map<string, LiveSource>()
  private readonly copySizes: TreeSize[] = []
  private sourceBytes = 0
  /** Why a source needs a full copy. It completes "because ...". */
  private copyCause: string | undefined
  private loan: Loan | undefined

  /** A text in place of the `reading` says why all sources are copied, and completes "because ...". */
  constructor(
    private readonly deps: CaptureDeps & { volumes: { root: string } },
    private readonly folder: string,
    private readonly reading: LiveReading | string | undefined,
    /** Whether kept data gives way to a full copy. */
    private readonly mayDeleteKept: boolean,
  ) {}

  /** Makes room for the copies, and returns the names of the bound sources beyond `boundSizeMax`. Throws `NoRoomError`. */
  async reserve(sources: readonly BackupSource[], signal: AbortSignal): Promise<string[]> {
    const tooLarge: string[] = []
    if (typeof this.reading === 'object') this.reading.begin(sources.map(({ name }) => name))
    for (const source of sources)
      if (!(await source.use((folder) => this.measure(source, folder, signal)))) tooLarge.push(source.name)
    const size = sumSizes(this.copySizes)
    if (size.inodes > 0)
      await (this.mayDeleteKept ? makeRoom : checkFreeRoom)(this.folder, size, 'backup').catch((thrown: unknown) => {
        if (!(thrown instanceof NoRoomError) || this.copyCause === undefined) throw thrown
        throw new NoRoomError(`the backup needs a full copy, because ${this.copyCause} (${thrown.problem})`, thrown)
      })
    this.loan = borrowRoom(this.folder, { ...size, bytes: size.bytes + Math.min(packBytesMax, this.sourceBytes) })
    return tooLarge
  }

  /** Has the base of the live sources read. `names` are all sources of the moment. */
  async readBase(
    names: readonly string[],
    interruptWriters: (names: string[]) => Promise<boolean>,
    signal: AbortSignal,
  ): Promise<void> {
    const { reading, live } = this
    if (typeof reading !== 'object' || live.size === 0) return
    const settleWrites = async (sources: readonly LiveSource[]): Promise<boolean> => {
      const isInterrupted = await interruptWriters(sources.map(({ name }) => name))
      for (const source of sources) await source.sync()
      return isInterrupted
    }
    const roomBytes = (await findFreeRoom(this.folder, 'backup')).bytes - sumSizes(this.copySizes).bytes
    await reading.read([...live.values()], { names, roomBytes: Math.max(0, roomBytes), settleWrites, signal })
  }

  /** Call it before the folder is removed. */
  closeSources(): void {
    for (const source of this.live.values()) source[Symbol.dispose]()
    this.live.clear()
  }

  /** Call it once the folder is removed. */
  async [Symbol.asyncDispose](): Promise<void> {
    const { volumes, clock, log } = this.deps
    using loan = this.loan
    try {
      if (loan && (await isBelowWarning(volumes.root))) await waitForFreedRoom(volumes.root, clock)
    } catch (err) {
      log.warn("cannot wait for the room of a backup's copy", { err })
    }
  }

  /** False for a bound directory beyond `boundSizeMax`. */
  private async measure(source: BackupSource, folder: string, signal: AbortSignal): Promise<boolean> {
    const { environment } = this.deps
    const { name, isPlain, bound } = source
    if (isPlain && canSnapshot(folder, environment)) return true
    const isEnough = ({ size, apparentBytes }: TreeTotals): boolean =>
      bound !== undefined && (size.inodes > boundSizeMax.inodes || apparentBytes > boundSizeMax.apparentBytes)
    // A share may hang, so this process does not touch it.
    const mayHang = !isPlain && !bound
    const live = mayHang ? 'the volume is a mount' : await this.openLive(source, folder, isEnough, signal)
    const survey =
      live instanceof LiveSource
        ? live.firstSurvey
        : await surveyTree(folder, environment, signal, { ...bound, isEnough })
    if (isEnough(survey)) return false
    this.sourceBytes += survey.size.bytes
    if (live instanceof LiveSource) return true
    const scratch = join(this.folder, name)
    await mkdir(scratch, { recursive: true, mode: 0o700 })
    const { bytes, inodes } = survey.size
    const isCloned = !mayHang && (await canClone(folder, scratch))
    this.copySizes.push({ bytes: isCloned ? inodes * pageBytes : bytes, inodes })
    if (!isCloned) this.copyCause ??= live
    return true
  }

  /** Runs the first pass, or says why the source cannot be read in use. */
  private async openLive(
    { name, bound }: BackupSource,
    folder: string,
    isEnough: (survey: TreeTotals) => boolean,
    signal: AbortSignal,
  ): Promise<LiveSource | string | undefined> {
    const { reading } = this
    if (typeof reading !== 'object') return reading
    const selection = bound ?? {}
    const followed = reading.takeFollowed?.(name)
    const watch = followed?.watch ?? (await this.deps.watches?.open(folder, selection))
    if (typeof watch !== 'object') return watch
    const source = new LiveSource(watch, {
      name,
      selection,
      home: join(this.folder, name, 'live'),
      takeRoom: (bytes, isFrozen) => this.takeRoom({ bytes, inodes: 0 }, reading.mayDeleteKept && !isFrozen),
      onFound: (...found) => reading.onFound(name, ...found),
      onChanged: (...changed) => reading.onChanged(name, ...changed),
    })
    try {
      await (followed ? source.resume(folder, followed) : source.measure(folder, isEnough, signal))
      if (!isEnough(source.firstSurvey)) this.live.set(name, source)
      return source
    } catch (thrown) {
      if (!(thrown instanceof NotLiveError)) throw thrown
      return thrown.message
    } finally {
      if (!this.live.has(name)) source[Symbol.dispose]()
    }
  }

  private async takeRoom(size: TreeSize, mayDeleteKept: boolean): Promise<boolean> {
    if (mayDeleteKept) await freeRoom(this.folder, size, 'backup')
    if (!fitsInto(size, await findFreeRoom(this.folder, 'backup'))) return false
    const loan = must(this.loan, 'room is reserved before the patch')
    loan.size = sumSizes([loan.size, size])
    return true
  }
}
