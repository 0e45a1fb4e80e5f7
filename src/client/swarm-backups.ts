import type { Readable } from 'node:stream'
import type { BackupPlace } from '#model/backups/backup-place.js'
import { recoveryHeaders } from '#model/backups/recovery-file.js'
import type { RecoveryPlan, RecoveryReport, RecoveryRequest, RecoveryStart } from '#model/backups/swarm-recovery.js'
import {
  passphraseHeader,
  type SwarmBackupSummary,
  type SwarmRestoreRequest,
  type SwarmRestoreResult,
} from '#model/data/swarm-backup.js'
import type { Client } from './client.js'

/** Backups of the swarm's state. */
export class SwarmBackupsClient {
  constructor(private readonly client: Client) {}

  /** The encrypted file. */
  backUp(passphrase: string): Promise<Readable> {
    return this.client.send('POST', '/skep/v1/swarm/backup', { headers: headersWith(passphrase) })
  }

  /** Has the daemon decode all of a file. */
  verify(file: Readable, passphrase: string): Promise<SwarmBackupSummary> {
    const options = { stream: file, headers: headersWith(passphrase) }
    return this.client.json<SwarmBackupSummary>('POST', '/skep/v1/swarm/backup/verify', options)
  }

  restore(file: Readable, passphrase: string, request: SwarmRestoreRequest): Promise<SwarmRestoreResult> {
    const options = { stream: file, headers: headersWith(passphrase), query: { ...request } }
    return this.client.json<SwarmRestoreResult>('POST', '/skep/v1/swarm/restore', options)
  }

  /** Restores the newest state in a recovery file's repository. The stacks then come back by themselves. */
  recover(place: BackupPlace, request: RecoveryRequest): Promise<RecoveryStart> {
    const options = { headers: recoveryHeaders(place), query: { ...request } }
    return this.client.json<RecoveryStart>('POST', '/skep/v1/swarm/recover', options)
  }

  /** Changes nothing, and works on any host. */
  planRecovery(place: BackupPlace, at: string): Promise<RecoveryPlan> {
    const options = { headers: recoveryHeaders(place), query: { at } }
    return this.client.json<RecoveryPlan>('GET', '/skep/v1/swarm/recovery-plan', options)
  }

  inspectRecovery(): Promise<RecoveryReport> {
    return this.client.json<RecoveryReport>('GET', '/skep/v1/swarm/recovery')
  }
}

function headersWith(passphrase: string): Record<string, string> {
  return { 'Content-Type': 'application/octet-stream', [passphraseHeader]: Buffer.from(passphrase).toString('base64') }
}
