import { invalid } from '#base/errors.js'
import { placeSecretName } from '#model/backups/backup-place.js'
import type { ReadTx } from '../../store/store.js'

/** Whether the name is that of the place's secret. A user's own secret that has this name already stays theirs until the setup. */
export function isPlaceSecret(tx: ReadTx, name: string): boolean {
  if (name.toLowerCase() !== placeSecretName) return false
  return tx.list('cluster')[0]?.backups !== undefined || !tx.byName('secret', name)
}

/** Only the setup writes the secret, because it also writes the recovery file, and tests the new credentials. */
export function checkNotPlaceSecret(tx: ReadTx, table: 'secret' | 'config', name: string): void {
  if (table === 'secret' && isPlaceSecret(tx, name))
    throw invalid(`the secret ${placeSecretName} opens the swarm's backups, and only "skep backup setup" can change it`)
}
