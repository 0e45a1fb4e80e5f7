import { existsSync } from 'node:fs'
import { mkdir, readdir, realpath } from 'node:fs/promises'
import { join } from 'node:path'
import { anySignal } from '#base/abort.js'
import { must } from '#base/assert.js'
import { conflict } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { KeyedSequencer } from '#base/keyed-sequencer.js'
import { defaultPauseMaxMs, maxPauseLabel, parseMaxPauseMs } from '#model/data/backup-labels.js'
import { mountsBelow, unmount } from '../kernel/mount.js'
import { BackupRoom } from './capture/backup-room.js'
import { checkNoLinks, type BoundSource } from './capture/bound-source.js'
import { CaptureSeries } from './capture/capture-series.js'
import type { CaptureDeps, CaptureMethod, Capturer } from './capture/capturer.js'
import { KeptSeries, type SeriesLease } from './capture/kept-series.js'
import { RecentMismatch } from './capture/mismatch.js'
import { MomentPasses, type CaptureBarrier, type Freezer, type Strain } from './capture/moment-passes.js'
import { MovingVolume } from './capture/moving-volume.js'
import { sendCopy, type CopyCall } from './capture/send-copy.js'
import { removeCopies } from './capture/subvolumes.js'
import { KeptWatches } from './packed/kept-watches.js'
import type { Packing } from './packed/packed-copy.js'
import type { LiveReading } from './patch/live-reading.js'
import { watchRoom } from './room.js'
import { surveyTree, type TreeTotals } from './tree-size.js'
import { captureHolderOf } from './volume-holders.js'
import type { VolumeStore } from './volume-store.js'
import { resolveInRoot } from '../snapshot/resolve-in-root.js'

const lockCheckEveryMs = 100
/** A source without a capture for so long has no copies any more. */
const strainKeptForMs = 8 * 24 * 3600_000

/** Beside the volumes, because reflinks stay within a file system. No volume's name begins with a dot. */
const momentsFolder = '.moments'

/** Copies of volumes as they were at one time. They can be read until the moment is disposed of. */
export interface Moment extends AsyncDisposable {
  timeMs: number
  /** The copies have all writes up to this time. It is earlier than `timeMs` if a database had to save them first. */
  dataMs: number
  /** The volume that was asked for comes first. */
  volumes: { name: string; folder: string }[]
  /** Has the copies. Files whose names begin with a dot can be added, and are removed with them. */
  folder: string
  /** The bound directories that it lacks because of their size. */
  tooLarge: string[]
  /** Tells the moment from all others. */
  version: string
  /** The slowest that one of the volumes has needed. */
  method: CaptureMethod
  /** The sum of its freezes. 0 if no container was paused. */
  pauseMs: number
  /** Whether no file was passed over. Copies on other nodes should then be checked too. */
  isFullyCompared: boolean
  /** Names a recent change that only a full comparison has found. */
  mismatch: string | undefined
  /** Measures the copy of a volume. Throws `unavailable` if it has lost or gained files. */
  survey(volume: string, signal: AbortSignal): Promise<TreeTotals>
  /** See `sendCopy`. */
  send(volume: string, call: CopyCall): Promise<void>
  /** Aborted with the caller's signal, and when the disk is nearly full: stop reading and dispose of the moment. */
  signal: AbortSignal
}

/** The passes of one move. Disposing waits for the one that runs, and removes what they have kept. */
export interface MovePasses extends AsyncDisposable {
  /** Nothing may write to the volume during the last pass. See `sendCopy`. */
  send(volume: string, isLast: boolean, call: CopyCall): Promise<void>
}

/** The engine's operations that a capture needs. */
export interface VolumeWriters extends Freezer {
  findVolumesBeside(name: string): string[]
}

interface VolumeMomentsDeps extends CaptureDeps {
  volumes: VolumeStore
  engine: VolumeWriters
  ids: IdSource
  /** Has the writers of these volumes or paths save what they keep in memory. Returns whether any was asked. */
  saveWriters?(names: readonly string[], signal: AbortSignal): Promise<boolean>
}

interface CaptureOptions {
  barrier?: CaptureBarrier
  /** See `SingleMoment`. */
  isMeasured?: boolean
  /** The sources whose folders in the moment may be packed trees, by their names. */
  packings?: ReadonlyMap<string, Packing>
  /** For a backup. See `BackupRoom`. */
  reading?: LiveReading | string | undefined
  /** For a backup that is not worth the deletion of a snapshot. */
  sparesKept?: boolean
}

