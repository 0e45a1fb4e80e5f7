import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { getOrCreate } from '#base/get-or-create.js'
import { KeyedSequencer } from '#base/keyed-sequencer.js'
import { isNearlyFull, type Claim } from '../room.js'
import type { VolumeStore } from '../volume-store.js'
import { CaptureSeries } from './capture-series.js'
import type { CaptureDeps } from './capturer.js'
import { removeCopies } from './subvolumes.js'

/** Beside the volumes, because reflinks and snapshots stay within a file system. No volume's name begins with a dot. */
const keptFolder = '.captures'
/** Longer than any interval of rounds, so the standby copy has ended without this node hearing of it. */
const idleMaxMs = 8 * 24 * 3600_000
const idleOnFullDiskMaxMs = 10 * 60_000

/** Whether standby copies are made of volumes in this directory. It needs no daemon. */
export async function hasKeptSeries(volumesRoot: string): Promise<boolean> {
  return (await readdir(join(volumesRoot, keptFolder)).catch(() => [])).length > 0
}

/** A series that one capture has to itself. */
export interface SeriesLease {
  series: CaptureSeries
  /** `isIntact` is false after a capture that failed. Never rejects. */
  end(isIntact: boolean): Promise<void>
}

/** The series that outlast their moments, by the id of their standby copy. */
export class KeptSeries {
  private readonly series = new Map<string, CaptureSeries>()
  private readonly leased = new Set<string>()
  private readonly turns = new KeyedSequencer()
  private readonly root: string

  constructor(private readonly deps: CaptureDeps & { volumes: VolumeStore }) {
    this.root = join(deps.volumes.root, keptFolder)
  }

  /** Takes over the snapshots of the last daemon. */
  async recover(): Promise<void> {
    for (const id of await readdir(this.root).catch(() => []))
      await this.tidy(async () => {
        const series = new CaptureSeries(this.deps, join(this.root, id), await readdir(join(this.root, id)))
        this.series.set(id, series)
        await series.dropLocalCopies()
      })
  }

  /** Waits for the end of the last lease. */
  async lease(id: string): Promise<SeriesLease> {
    const endTurn = await new Promise<() => void>((grant) => {
      void this.turns.run(id, () => new Promise<void>((resolve) => grant(resolve)))
    })
    const series = this.seriesOf(id)
    this.leased.add(id)
    const end = async (isIntact: boolean): Promise<void> => {
      if (!isIntact) await this.tidy(() => series.dropLocalCopies())
      await this.tidy(() => series.release())
      this.leased.delete(id)
      endTurn()
    }
    return { series, end }
  }

  setClaim(id: string, claim: Claim): void {
    this.seriesOf(id).claim = claim
  }

  forget(id: string): Promise<void> {
    return this.turns.run(id, async () => {
      const series = this.series.get(id)
      this.series.delete(id)
      await series?.close()
      await this.tidy(() => removeCopies(join(this.root, id), this.deps.environment))
    })
  }

  async forgetAll(): Promise<void> {
    for (const id of this.series.keys()) await this.forget(id)
  }

  /** Removes the series that have ended, and gives the room of copies to containers that need it. */
  async sweep(): Promise<void> {
    const { volumes, clock } = this.deps
    for (const [id, series] of this.series) {
      const needsRoom = await isNearlyFull(volumes.root)
      if (this.leased.has(id)) continue
      const idleMs = clock.monotonicMs() - series.usedAtMs
      const hasEnded = idleMs > idleMaxMs || !series.names.some((name) => volumes.has(name))
      // An old snapshot holds on to all that was overwritten since.
      if (hasEnded || (needsRoom && (!series.wasSent || idleMs > idleOnFullDiskMaxMs))) await this.forget(id)
      else if (needsRoom) await this.turns.run(id, () => series.dropLocalCopies())
    }
  }

  private seriesOf(id: string): CaptureSeries {
    return getOrCreate(this.series, id, () => new CaptureSeries(this.deps, join(this.root, id)))
  }

  private tidy(act: () => Promise<void>): Promise<void> {
    return act().catch((err: unknown) => this.deps.log.warn('cannot remove a copy of volumes', { err }))
  }
}
