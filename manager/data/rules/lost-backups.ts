import type { BackupRecord, LastBackup } from '#model/data/backup-record.js'
import { describeRepositoryFault, hasRepositoryFault } from '#model/data/repository-faults.js'
import { findOwnBackup, listRecordedBackups } from './recorded-backups.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/* When a lost repository is created anew, the records of other volumes still name backups that were in the old one. */

/** Returns the test for a backup that is older than its repository. */
export function findLostBackups(tx: ReadTx): (backup: LastBackup) => boolean {
  const createdMs = new Map<string, number>()
  // A later time comes from a clock that was wrong.
  for (const { repository, timeMs, repositoryCreatedMs = 0 } of tx.list('volumeBackup').flatMap(listRecordedBackups))
    if (repositoryCreatedMs <= timeMs)
      createdMs.set(repository, Math.max(repositoryCreatedMs, createdMs.get(repository) ?? 0))
  return ({ repository, timeMs }) => timeMs < (createdMs.get(repository) ?? 0)
}

/** Makes the schedules run at once whose last backup is older than the repository of this new backup. */
export function repeatBackupsBeforeCreation(tx: WriteTx, made: LastBackup): void {
  repeatLostBackups(tx, listSchedules(tx, made), made, made.repositoryCreatedMs ?? 0)
}

/**
 * Makes the schedules run at once whose last backup is older than a run that found the repository missing. It has taken
 * this new backup since, so somebody has probably created it anew, perhaps with restic itself.
 */
export function repeatBackupsBeforeLoss(tx: WriteTx, made: LastBackup, nodeId: string): void {
  // The same path may be another directory on each host.
  const records = listSchedules(tx, made).filter((one) => one.nodeId === nodeId || !made.repository.startsWith('/'))
  const missedMs = Math.max(
    ...records.flatMap(({ schedule }) =>
      schedule && hasRepositoryFault(schedule, 'repository-gone', made.repository) ? schedule.endedMs : [],
    ),
  )
  if (missedMs < made.timeMs) repeatLostBackups(tx, records, made, missedMs)
}

function listSchedules(tx: ReadTx, { repository }: LastBackup): BackupRecord[] {
  return tx.list('volumeBackup').filter(({ schedule }) => schedule?.settings.repository === repository)
}

/** Gives an error to the schedules whose last backup is from `lostMs` or before. With no tries, they are due at once. */
function repeatLostBackups(tx: WriteTx, records: readonly BackupRecord[], made: LastBackup, lostMs: number): void {
  const error = `${describeRepositoryFault('repository-gone', made.repository)}, or was created anew since the last backup of this volume`
  const unusable = { repository: made.repository, faults: ['repository-gone'] }
  // The error has to be older than the new backup, which would otherwise count as gone too.
  const endedMs = made.timeMs - 1
  for (const record of records) {
    const [schedule, last] = [record.schedule, findOwnBackup(record)]
    if (schedule && last && last.timeMs <= lostMs && schedule.endedMs < endedMs)
      tx.update('volumeBackup', { ...record, schedule: { ...schedule, error, unusable, tries: 0, endedMs } })
  }
}