/** A capture in progress. */
interface Capture extends CaptureOptions {
  names: string[]
  /** The sources among `names` that are paths of the host. */
  bound: ReadonlyMap<string, BoundSource>
  /** Whether the copies are kept for another moment. */
  isKept: boolean
  version: string
  series: CaptureSeries
  /** Set for a single moment for which the caller has made no room. */
  backupRoom: BackupRoom | undefined
  /** Stands in the place of a container's id while the capture has a volume mounted. */
  holder: string
  pauseMaxMs: number
  signal: AbortSignal
}

/** Captures one moment of a volume and of the volumes that its containers write to beside it. */
export class VolumeMoments {
  readonly kept: KeptSeries
  /** The watches of the last snapshots. */
  readonly keptWatches: KeptWatches
  /** What a snapshot's comparison has found in data without a watch. */
  readonly mismatch: RecentMismatch
  /** The objects that keep watches from one moment to the next. `sweep` sweeps them too. */
  readonly keepers = new Set<{ sweep(): void }>()
  /** By the name of the source. */
  private readonly strains = new Map<string, Strain>()

  constructor(private readonly deps: VolumeMomentsDeps) {
    this.kept = new KeptSeries(deps)
    this.keptWatches = new KeptWatches(deps.clock)
    this.keepers.add(this.keptWatches)
    this.mismatch = new RecentMismatch(deps.clock)
  }

  /** Removes what no further moment will use, and gives room to containers that need it. */
  async sweep(): Promise<void> {
    await this.kept.sweep()
    for (const keeper of this.keepers) keeper.sweep()
  }

  /** The sources whose freeze grows with their data, as their last captures have found them. */
  listStrains(): Strain[] {
    const { volumes, clock } = this.deps
    for (const [name, { path, atMs }] of this.strains)
      if (!(path === undefined ? volumes.has(name) : existsSync(path)) || clock.monotonicMs() - atMs > strainKeptForMs)
        this.strains.delete(name)
    return [...this.strains.values()]
  }

  /** Removes the copies that a crash left. Call it before the first capture. */
  async recover(): Promise<void> {
    const root = join(this.deps.volumes.root, momentsFolder)
    const ids = await readdir(root).catch(() => [])
    if (ids.length > 0) for (const { target } of mountsBelow(await realpath(root))) unmount(target)
    for (const id of ids) {
      for (const name of await readdir(join(root, id)))
        await this.deps.volumes.release(name, captureHolderOf(id)).catch((err: unknown) => {
          this.deps.log.warn('cannot unmount a volume after an interrupted backup', { volume: name, err })
        })
      await this.remove(join(root, id))
    }
    await this.kept.recover()
  }

  /**
   * `others` join the volumes that containers use beside it.
   * Of the other volumes, only directories in the data root are captured: a share may be far larger than this disk.
   * With a `seriesId`, the copies are kept for the next moment with that id, which then costs only what has changed.
   * Throws `notFound`, `NoRoomError`, and `conflict` if a volume is being moved or the pause takes too long.
   */
  async capture(
    name: string,
    callerSignal: AbortSignal,
    others: readonly string[] = [],
    seriesId?: string,
    reading?: CaptureOptions['reading'],
  ): Promise<Moment> {
    const { volumes, engine } = this.deps
    await volumes.inspect(name)
    const names = [...new Set([...engine.findVolumesBeside(name), ...others])].filter(
      (one) => one === name || volumes.isPlainFolder(one),
    )
    const limits = names.map((one) => readOwnPauseMax(volumes, one) ?? 0)
    const pauseMaxMs = Math.max(parsePauseMax(name, volumes.labelsOf(name)), ...limits)
    return this.captureSources({ names, bound: new Map(), pauseMaxMs, reading }, callerSignal, seriesId)
  }

  /** Captures these volumes and paths, and no others. The longest pause that one of the volumes names is allowed. */
  captureExactly(
    volumeNames: readonly string[],
    bound: Capture['bound'],
    signal: AbortSignal,
    options: CaptureOptions = {},
  ): Promise<Moment> {
    const { volumes } = this.deps
    const names = [...volumeNames, ...bound.keys()]
    const limits = names
      .filter((name) => volumes.has(name) && maxPauseLabel in volumes.labelsOf(name))
      .map((name) => parsePauseMax(name, volumes.labelsOf(name)))
    const pauseMaxMs = limits.length > 0 ? Math.max(...limits) : defaultPauseMaxMs
    return this.captureSources({ names, bound, pauseMaxMs, ...options }, signal)
  }

