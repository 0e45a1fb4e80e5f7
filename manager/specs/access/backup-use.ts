import { notFound } from '#base/errors.js'
import type { BackupUse } from '#model/data/volume-backup.js'
import { backupRepository, backupSecretNeeds, isOwnVolumeName } from './references.js'
import { checkNeeds } from './refusal.js'
import type { ReadTx } from '../../store/store.js'

/** Throws a `Refusal` unless the stack's deployers may use the repository by hand. */
export function checkBackupUse(tx: ReadTx, { stack, volume, repository, secret, as }: BackupUse): void {
  const context = { tx, stack, name: volume }
  const ofNewName = `only admins may restore it under that name: give --as a new one that begins with ${stack}_`
  checkNeeds(context, 'volume', [
    ...backupRepository(repository, context),
    ...(secret === undefined ? [] : backupSecretNeeds(secret, context)),
    ...(as === undefined || isOwnVolumeName(as, context) ? [] : [ofNewName]),
  ])
  // Grants are about names, and a pattern may also match the id of another secret.
  if (secret !== undefined && !tx.byName('secret', secret) && tx.byIdPrefix('secret', secret, 1).length > 0)
    throw notFound(`secret ${secret} not found: give its name`)
}
