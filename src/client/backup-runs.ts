import { text } from 'node:stream/consumers'
import type { BackupPlace } from '#model/backups/backup-place.js'
import {
  backupPlacePath,
  backupRunsPath,
  type BackupRequestJson,
  type BackupRunJson,
  type PlaceTestJson,
  type PlaceWish,
} from '#model/backups/backup-runs.js'
import { parseRecoveryFile, recoveryHeaders } from '#model/backups/recovery-file.js'
import { credentialsHeader } from '#model/data/volume-backup.js'
import type { Client } from './client.js'

/** Not in Docker's API: sets up the backups of stacks, and starts them. Needs skep 0.5.0 or later. */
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

  testPlace(place: BackupPlace): Promise<PlaceTestJson> {
    return this.client.json('POST', `${backupPlacePath}/test`, { headers: recoveryHeaders(place) })
  }

  async setPlace(place: BackupPlace, { RepositoryID }: PlaceTestJson): Promise<void> {
    await this.client.json('PUT', backupPlacePath, { headers: recoveryHeaders(place), body: { RepositoryID } })
  }

  /** Without names, it means all stacks of the user. */
  request(stacks: readonly string[]): Promise<BackupRequestJson[]> {
    return this.client.json('POST', backupRunsPath, { body: { Stacks: stacks } })
  }

  list(): Promise<BackupRunJson[]> {
    return this.client.json('GET', backupRunsPath)
  }
}
