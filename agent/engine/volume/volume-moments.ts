import { mkdir, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { unlessAborted } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { conflict } from '#base/errors.js'
import { goDuration } from '#base/human-duration.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import { maxPauseLabel, parseMaxPauseMs } from '#model/data/backup-labels.js'
import { removeTree } from '#sys/remove-tree.js'
import { checkRoom, watchRoom } from './room.js'
import { checkRsync } from './rsync.js'
import { canClone, CloneError, TreeClone } from './tree-clone.js'
import { copyTreeLocally } from './tree-copy.js'
import { measureTree, type TreeSize } from './tree-size.js'
import type { VolumeStore } from './volume-store.js'
import { syncFileSystem } from '../kernel/files.js'
import { resolveInRoot } from '../snapshot/resolve-in-root.js'

const defaultPauseMaxMs = 30_000
const lockCheckEveryMs = 100

/** Beside the volumes, because reflinks stay within a file system. No volume's name begins with a dot. */
const momentsFolder = '.moments'
/** What a reflinked file takes at most, apart from a long list of extents. */
const clonedFileBytes = 4096

/** Copies of volumes as they were at one time. Disposing removes them. */
export interface Moment extends AsyncDisposable {
  timeMs: number
  /** The volume that was asked for comes first. */
  volumes: { name: string; folder: string }[]
  method: 'reflink' | 'copy'
  /** 0 if no container was paused. */
  pauseMs: number
  /** Aborted with the caller's signal, and when the disk is nearly full: stop reading and dispose of the moment. */
  signal: AbortSignal
}

/** The engine's operations that a capture needs. */
interface VolumeWriters {
  findVolumesBeside(name: string): string[]
  whileWritersFrozen<T>(
    names: readonly string[],
    signal: AbortSignal,
    work: (frozenCount: number) => Promise<T>,
  ): Promise<T>
}

interface VolumeMomentsDeps {
  volumes: VolumeStore
  engine: VolumeWriters
  environment: NodeJS.ProcessEnv
  clock: Clock
  ids: IdSource
  log: Logger
}

/** A capture in progress. */
interface Capture {
  names: string[]
  /** Holds the copies, each under its volume's name. */
  folder: string
  /** Stands in the place of a container's id while the capture has a volume mounted. */
  holder: string
  pauseMaxMs: number
  signal: AbortSignal
}

type CopyVolume = (source: string, target: string, signal: AbortSignal) => Promise<void>
type Taken = Pick<Moment, 'timeMs' | 'pauseMs' | 'method'>

/** Captures one moment of a volume and of the volumes that its containers write to beside it. */
export class VolumeMoments {
  constructor(private readonly deps: VolumeMomentsDeps) {}

  /** Removes the copies that a crash left. Call it before the first capture. */
  async recover(): Promise<void> {
    const root = join(this.deps.volumes.root, momentsFolder)
    for (const id of await readdir(root).catch(() => [])) {
      for (const name of await readdir(join(root, id)))
        await this.deps.volumes.release(name, holderOf(id)).catch((err: unknown) => {
          this.deps.log.warn('cannot unmount a volume after an interrupted backup', { volume: name, err })
        })
      await this.remove(join(root, id))
    }
  }

  /**
   * `others` join the volumes that containers use beside it.
   * Of the other volumes, only directories in the data root are captured: a share may be far larger than this disk.
   * Throws `notFound`, `NoRoomError`, and `conflict` if a volume is being moved or the pause takes too long.
   */
  async capture(name: string, callerSignal: AbortSignal, others: readonly string[] = []): Promise<Moment> {
    const { volumes, engine, ids, clock } = this.deps
    await volumes.inspect(name)
    const pauseMaxMs = parsePauseMax(name, volumes.labelsOf(name))
    const names = [...new Set([...engine.findVolumesBeside(name), ...others])].filter(
      (one) => one === name || volumes.isPlainFolder(one),
    )
    const id = ids.hexId().slice(0, 16)
    const folder = join(volumes.root, momentsFolder, id)
    for (const one of names) await mkdir(join(folder, one), { recursive: true, mode: 0o700 })
    const room = await watchRoom(folder, clock)
    const signal = AbortSignal.any([callerSignal, room.signal])
    const dispose = (): Promise<void> => {
      room[Symbol.dispose]()
      return this.remove(folder)
    }
    using locks = this.watchLocks(names)
    const capture = { names, folder, holder: holderOf(id), pauseMaxMs, signal: AbortSignal.any([signal, locks.signal]) }
    try {
      const taken = (await this.captureByReflinks(capture)) ?? (await this.captureByCopy(capture))
      const copies = names.map((one) => ({ name: one, folder: copyOf(capture, one) }))
      return { ...taken, volumes: copies, signal, [Symbol.asyncDispose]: dispose }
    } catch (thrown) {
      await dispose()
      capture.signal.throwIfAborted()
      throw thrown
    }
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

  /** Undefined if the file system cannot do that. */
  private async captureByReflinks(capture: Capture): Promise<Taken | undefined> {
    const { volumes, clock, log } = this.deps
    const { names, folder } = capture
    for (const name of names)
      if (!volumes.isPlainFolder(name) || !(await canClone(volumes.folder(name), folder))) return undefined
    const { inodes } = await this.measure(capture)
    await checkRoom(folder, { bytes: inodes * clonedFileBytes, inodes })
    const cloneTo = (target: string): TreeClone => new TreeClone(target, clock)
    try {
      // A reflink waits for the file's dirty pages. One call writes them far faster than one for each file.
      await syncFileSystem(folder)
      await this.copyAll(capture, (source, target, signal) => cloneTo(target).prepare(source, signal), capture.signal)
      await syncFileSystem(folder)
      const taken = await this.copyUnderPause(capture, (source, target, signal) =>
        cloneTo(target).record(source, signal),
      )
      for (const name of names) await cloneTo(copyOf(capture, name)).finish(capture.signal)
      return { ...taken, method: 'reflink' }
    } catch (thrown) {
      if (!(thrown instanceof CloneError)) throw thrown
      log.info('cannot reflink a volume: copying it instead', { volume: names[0], reason: thrown.message })
      for (const name of names)
        for (const entry of await readdir(join(folder, name))) await removeTree(join(folder, name, entry))
      return undefined
    }
  }

  private async captureByCopy(capture: Capture): Promise<Taken> {
    const { environment } = this.deps
    await checkRsync(environment)
    await checkRoom(capture.folder, await this.measure(capture))
    const pass =
      (isExact: boolean): CopyVolume =>
      (source, folder, signal) =>
        copyTreeLocally(source, { folder, isExact, environment, signal })
    await this.copyAll(capture, pass(false), capture.signal)
    return { ...(await this.copyUnderPause(capture, pass(true))), method: 'copy' }
  }

  private async copyUnderPause(capture: Capture, copy: CopyVolume): Promise<Omit<Taken, 'method'>> {
    const { engine, clock } = this.deps
    const { names, pauseMaxMs } = capture
    let copied: Promise<void> | undefined
    const paused = engine.whileWritersFrozen(names, capture.signal, async (frozenCount) => {
      const [timeMs, startMs] = [clock.nowMs(), clock.monotonicMs()]
      const late = new AbortController()
      const giveUp = (): void =>
        late.abort(
          conflict(
            `the copy of volume ${names[0]} was given up after a pause of ${goDuration(pauseMaxMs * 1e6)}: allow more with the volume's label ${maxPauseLabel}, stop its containers, or keep the data root on xfs or btrfs`,
          ),
        )
      const timer = frozenCount > 0 ? clock.setTimer(pauseMaxMs, giveUp) : undefined
      const signal = AbortSignal.any([capture.signal, late.signal])
      try {
        // The containers go on even if the copy hangs in the kernel.
        copied = this.copyAll(capture, copy, signal)
        await unlessAborted(copied, signal)
      } finally {
        timer?.cancel()
      }
      return { timeMs, pauseMs: frozenCount > 0 ? clock.monotonicMs() - startMs : 0 }
    })
    return paused.finally(() => copied?.catch(() => undefined))
  }

  private async copyAll(capture: Capture, copy: CopyVolume, signal: AbortSignal): Promise<void> {
    const results = await Promise.allSettled(
      capture.names.map((name) => this.use(capture, name, (source) => copy(source, copyOf(capture, name), signal))),
    )
    signal.throwIfAborted()
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }

  private async measure(capture: Capture): Promise<TreeSize> {
    const total = { bytes: 0, inodes: 0 }
    for (const name of capture.names) {
      const size = await this.use(capture, name, (source) => measureTree(source, this.deps.environment, capture.signal))
      total.bytes += size.bytes
      total.inodes += size.inodes
    }
    return total
  }

  /** Meanwhile the volume is mounted, and cannot be removed or replaced. */
  private use<T>({ holder }: Capture, name: string, act: (source: string) => Promise<T>): Promise<T> {
    return this.deps.volumes.use(name, holder, ({ root, path }) => act(path === '' ? root : resolveInRoot(root, path)))
  }

  private remove(folder: string): Promise<void> {
    return removeTree(folder).catch((err: unknown) =>
      this.deps.log.warn('cannot remove a copy of volumes', { folder, err }),
    )
  }
}

const holderOf = (id: string): string => `backup-${id}`
/** Whether a holder of a volume is a capture, which gives way to a lock. */
export const isCapture = (holder: string): boolean => holder.startsWith(holderOf(''))
const copyOf = ({ folder }: Capture, name: string): string => join(folder, name, '_data')

function parsePauseMax(name: string, labels: Record<string, string>): number {
  const text = labels[maxPauseLabel]
  return text === undefined ? defaultPauseMaxMs : parseMaxPauseMs(text, ` of volume ${name}`)
}
