import type { LastBackup } from '#model/data/backup-record.js'
import { parseCredentials } from '#model/data/backup-repository.js'
import { earlierVersionName } from '#model/services/file-version.js'
import type { Secret } from '#model/secret.js'
import { listRecordedBackups } from './recorded-backups.js'
import type { ReadTx } from '../../store/store.js'

/**
 * The earlier version of a secret with which the backup was made, if the secret has another password now. Only the next
 * backup shows whether the repository has got that password too.
 */
export function findFormerPassword(tx: ReadTx, { secret, timeMs }: LastBackup): Secret | undefined {
  const current = tx.byName('secret', secret)
  if (!current) return undefined
  const start = earlierVersionName(current.spec.name, '')
  // A version is last updated when it loses its name.
  const replaced = tx
    .list('secret')
    .filter(({ spec, meta }) => spec.name.startsWith(start) && meta.updatedAtMs >= timeMs)
  const [used = current] = [...replaced, current].sort((a, b) => a.meta.createdAtMs - b.meta.createdAtMs)
  return passwordOf(used) === passwordOf(current) ? undefined : used
}

/** The ids of the secrets and earlier versions that may be the only key to a recorded backup. */
export function listBackupSecretIds(tx: ReadTx): string[] {
  return tx
    .list('volumeBackup')
    .flatMap(listRecordedBackups)
    .flatMap((backup) => [tx.byName('secret', backup.secret), findFormerPassword(tx, backup)])
    .flatMap((secret) => secret?.id ?? [])
}

function passwordOf({ spec }: Secret): string | undefined {
  try {
    return parseCredentials(Buffer.from(spec.data).toString(), 'directory').RESTIC_PASSWORD
  } catch {
    return undefined
  }
}
