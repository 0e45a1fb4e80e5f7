import { followSeries, seriesIn } from '#model/data/backup-lineage.js'
import type { BackupRecord } from '#model/data/backup-record.js'
import type { HeldCopies, HeldCopy, ListedBackup } from '#model/data/volume-copy.js'
import { volumeLocationId, type VolumeLocation } from '#model/data/volume-location.js'
import type { ReadTx } from '../../store/store.js'

/** Tells which live volume a copy belongs to. Services on several nodes may each have a volume of one name. */
export class Lineage {
  readonly locations: readonly VolumeLocation[]
  readonly backupRecords: readonly BackupRecord[]
  /** The nodes on which the swarm expects the volume. If no service has used it, also all nodes that have one. */
  readonly homeIds: string[]

  /** `answers` are by the id of the node. */
  constructor(
    readonly tx: ReadTx,
    readonly volume: string,
    readonly answers: ReadonlyMap<string, HeldCopies>,
  ) {
    this.locations = tx.byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity)
    this.backupRecords = tx.byIdPrefix('volumeBackup', volumeLocationId(volume), Infinity)
    const recorded = this.locations.map(({ nodeId }) => nodeId)
    const holders = [...answers.keys()].filter((id) => this.volumeOn(id))
    const primaries = tx.standbysOfVolume(volume).map(({ primaryId }) => primaryId)
    this.homeIds = [...new Set([...(recorded.length > 0 ? recorded : holders), ...primaries])]
  }

  /** Empty if it is unknown. */
  homeOfHeld(nodeId: string, { kind, id, series, createdMs }: HeldCopy): string {
    if (kind !== 'standby' && this.homeIds.includes(nodeId)) return nodeId
    // Only skep makes these two kinds, while anybody can create a volume of the same name.
    if (kind !== 'volume' && this.homeIds.length === 1) return this.homeIds[0] ?? ''
    const standby = kind === 'standby' ? this.tx.get('volumeStandby', id) : undefined
    const isOf = (homeId: string): boolean =>
      (series !== undefined && this.seriesOf(homeId).includes(series)) ||
      (createdMs !== undefined && this.createdMsOf(homeId) === createdMs) ||
      this.findDestination(homeId)?.id === nodeId
    return standby?.primaryId ?? this.homeIds.find(isOf) ?? ''
  }

  /** The home of each backup of a repository, which has the oldest first. Empty where it is unknown. */
  homesOfBackups(backups: readonly ListedBackup[]): string[] {
    const own = backups.filter(({ Foreign }) => !Foreign)
    const homes = this.homeIds.map((id) => {
      const known = this.seriesOf(id)
      return { id, known, later: known.flatMap((series) => [...followSeries(own, this.volume, series)]) }
    })
    return backups.map((backup) => {
      const series = seriesIn(backup, this.volume) ?? ''
      const home =
        homes.find(({ id, known }) => (known.length > 0 ? known.includes(series) : id === backup.NodeID)) ??
        homes.find(({ later }) => later.includes(series))
      return backup.Foreign ? '' : (home?.id ?? '')
    })
  }

  homeOfRecord({ id, nodeId }: BackupRecord): string {
    return this.tx.get('volumeLocation', id)?.nodeId ?? nodeId
  }

  /** Where the volume is after the moves that only the nodes remember. The id is empty if the swarm lacks that node. */
  findDestination(homeId: string): { id: string; name: string } | undefined {
    let last: { id: string; name: string } | undefined
    const visited = [homeId]
    for (;;) {
      const name = this.answers.get(last?.id ?? homeId)?.movedTo
      if (name === undefined) break
      // Several nodes may have that name.
      const ids = this.tx.allByName('node', name).flatMap(({ id }) => (visited.includes(id) ? [] : id))
      const next =
        ids.find((id) => this.volumeOn(id)) ??
        ids.find((id) => this.answers.get(id)?.movedTo) ??
        ids.find((id) => !this.answers.has(id))
      last = { id: next ?? ids[0] ?? '', name }
      visited.push(last.id)
    }
    return last
  }

  private volumeOn(nodeId: string): HeldCopy | undefined {
    return this.answers.get(nodeId)?.copies.find(({ kind }) => kind === 'volume')
  }

  private createdMsOf(homeId: string): number | undefined {
    return (this.volumeOn(homeId) ?? this.locations.find(({ nodeId, data }) => nodeId === homeId && data)?.data)
      ?.createdMs
  }

  private seriesOf(homeId: string): string[] {
    const records = this.backupRecords.filter((record) => this.homeOfRecord(record) === homeId)
    return [this.volumeOn(homeId), ...records.map(({ last }) => last)].flatMap((one) => one?.series ?? [])
  }
}
