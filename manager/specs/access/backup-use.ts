import { notFound } from '#base/errors.js'
import type { BackupUse } from '#model/data/volume-backup.js'
import { backupRepository, backupSecretNeeds, isOwnVolumeName } from './references.js'
import { checkNeeds } from './refusal.js'
import { isPlaceSecret } from '../../stack-copies/rules/place-secret.js'
import { findBackupPlace } from '../../stack-copies/rules/place.js'
import type { ReadTx } from '../../store/store.js'

/** Throws a `Refusal` unless the stack's deployers may use the repository by hand. */
export function checkBackupUse(tx: ReadTx, { stack, volume, repository, secret, as }: BackupUse): void {
  const context = { tx, stack, name: volume }
  const ofNewName = `only admins may restore it under that name: give --as a new one that begins with ${stack}_`
  // The node limits a deployer to the own stack's backups. The place's credentials go to no other server, whatever is granted.
  const ofAccess =
    secret !== undefined && isPlaceSecret(tx, secret)
      ? repository === findBackupPlace(tx)?.repository
        ? []
        : [`the secret ${secret} opens only the swarm's own repository`]
      : [...backupRepository(repository, context), ...(secret === undefined ? [] : backupSecretNeeds(secret, context))]
  checkNeeds(context, 'volume', [...ofAccess, ...(as === undefined || isOwnVolumeName(as, context) ? [] : [ofNewName])])
  // Grants are about names, and a pattern may also match the id of another secret.
  if (secret !== undefined && !tx.byName('secret', secret) && tx.byIdPrefix('secret', secret, 1).length > 0)
    throw notFound(`secret ${secret} not found: give its name`)
}
