import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { TimeLimit, type Clock } from '#base/clock.js'
import { notFound, unavailable } from '#base/errors.js'
import type { Bucket } from '#base/key-value.js'
import { findLastChange } from '#engine/volume/last-change.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import { asksForBackups, BackupLabel } from '#model/data/backup-labels.js'
import { keptAsideLabel } from '#model/data/kept-volume.js'
import { backupSeriesLabel, type RepositoryAccess, type VolumeBackups } from '#model/data/volume-backup.js'
import type { BackupsQuestion, HeldCopies, HeldCopy, ListedBackup } from '#model/data/volume-copy.js'
import type { MoveRecord } from '../moves/move-records.js'
import { standbyFolder } from '../standby/standby-copies.js'
import type { CopyRecord } from '../standby/standby-deps.js'

export interface HostCopiesDeps {
  volumes: VolumeStore
  standbys: Pick<Bucket<CopyRecord>, 'list'>
  moves: Pick<Bucket<MoveRecord>, 'list'>
  backups: Pick<VolumeBackups, 'list'>
  /** The repository that the labels of this host's volume name. */
  findAccess(volume: string): Promise<RepositoryAccess | undefined>
  environment: NodeJS.ProcessEnv
  clock: Clock
}

/** Both are shorter than the time that managers wait for the answer. */
const measureMaxMs = 8_000
const readRepositoryMaxMs = 30_000

/** Lists what this host has of a volume, and what it finds in repositories. */
export class HostCopies {
  constructor(private readonly deps: HostCopiesDeps) {}

  async list(volume: string): Promise<HeldCopies> {
    const { volumes, clock } = this.deps
    using limit = new TimeLimit(clock, measureMaxMs, () => unavailable('measuring takes too long'))
    const labels = volumes.has(volume) ? volumes.labelsOf(volume) : {}
    const isHere = volumes.has(volume) && (!volumes.isPlainFolder(volume) || existsSync(volumes.folder(volume)))
    const copies = this.listStandbyCopies(volume)
    if (isHere) {
      const identity = identityOf(volumes.createdMsOf(volume), labels)
      copies.push({ kind: 'volume', ...identity, ...(await this.measure(volume, clock.nowMs(), limit.signal)) })
    }
    for (const name of volumes.listLabels().keys()) {
      const { Labels: marks } = volumes.isPlainFolder(name) ? await volumes.inspect(name) : {}
      if (marks?.[keptAsideLabel] !== volume) continue
      // A database that somebody starts on it to look for rows does not make it a newer copy.
      copies.push({ kind: 'kept', ...(await this.measure(name, volumes.createdMsOf(name), limit.signal)) })
    }
    const movedTo = isHere ? undefined : this.findDestination(volume)
    const repository = asksForBackups(labels) ? labels[BackupLabel.repository] : undefined
    return { copies, ...(movedTo !== undefined && { movedTo }), ...(repository !== undefined && { repository }) }
  }

  async listBackups({ volume, access: given }: BackupsQuestion): Promise<ListedBackup[]> {
    const access = given ?? (await this.deps.findAccess(volume))
    if (!access) throw notFound(`the labels of volume ${volume} name no repository`)
    using limit = new TimeLimit(this.deps.clock, readRepositoryMaxMs, () =>
      unavailable(`it has not answered within ${readRepositoryMaxMs / 1000} s`),
    )
    return await this.deps.backups.list({ volume, ...access, signal: limit.signal })
  }

  /** A volume that is too large to measure counts as changed at `latestMs`, so that nothing takes it for an old one. */
  private async measure(name: string, latestMs: number, signal: AbortSignal): Promise<Omit<HeldCopy, 'kind'>> {
    const { volumes, environment } = this.deps
    if (!volumes.isPlainFolder(name)) return { id: name }
    const path = volumes.folder(name)
    const { timeMs, ...size } = await findLastChange(path, environment, signal).catch(() => ({ timeMs: latestMs }))
    return { id: name, path, ...size, ...(timeMs !== undefined && { timeMs: Math.min(timeMs, latestMs) }) }
  }

  private listStandbyCopies(volume: string): HeldCopy[] {
    return this.deps.standbys.list().flatMap(({ key: id, value: { good } }): HeldCopy[] => {
      const details = good?.volumes.find(({ name }) => name === volume)
      if (!good || !details) return []
      const path = join(this.deps.volumes.root, standbyFolder, id, good.name, volume, '_data')
      const { bytes, createdMs, labels } = details
      if (!existsSync(path)) return []
      return [{ kind: 'standby', id, path, timeMs: good.momentMs, bytes, ...identityOf(createdMs, labels) }]
    })
  }

  private findDestination(volume: string): string | undefined {
    const records = this.deps.moves.list().map(({ value }) => value)
    const departures = records.filter(({ departure, volumes }) => departure && volumes.includes(volume))
    return departures.sort((a, b) => b.changedMs - a.changedMs)[0]?.departure?.targetName
  }
}

function identityOf(createdMs: number, labels: Record<string, string>): Pick<HeldCopy, 'createdMs' | 'series'> {
  const series = labels[backupSeriesLabel]
  return { createdMs, ...(series !== undefined && { series }) }
}
