import { placeSecretName, type BackupPlace } from '#model/backups/backup-place.js'
import type { ReadTx } from '../../store/store.js'

/** Undefined until `skep backup setup` has run. */
export function findBackupPlace(tx: ReadTx): BackupPlace | undefined {
  const [cluster] = tx.list('cluster')
  const secret = cluster?.backups && tx.byName('secret', placeSecretName)
  if (!cluster?.backups || !secret) return undefined
  const { repository, key } = cluster.backups
  return { clusterId: cluster.id, repository, key, credentials: Buffer.from(secret.spec.data).toString() }
}
