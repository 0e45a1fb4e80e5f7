import { placeSecretName } from '#model/backups/backup-place.js'
import type { BackupRecord, LastBackup, ManualBackup } from '#model/data/backup-record.js'
import { compareBackups } from '#model/data/backup-schedule.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { nodeName } from '#model/node.js'
import { resolve } from '../../store/resolve.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

type RecordedBackups = Pick<BackupRecord, 'last' | 'others'>

/** Listing a volume's copies starts restic once for each of them. */
const otherBackupsMax = 8

export function listRecordedBackups({ last, others }: RecordedBackups): LastBackup[] {
  return [...(last ? [last] : []), ...(others?.backups ?? [])]
}

/** The last backup that is no part of a stack's. The volume's own schedule and secret are judged by it. */
export function findOwnBackup(record: RecordedBackups): LastBackup | undefined {
  return listRecordedBackups(record).find(({ secret }) => secret !== '' && secret !== placeSecretName)
}

/** Adds a backup to those of a record. `last` always has a secret, so that the swarm can restore it by itself. */
export function withBackup(
  old: RecordedBackups | undefined,
  made: LastBackup | undefined,
  nowMs: number,
): RecordedBackups {
  const all = [...listRecordedBackups(old ?? {}), ...(made ? [made] : [])].sort((a, b) => compareBackups(a, b, nowMs))
  const newest = all
    .filter((one, at) => !all.slice(0, at).some((newer) => replaces(newer, one)))
    .map((one) => withCreation(one, all))
  const last = newest.find(({ secret }) => secret !== '')
  const backups = newest.filter((one) => one !== last).slice(0, otherBackupsMax)
  return { ...(last && { last }), ...(backups.length > 0 && { others: { backups } }) }
}

/** Only the host that has created a repository reports when, and the volume may have left that host. */
function withCreation(backup: LastBackup, all: readonly LastBackup[]): LastBackup {
  const timesMs = all.flatMap((one) => (one.repository === backup.repository ? (one.repositoryCreatedMs ?? []) : []))
  return timesMs.length > 0 ? { ...backup, repositoryCreatedMs: Math.max(...timesMs) } : backup
}

/** A backup without a secret must not hide which secret opens the repository, nor a stack's backup the volume's own. */
function replaces(newer: LastBackup, older: LastBackup): boolean {
  if (older.secret !== '' && (newer.secret === placeSecretName) !== (older.secret === placeSecretName)) return false
  return newer.repository === older.repository && (newer.secret !== '' || older.secret === '')
}

/** A record whose last backup needs the secret. It outlives its service. */
export function findBackupOpenedBy(tx: ReadTx, secret: string): BackupRecord | undefined {
  return tx.list('volumeBackup').find((record) => findOwnBackup(record)?.secret.toLowerCase() === secret.toLowerCase())
}

/** Records a backup once for each service that uses the volume on that node. Returns the ids of their records. */
export function addRecordedBackup(tx: WriteTx, { nodeId, volume, last }: ManualBackup, nowMs: number): string[] {
  const place = { volume, nodeId, nodeName: nodeName(resolve(tx, 'node', nodeId)) }
  const locations = tx.byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity)
  const ids = locations.filter((location) => location.nodeId === nodeId).map(({ id }) => id)
  for (const id of locations.length > 0 ? ids : [volumeLocationId(volume)]) {
    const old = tx.get('volumeBackup', id)
    const backups = withBackup(old, last, nowMs)
    if (old) {
      const { others: _, ...rest } = old
      tx.update('volumeBackup', { ...rest, ...((backups.last ?? last) === last && place), ...backups })
    } else tx.create('volumeBackup', { id, ...place, ...backups, problem: '' })
  }
  return ids
}
