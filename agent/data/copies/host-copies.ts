import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { TimeLimit, type Clock } from '#base/clock.js'
import { invalid, notFound, unavailable } from '#base/errors.js'
import type { Bucket } from '#base/key-value.js'
import { own } from '#base/own.js'
import { findLastChange } from '#engine/volume/last-change.js'
import { checkVolumeName } from '#engine/volume/volume-record.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import { mergeVolumeLabels } from '#model/data/restored-labels.js'
import {
  asideName,
  changedLaterLabel,
  describeRestored,
  keptAsideLabel,
  keptUntilLabel,
  momentLabel,
  supersededLabel,
} from '#model/data/kept-volume.js'
import {
  backedUpWithLabel,
  backupSeriesLabel,
  type RepositoryAccess,
  type RestoreResult,
  type VolumeBackups,
} from '#model/data/volume-backup.js'
import type {
  BackupsQuestion,
  CopyRestoreOrder,
  EmptyRestoreOrder,
  HeldCopies,
  HeldCopy,
  ListedBackup,
} from '#model/data/volume-copy.js'
import { withLossesOf } from '#model/data/volume-loss.js'
import type { HeldStamp } from '#model/data/volume-stamp.js'
import { isRemovedId } from '#model/data/removed-volume.js'
import { OwnRepositoryLabel } from '#model/upgrade/own-repositories.js'
import type { MoveRecord } from '../moves/move-records.js'
import { standbyFolder } from '../standby/standby-copies.js'
import type { CopyRecord } from '../standby/standby-deps.js'
import { chooseRemovedCopies, consumeRemovedCopies, listReturned } from './removed-copies.js'

export interface HostCopiesDeps {
  volumes: VolumeStore
  standbys: Pick<Bucket<CopyRecord>, 'list'>
  moves: Pick<Bucket<MoveRecord>, 'list'>
  backups: Pick<VolumeBackups, 'list'> & {
    restoreKept(
      kept: { name: string; from?: string; keptId?: string; labels: Record<string, string> }[],
      id?: string,
    ): Promise<RestoreResult['Volumes']>
  }
  /** The repository that the labels of this host's volume name. */
  findAccess(volume: string): Promise<RepositoryAccess | undefined>
  environment: NodeJS.ProcessEnv
  clock: Clock
}

/** Both are shorter than the time that managers wait for the answer. */
const measureMaxMs = 8_000
const readRepositoryMaxMs = 30_000

/** Lists what this host has of a volume, and what it finds in repositories. Takes kept copies into use again. */
export class HostCopies {
  /** The last restore of each volume, for a manager that has not got the answer. */
  private readonly restores = new Map<string, { id: string; result: Promise<RestoreResult['Volumes']> }>()

  constructor(private readonly deps: HostCopiesDeps) {}

  async list(volume: string): Promise<HeldCopies> {
    const { volumes, clock } = this.deps
    using limit = new TimeLimit(clock, measureMaxMs, () => unavailable('measuring takes too long'))
    const labels = volumes.has(volume) ? volumes.labelsOf(volume) : {}
    const isHere = volumes.has(volume) && !(await volumes.contents.hasVanished(volume))
    const copies = this.listStandbyCopies(volume)
    if (isHere) {
      const identity = identityOf(volumes.createdMsOf(volume), labels)
      copies.push({ kind: 'volume', ...identity, ...(await this.measure(volume, clock.nowMs(), limit.signal)) })
    }
    for (const name of volumes.listLabels().keys()) {
      if (!(await this.isKeptCopy(name, volume))) continue
      // A database that somebody starts on it to look for rows does not make it a newer copy.
      const marks = readMarks((await volumes.inspect(name)).Labels ?? {})
      copies.push({ ...marks, kind: 'kept', ...(await this.measure(name, volumes.createdMsOf(name), limit.signal)) })
    }
    const movedTo = isHere ? undefined : this.findDestination(volume)
    const removed = await volumes.removed.list({ name: volume })
    const repository = OwnRepositoryLabel.credentialsFile in labels ? labels[OwnRepositoryLabel.repository] : undefined
    return {
      copies,
      labels,
      ...(removed.length > 0 && { removed }),
      ...(movedTo !== undefined && { movedTo }),
      ...(repository !== undefined && { repository }),
    }
  }

  listStamps(): HeldStamp[] {
    const { volumes, standbys } = this.deps
    const copied = standbys.list().flatMap(({ key: standbyId, value: { good } }) =>
      (good?.volumes ?? []).map(({ name: volume, createdMs, stamp }) => ({
        volume,
        createdMs,
        stamp,
        standbyId,
      })),
    )
    return [...copied, ...[...volumes.listLabels().keys()].flatMap((name) => volumes.stamps.findArrival(name) ?? [])]
  }

  async listBackups({ volume, access: given }: BackupsQuestion): Promise<ListedBackup[]> {
    const access = given ?? (await this.deps.findAccess(volume))
    if (!access) throw notFound(`the labels of volume ${volume} name no repository`)
    using limit = new TimeLimit(this.deps.clock, readRepositoryMaxMs, () =>
      unavailable(`it has not answered within ${readRepositoryMaxMs / 1000} s`),
    )
    return await this.deps.backups.list({ volume, ...access, signal: limit.signal })
  }

