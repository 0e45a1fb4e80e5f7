import { must } from '#base/assert.js'
import { conflict } from '#base/errors.js'
import { placeSecretName, type BackupPlace } from '#model/backups/backup-place.js'
import { withoutIncremental } from '#model/backups/stack-backup-record.js'
import type { BackupRecord, LastBackup } from '#model/data/backup-record.js'
import { applySettings } from '#model/data/backup-schedule.js'
import type { SecretId } from '#model/ids.js'
import { holdsSchedules } from '../../activities/rules/schedule-hold.js'
import { listRecordedBackups, withBackup } from '../../data/rules/recorded-backups.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { updateRemovals } from './backup-removals.js'

/** Undefined until `skep backup setup` has run. */
export function findBackupPlace(tx: ReadTx): BackupPlace | undefined {
  const [cluster] = tx.list('cluster')
  const secret = cluster?.backups && tx.byName('secret', placeSecretName)
  if (!cluster?.backups || !secret) return undefined
  const { repository, key } = cluster.backups
  const wentBackToMs = holdsSchedules(tx) ? cluster.recovery?.untilMs : undefined
  return {
    clusterId: cluster.id,
    repository,
    key,
    credentials: Buffer.from(secret.spec.data).toString(),
    recoveredAtMs: cluster.recovery?.startedAtMs ?? 0,
    ...(wentBackToMs !== undefined && { wentBackToMs }),
  }
}

/** Throws unless the swarm can take a place, or another one. */
export function checkMaySetUp(tx: ReadTx): void {
  if (!findBackupPlace(tx) && tx.byName('secret', placeSecretName))
    throw conflict(
      `the backups need the name of the secret ${placeSecretName}: replace it with a secret of another name`,
    )
}

/** Without `repositoryId`, the repository is the same as before, perhaps at another address. `secretId` is a new id. */
export function writeBackupPlace(
  tx: WriteTx,
  { repository, credentials, key }: BackupPlace,
  given: { nowMs: number; secretId: string; repositoryId?: string },
): void {
  checkMaySetUp(tx)
  const cluster = must(tx.list('cluster')[0], 'a swarm has a cluster object')
  const old = cluster.backups
  const { nowMs, secretId, repositoryId = old?.repositoryId } = given
  const isSame = old !== undefined && (old.repositoryId ?? repositoryId) === repositoryId
  const createdMs = isSame ? old.createdMs : nowMs
  const optional = { ...(repositoryId && { repositoryId }), ...(old?.keep !== undefined && { keep: old.keep }) }
  tx.update('cluster', { ...cluster, backups: { repository, key, createdMs, ...optional } })
  const spec = { name: placeSecretName, labels: {}, data: Buffer.from(credentials) }
  const secret = tx.byName('secret', placeSecretName)
  if (secret) tx.update('secret', { ...secret, spec })
  else tx.create('secret', { id: secretId as SecretId, spec, internal: false })
  if (!old || (isSame && old.repository === repository)) return
  // The swarm can no longer open the backups in another repository.
  rewriteVolumeBackups(tx, (one) =>
    one.repository !== old.repository ? one : isSame ? { ...one, repository } : undefined,
  )
  if (isSame) return
  const error = `the swarm no longer uses ${old.repository}`
  updateRemovals(tx, (all) => all.map((one) => ({ ...one, error, isGivenUp: true })))
  for (const { last: _last, loose: _loose, checkError: _error, ...record } of tx
    .list('stackBackup')
    .map(withoutIncremental))
    tx.update('stackBackup', { ...record, schedule: applySettings(undefined, record.schedule, nowMs) })
}

/** Replaces what the volumes' records say of the stacks' backups. Without a result, a record forgets that backup. */
export function rewriteVolumeBackups(
  tx: WriteTx,
  rewrite: (backup: LastBackup, record: BackupRecord) => LastBackup | undefined,
): void {
  for (const record of tx.list('volumeBackup')) {
    const all = listRecordedBackups(record)
    const backups = all.flatMap((one) => (one.secret === placeSecretName ? (rewrite(one, record) ?? []) : one))
    if (all.every((one, at) => one === backups[at])) continue
    const { last: _last, others: _others, ...rest } = record
    if (backups.length === 0 && !rest.schedule) tx.remove('volumeBackup', rest.id)
    else tx.update('volumeBackup', { ...rest, ...withBackup({ others: { backups } }, undefined, Infinity) })
  }
}

/** Throws `conflict` for a place that would make the swarm's recovery file useless, as after two setups at once. */
export function checkOwnPlace(tx: ReadTx, { clusterId, key }: BackupPlace): void {
  const [cluster] = tx.list('cluster')
  if (cluster?.id !== clusterId || (cluster.backups?.key ?? key) !== key)
    throw conflict('the recovery file does not have the key of this swarm: run "skep backup setup" with a new file')
}
