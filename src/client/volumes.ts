import type { Readable } from 'node:stream'
import type { ConfirmedLoss } from '#model/data/volume-loss.js'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import type { ClusterVolumeSpec, Volume, VolumeCreateOptions, VolumeListResponse } from '#model/engine-api/volume.js'
import type { Client } from './client.js'
import { filterText, type FilterValues } from './filters.js'
import { VolumeBackupsClient } from './volume-backups.js'
import { VolumeCopiesClient } from './volume-copies.js'
import { VolumeMovesClient } from './volume-moves.js'

/** Volumes, by name. */
export class VolumesClient {
  readonly moves: VolumeMovesClient
  readonly backups: VolumeBackupsClient
  readonly copies: VolumeCopiesClient

  constructor(private readonly client: Client) {
    this.moves = new VolumeMovesClient(client)
    this.backups = new VolumeBackupsClient(client)
    this.copies = new VolumeCopiesClient(client)
  }

  async list(filters: FilterValues = {}): Promise<Volume[]> {
    return (await this.listWithWarnings(filters)).Volumes ?? []
  }

  listWithWarnings(filters: FilterValues = {}): Promise<VolumeListResponse> {
    return this.client.json('GET', '/volumes', { query: { filters: filterText(filters) } })
  }

  /** Not in Docker's API: backups and standby copies, on a manager of the whole swarm. */
  listStatuses(): Promise<VolumeStatusJson[]> {
    return this.client.json('GET', '/skep/v1/volume-statuses')
  }

  inspect(name: string): Promise<Volume> {
    return this.client.json('GET', `/volumes/${encodeURIComponent(name)}`)
  }

  create(options: VolumeCreateOptions): Promise<Volume> {
    return this.client.json('POST', '/volumes/create', { body: options })
  }

  /** Changes a cluster volume. `version` is the version of the spec's origin. */
  update(name: string, version: number, spec: ClusterVolumeSpec): Promise<void> {
    return this.client.json('PUT', `/volumes/${encodeURIComponent(name)}`, { query: { version }, body: { Spec: spec } })
  }

  async remove(name: string, force = false): Promise<void> {
    await this.removeWithNotes(name, { force })
  }

  /** The notes say whether the data of a stack's volume is kept. */
  async removeWithNotes(name: string, { force = false, purge = false }): Promise<string[]> {
    const query = { force, ...(purge && { purge }) }
    const answer = await this.client.send('DELETE', `/volumes/${encodeURIComponent(name)}`, { query })
    answer.resume()
    return [answer.headers['skep-note'] ?? []].flat().map(decodeURIComponent)
  }

  /** A tar archive of the volume's content. The stream fails if it breaks off. */
  export(name: string): Promise<Readable> {
    return this.client.send('GET', `/skep/v1/volumes/${encodeURIComponent(name)}/export`)
  }

  /** Merges a tar archive, compressed or not, into the volume, or changes nothing. Returns warnings. */
  async import(name: string, archive: Readable): Promise<string[]> {
    const answer = await this.client.send('POST', `/skep/v1/volumes/${encodeURIComponent(name)}/import`, {
      stream: archive,
      headers: { 'Content-Type': 'application/x-tar' },
    })
    answer.resume()
    return [answer.headers['skep-warning'] ?? []].flat().map(decodeURIComponent)
  }

  /** Accepts that the volume has vanished, or has lost most of its content. */
  confirmLoss(name: string, { dryRun = false } = {}): Promise<ConfirmedLoss> {
    return this.client.json('POST', `/skep/v1/volumes/${encodeURIComponent(name)}/confirm`, { query: { dryRun } })
  }

  prune(
    filters: FilterValues = {},
    purge = false,
  ): Promise<{ VolumesDeleted: string[] | null; SpaceReclaimed: number; Skep?: { Notes: string[] } }> {
    const query = { filters: filterText(filters), ...(purge && { purge }) }
    return this.client.json('POST', '/volumes/prune', { query })
  }
}