  async restore(order: CopyRestoreOrder): Promise<RestoreResult['Volumes']> {
    const { volume, id, beside, labels, besideLabels = {}, isDryRun } = order
    const { volumes } = this.deps
    const last = this.restores.get(volume)
    if (last?.id === id && !isDryRun) return last.result
    if (isRemovedId(id)) return this.restoreRemoved(order)
    const names = [...new Set([volume, ...beside])]
    // Unused volumes have their names already.
    if (id === volume) return names.filter((name) => volumes.has(name)).map((name) => ({ Name: name }))
    if (!(await this.isKeptCopy(id, volume))) throw notFound(`volume ${id} is no longer there`)
    const kept = []
    for (const name of names) {
      const from = name === volume ? id : asideName(name, id.slice(asideName(volume, '').length))
      const present = volumes.has(name) ? volumes.labelsOf(name) : (own(besideLabels, name) ?? {})
      const inherited = withLossesOf(mergeVolumeLabels(present, name === volume ? labels : {}), {})
      if (await this.isKeptCopy(from, name)) kept.push({ name, from, labels: inherited })
    }
    if (isDryRun) return kept.map(({ name }) => ({ Name: name }))
    return this.remember(volume, id, this.deps.backups.restoreKept(kept))
  }

  /** The empty volumes begin a new series, so that their backups make none of the old data expire. */
  async restoreEmpty({ id, volumes: wanted }: EmptyRestoreOrder): Promise<RestoreResult['Volumes']> {
    const { volumes } = this.deps
    const volume = wanted[0]?.name ?? ''
    const last = this.restores.get(volume)
    if (last?.id === id) return last.result
    if (!/^[0-9a-f]{12,64}$/.test(id)) throw invalid('the id of a restore must be 12 to 64 hexadecimal digits')
    // The daemon has restarted before it could answer, and has finished the restore at its start.
    if (wanted.some(({ name }) => volumes.has(asideName(name, id))))
      return wanted.map(({ name }) => describeRestored(volumes, name, id))
    const empty = wanted.map(({ name, labels }) => {
      checkVolumeName(name)
      const present = volumes.has(name) ? volumes.labelsOf(name) : {}
      const { [backupSeriesLabel]: _series, [backedUpWithLabel]: _with, ...others } = mergeVolumeLabels(labels, present)
      return { name, labels: withLossesOf(others, {}) }
    })
    return this.remember(volume, id, this.deps.backups.restoreKept(empty, id))
  }

  private async restoreRemoved(order: CopyRestoreOrder): Promise<RestoreResult['Volumes']> {
    const { volumes, backups } = this.deps
    const returned = listReturned(volumes, order)
    if (returned.length > 0) return returned.map((name) => ({ Name: name }))
    const copies = chooseRemovedCopies(volumes, order)
    if (order.isDryRun) return copies.map(({ name }) => ({ Name: name }))
    const result = consumeRemovedCopies(volumes, copies, () => backups.restoreKept(copies))
    return this.remember(order.volume, order.id, result)
  }

  private remember(
    volume: string,
    id: string,
    result: Promise<RestoreResult['Volumes']>,
  ): Promise<RestoreResult['Volumes']> {
    this.restores.set(volume, { id, result })
    result.catch(() => this.restores.delete(volume))
    return result
  }

  private async isKeptCopy(name: string, volume: string): Promise<boolean> {
    const { volumes } = this.deps
    if (!volumes.isPlainFolder(name)) return false
    return (await volumes.inspect(name)).Labels?.[keptAsideLabel] === volume && existsSync(volumes.folder(name))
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
      const { momentMs: timeMs, roundId } = good
      return [{ kind: 'standby', id, path, timeMs, roundId, bytes, ...identityOf(createdMs, labels) }]
    })
  }

  private findDestination(volume: string): string | undefined {
    const records = this.deps.moves.list().map(({ value }) => value)
    const departures = records.filter(({ departure, volumes }) => departure && volumes.includes(volume))
    return departures.sort((a, b) => b.changedMs - a.changedMs)[0]?.departure?.targetName
  }
}

function readMarks(labels: Record<string, string>): Partial<HeldCopy> {
  const supersededMs = Date.parse(labels[supersededLabel] ?? '')
  const [momentId, untilMs] = [labels[momentLabel], Date.parse(labels[keptUntilLabel] ?? '')]
  return {
    ...(momentId !== undefined && { momentId }),
    ...(labels[changedLaterLabel] === 'true' && { hasDroppedWrites: true }),
    ...(untilMs > 0 && { untilMs }),
    ...(supersededMs > 0 && { supersededMs }),
  }
}

function identityOf(createdMs: number, labels: Record<string, string>): Pick<HeldCopy, 'createdMs' | 'series'> {
  const series = labels[backupSeriesLabel]
  return { createdMs, ...(series !== undefined && { series }) }
}
