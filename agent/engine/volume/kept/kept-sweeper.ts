import { statfs } from 'node:fs/promises'
import { alignedDelayMs, type Clock, type Timer } from '#base/clock.js'
import { ExpiryClock } from '#base/clock-watch.js'
import { KeyedSequencer } from '#base/keyed-sequencer.js'
import type { Logger } from '#base/log.js'
import { offerRoom } from '../../snapshot/spare-room.js'
import { isNearlyFull, lowShare } from '../room.js'
import type { KeptRecord } from './kept-record.js'
import type { KeptRoom } from './kept-room.js'

interface KeptSweeperDeps {
  room: KeptRoom
  /** Removes the copies in the data root that can be made again. They go before any set. */
  dropCopies(): Promise<void>
  clock: Clock
  log: Logger
}

/** The next check comes before a writer of this speed can have filled the disk. */
const fastestBytesPerMs = 2e6
const periodMinMs = 100
const periodMaxMs = 60_000
const nearlyLowShare = lowShare * 1.05

/** Deletes the sets that have expired, and others when their disk fills. Without a set, it has no timer. */
export class KeptSweeper implements AsyncDisposable {
  private readonly expiries: ExpiryClock
  private readonly turns = new KeyedSequencer()
  private readonly stopping = new AbortController()
  private offer: Disposable | undefined
  private timer: Timer | undefined

  constructor(private readonly deps: KeptSweeperDeps) {
    this.expiries = new ExpiryClock(deps.clock)
  }

  /** Call it once the interrupted restores hold their sets again. */
  start(): void {
    const { room } = this.deps
    const noteSets = (): void => {
      void this.sweep()
      for (const { id } of room.store.list())
        void this.runInTurn('measure', () => room.store.measure(id, this.stopping.signal))
    }
    this.offer = offerRoom(room)
    room.store.onAdded(noteSets)
    void this.runInTurn('sweep', () => room.store.removeRemains())
    noteSets()
  }

  /** Never rejects. */
  sweep(): Promise<void> {
    const { room, clock } = this.deps
    return this.runInTurn('sweep', async () => {
      this.timer?.cancel()
      for (const { id, expiresAtMs } of room.store.listAll())
        if (this.expiries.hasPassed(expiresAtMs)) await room.tryToDelete(id)
      let periodMs = periodMaxMs
      // The directory is missing while its disk is not mounted.
      for (const folder of room.listFolders())
        periodMs = Math.min(periodMs, (await this.relieveDisk(folder).catch(() => Infinity)) / fastestBytesPerMs)
      if (room.store.listAll().length === 0) return
      periodMs = periodMs > 1000 ? alignedDelayMs(clock, periodMs - (periodMs % 1000)) : Math.max(periodMinMs, periodMs)
      this.timer = clock.setTimer(periodMs, () => void this.sweep())
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stopping.abort()
    this.offer?.[Symbol.dispose]()
    for (const job of ['sweep', 'measure']) await this.turns.run(job, () => Promise.resolve())
    this.timer?.cancel()
  }

  /** Returns the bytes that were free before. */
  private async relieveDisk(folder: string): Promise<number> {
    const { room } = this.deps
    const { bavail, bsize } = await statfs(folder)
    const hasRoom = async (): Promise<boolean> => !(await isNearlyFull(folder))
    if (!(await hasRoom()) && (await room.listDeletable(folder)).length > 0) {
      if (await isNearlyFull(room.store.root)) await this.deps.dropCopies()
      await room.free(folder, hasRoom)
    }
    const isAboveWarning = async (): Promise<boolean> => {
      const now = await statfs(folder)
      const missingBytes = (now.blocks * nearlyLowShare - now.bavail) * bsize
      return missingBytes <= 0 || missingBytes <= (await room.measure(folder)).atLeast.bytes
    }
    if (room.store.listAll().some(mayCauseWarning) && !(await isAboveWarning()))
      await room.free(folder, isAboveWarning, mayCauseWarning)
    return bavail * bsize
  }

  private runInTurn(job: 'sweep' | 'measure', work: () => Promise<void>): Promise<void> {
    const { signal } = this.stopping
    return this.turns
      .run(job, async () => (signal.aborted ? undefined : work()))
      .catch((err: unknown) => (signal.aborted ? undefined : this.deps.log.warn(`cannot ${job} kept data`, { err })))
  }
}

/**
 * A snapshot that shares blocks grows by an unknown amount, so it cannot count as free. It goes before its disk is reported
 * as filling, unless the disk was about that full without it.
 */
function mayCauseWarning({ sources, taken }: KeptRecord): boolean {
  return (taken?.freeShare ?? 0) > lowShare * 1.1 && sources.some(({ isShared }) => isShared)
}
