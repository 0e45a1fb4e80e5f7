import { internal, unavailable } from '#base/errors.js'
import {
  backupPath,
  credentialsHeader,
  type BackupMessage,
  type BackupQuery,
  type BackupVerb,
  type RestoreResult,
  type VolumeBackup,
} from '#model/data/volume-backup.js'
import type { Client } from './client.js'
import type { CallOptions } from './http.js'

export interface BackupOptions extends BackupQuery {
  /** In place of `secret`: its content. */
  credentials?: string | undefined
}

type OnProgress = (message: BackupMessage<unknown>) => void

/** Not in Docker's API: backups of local volumes. */
export class VolumeBackupsClient {
  constructor(private readonly client: Client) {}

  create(volume: string, options: BackupOptions, onProgress?: OnProgress): Promise<VolumeBackup> {
    return this.follow(volume, 'backup', options, onProgress)
  }

  /** The oldest first. */
  list(volume: string, options: BackupOptions): Promise<VolumeBackup[]> {
    const { node, direct } = this.client.splitNode()
    return direct.json('GET', backupPath(volume, 'backups'), callOptions(options, node))
  }

  restore(volume: string, options: BackupOptions, onProgress?: OnProgress): Promise<RestoreResult> {
    return this.follow(volume, options.as === undefined ? 'restore' : 'restore-as', options, onProgress)
  }

  private async follow<T>(
    volume: string,
    verb: BackupVerb,
    options: BackupOptions,
    onProgress?: OnProgress,
  ): Promise<T> {
    const { node, direct } = this.client.splitNode()
    for await (const message of direct.lines<BackupMessage<T>>(
      'POST',
      backupPath(volume, verb),
      callOptions(options, node),
    )) {
      if (message.errorDetail) throw internal(message.errorDetail.message)
      if (message.aux) return message.aux
      onProgress?.(message)
    }
    throw unavailable(`the daemon has not reported the end of the ${verb}: run the command again`)
  }
}

/** A request for a node goes to the manager, which has the secrets and leads tasks to restored volumes. */
function callOptions({ credentials, ...query }: BackupOptions, node: string | undefined): CallOptions {
  const headers: Record<string, string> =
    credentials === undefined ? {} : { [credentialsHeader]: Buffer.from(credentials).toString('base64') }
  return { query: { ...query, node: query.node ?? node }, headers }
}