  private async captureSources(
    sources: Pick<Capture, 'names' | 'bound' | 'pauseMaxMs'> & CaptureOptions,
    callerSignal: AbortSignal,
    seriesId?: string,
  ): Promise<Moment> {
    const { clock } = this.deps
    const { names } = sources
    const version = this.newVersion()
    const lease = seriesId === undefined ? this.leaseOnce(version) : await this.kept.lease(seriesId)
    const { series } = lease
    const isBackup = seriesId === undefined && !sources.isMeasured
    const backupRoom = isBackup
      ? new BackupRoom(this.deps, series.folder, sources.reading, !sources.sparesKept)
      : undefined
    using locks = this.watchLocks(names)
    let room: Awaited<ReturnType<typeof watchRoom>> | undefined
    let signal: ReturnType<typeof anySignal> | undefined
    let ended: Promise<void> | undefined
    const end = (isIntact: boolean): Promise<void> => {
      room?.[Symbol.dispose]()
      signal?.[Symbol.dispose]()
      backupRoom?.closeSources()
      return (ended ??= lease.end(isIntact && !room?.signal.aborted).finally(() => backupRoom?.[Symbol.asyncDispose]()))
    }
    try {
      const isFull = await series.begin(names)
      await mkdir(series.folder, { recursive: true, mode: 0o700 })
      room = await watchRoom(series.folder, clock)
      signal = anySignal(callerSignal, room.signal)
      const capture = {
        ...sources,
        version,
        series,
        backupRoom,
        isKept: seriesId !== undefined,
        holder: captureHolderOf(version),
      }
      const taken = await this.take({ ...capture, signal: anySignal(signal, locks.signal) }, isFull)
      return { ...taken, signal, [Symbol.asyncDispose]: () => end(true) }
    } catch (thrown) {
      await end(false)
      for (const source of [callerSignal, room?.signal, locks.signal]) source?.throwIfAborted()
      throw thrown
    }
  }

  /** Call it before comparing these sources with a copy. A capture does it by itself. Returns whether any writer was asked. */
  async saveWriters(names: readonly string[], bound: Capture['bound'], signal: AbortSignal): Promise<boolean> {
    const paths = [...bound.values()].flatMap(({ mountedAs }) => mountedAs)
    return (await this.deps.saveWriters?.([...names, ...paths], signal)) ?? false
  }

  /** Only for plain volumes. */
  beginMove(): MovePasses {
    const { volumes, engine } = this.deps
    const folder = join(volumes.root, momentsFolder, this.newVersion())
    const moving = new Map<string, MovingVolume>()
    const turns = new KeyedSequencer()
    const send: MovePasses['send'] = async (name, isLast, call) => {
      call.signal.throwIfAborted()
      // That may have failed when the last writer ended.
      if (isLast) await engine.saveCompanions?.([name], call.signal)
      const volume = moving.get(name) ?? new MovingVolume(this.deps, join(folder, name))
      moving.set(name, volume)
      // A host that cannot freeze containers can still move their volumes.
      const interruptWriters = (): Promise<boolean> =>
        engine
          .whileWritersFrozen(
            [name],
            call.signal,
            () => Promise.resolve(true),
            readOwnPauseMax(volumes, name) ?? defaultPauseMaxMs,
          )
          .catch(() => false)
      return volume.send(call, { source: volumes.folder(name), ...(!isLast && { interruptWriters }) })
    }
    return {
      send: (...args) => turns.run(folder, () => send(...args)),
      [Symbol.asyncDispose]: () =>
        turns.run(folder, () => {
          for (const volume of moving.values()) volume[Symbol.dispose]()
          return this.remove(folder)
        }),
    }
  }

  /** A name for a state of a copy. */
  newVersion(): string {
    return this.deps.ids.hexId().slice(0, 16)
  }

  private leaseOnce(version: string): SeriesLease {
    const folder = join(this.deps.volumes.root, momentsFolder, version)
    const series = new CaptureSeries(this.deps, folder)
    const end = async (): Promise<void> => {
      await series
        .close()
        .catch((err: unknown) => this.deps.log.warn('cannot unmount a copy of volumes', { folder, err }))
      await this.remove(folder)
    }
    return { series, end }
  }

  /** A move waits for the capture while its task is down, so the capture gives way. */
  private watchLocks(names: readonly string[]): { signal: AbortSignal } & Disposable {
    const { volumes, clock } = this.deps
    const locked = new AbortController()
    const check = (): void => {
      for (const name of names) {
        const lock = volumes.lockOf(name)
        if (lock) locked.abort(conflict(`volume ${name} ${lock.reason}`))
      }
      timer = clock.setTimer(lockCheckEveryMs, check)
    }
    let timer = clock.setTimer(lockCheckEveryMs, check)
    return { signal: locked.signal, [Symbol.dispose]: () => timer.cancel() }
  }

