import { text } from 'node:stream/consumers'
import type { BackupPlace } from '#model/backups/backup-place.js'
import type { RemovalRequest } from '#model/backups/backup-removal.js'
import {
  backupPlacePath,
  backupRunsPath,
  type BackupForecastJson,
  type BackupRequestJson,
  type BackupRunJson,
  type PlaceTestJson,
  type PlaceWish,
} from '#model/backups/backup-runs.js'
import { parseRecoveryFile, recoveryHeaders } from '#model/backups/recovery-file.js'
import { credentialsHeader } from '#model/data/volume-backup.js'
import type { Client } from './client.js'

/** Not in Docker's API: sets up the backups of stacks, and starts them. */
export class BackupRunsClient {
  constructor(private readonly client: Client) {}

  async proposePlace({ repository, credentials, former }: PlaceWish): Promise<BackupPlace> {
    const headers = recoveryHeaders(former)
    if (credentials !== undefined) headers[credentialsHeader] = Buffer.from(credentials).toString('base64')
    const answer = await this.client.send('POST', `${backupPlacePath}/recovery-file`, {
      headers,
      body: { Repository: repository },
    })
    return parseRecoveryFile(await text(answer))
  }

  testPlace(place: BackupPlace, keep?: string): Promise<PlaceTestJson> {
    return this.client.json('POST', `${backupPlacePath}/test`, { headers: recoveryHeaders(place), query: { keep } })
  }

  async setPlace(place: BackupPlace, { RepositoryID }: PlaceTestJson): Promise<void> {
    await this.client.json('PUT', backupPlacePath, { headers: recoveryHeaders(place), body: { RepositoryID } })
  }

  async setRetention(keep: string): Promise<void> {
    await this.client.json('PUT', `${backupPlacePath}/retention`, { body: { Keep: keep } })
  }

  forecast(): Promise<BackupForecastJson> {
    return this.client.json<BackupForecastJson>('GET', `${backupPlacePath}/forecast`)
  }

  /** Returns the id under which `list` shows the removal until it has ended. */
  async remove({ stack, backupIds, isAll, isDryRun }: RemovalRequest): Promise<string> {
    const path = `/skep/v1/stacks/${encodeURIComponent(stack)}/backup/removal`
    const body = { IDs: backupIds, All: isAll, DryRun: isDryRun }
    return (await this.client.json<{ ID: string }>('POST', path, { body })).ID
  }

  /** Without names, it means all stacks of the user. */
  request(stacks: readonly string[]): Promise<BackupRequestJson[]> {
    return this.client.json('POST', backupRunsPath, { body: { Stacks: stacks } })
  }

  list(): Promise<BackupRunJson[]> {
    return this.client.json('GET', backupRunsPath)
  }
}