  private async take(capture: Capture, isFull: boolean): Promise<Omit<Moment, 'signal' | typeof Symbol.asyncDispose>> {
    const { volumes, environment, log } = this.deps
    const { version, series, backupRoom, signal } = capture
    const sources = capture.names.map((name) => ({
      name,
      isPlain: volumes.isPlainFolder(name),
      bound: capture.bound.get(name),
      use: <T>(act: (source: string) => Promise<T>) => this.use(capture, name, act),
    }))
    const tooLarge = (await backupRoom?.reserve(sources, signal)) ?? []
    const names = capture.names.filter((name) => !tooLarge.includes(name))
    capture.names = names
    const capturers = new Map<string, Capturer>()
    const capturerOf = (name: string): Capturer => must(capturers.get(name), 'each volume has a capturer')
    const passes = new MomentPasses(this.deps, {
      ...capture,
      capturers,
      strains: this.strains,
      use: (name, act) => this.use(capture, name, act),
    })
    await backupRoom?.readBase(names, (live) => passes.interruptWriters(...live), signal)
    // Reading the base may take hours, and the passes that follow keep the saved files out of the freeze.
    const savedMs = this.deps.clock.nowMs()
    const hasSaved = await this.saveWriters(names, capture.bound, signal)
    // One after another, so that each check of the room counts the copies before it.
    for (const name of names)
      await this.use(capture, name, async (source) => {
        const bound = capture.bound.get(name)
        const once = capture.isKept ? undefined : { bound, isMeasured: true, packing: capture.packings?.get(name) }
        const live = backupRoom?.live.get(name)
        capturers.set(name, live ?? (await series.chooseCapturer(name, source, volumes.isPlainFolder(name), once)))
        const interruptWriters = (): Promise<boolean> => passes.interruptWriters(name)
        const onMissed = (path: string, isOfWatch: boolean): void => {
          log.error('a full comparison has found a change that copies had missed', { volume: name, path })
          // That turns the watches off, which is a problem of the whole host.
          if (isOfWatch) return
          const { mismatch } = capture.isKept ? series : this
          mismatch.note(
            `the file ${JSON.stringify(path)} of ${bound ? bound.folder : `volume ${name}`} differed from its copy, although its times had not changed`,
          )
        }
        await capturerOf(name).prepare(source, { version, isFull, interruptWriters, onMissed, signal })
      })
    const timeMs = await passes.takeMoment()
    for (const name of names) await capturerOf(name).finish?.(signal)
    const methods = names.map((name) => capturerOf(name).method)
    return {
      timeMs,
      dataMs: hasSaved ? Math.min(savedMs, timeMs) : timeMs,
      version,
      folder: series.folder,
      tooLarge,
      mismatch: series.mismatch.text,
      volumes: names.map((name) => ({ name, folder: capturerOf(name).folder })),
      method: (['copy', 'reflink'] as const).find((method) => methods.includes(method)) ?? 'snapshot',
      pauseMs: passes.pauseMs,
      isFullyCompared: isFull,
      async survey(name, callerSignal) {
        const { folder, survey: known } = capturerOf(name)
        const selection = { excluded: backupRoom?.live.get(name)?.excluded }
        const survey = known ?? (await surveyTree(folder, environment, callerSignal, selection))
        capturerOf(name).checkInodes?.(survey.size.inodes)
        return survey
      },
      async send(name, call) {
        series.wasSent = false
        await sendCopy(capturerOf(name), call, environment)
        series.wasSent = true
      },
    }
  }

  /** Meanwhile the volume is mounted, and cannot be removed or replaced. */
  private use<T>({ holder, bound }: Capture, name: string, act: (source: string) => Promise<T>): Promise<T> {
    const source = bound.get(name)
    if (source) return checkNoLinks(source).then(() => act(source.folder))
    return this.deps.volumes.use(name, holder, ({ root, path }) => act(path === '' ? root : resolveInRoot(root, path)))
  }

  private remove(folder: string): Promise<void> {
    return removeCopies(folder, this.deps.environment).catch((err: unknown) =>
      this.deps.log.warn('cannot remove a copy of volumes', { folder, err }),
    )
  }
}

/** Undefined unless a volume has the label. A wrong value is accepted with a warning, and must hinder no other work. */
export function readOwnPauseMax(volumes: VolumeStore, name: string): number | undefined {
  try {
    const labels = volumes.labelsOf(name)
    return maxPauseLabel in labels ? parsePauseMax(name, labels) : undefined
  } catch {
    return undefined
  }
}

export function parsePauseMax(name: string, labels: Record<string, string>): number {
  const text = labels[maxPauseLabel]
  return text === undefined ? defaultPauseMaxMs : parseMaxPauseMs(text, ` of volume ${name}`)
}
