import { boundText } from '#base/bounded-text.js'
import { errorCodeOf, messageOf } from '#base/errors.js'
import type { CatalogListing } from '#model/backups/backup-catalog.js'
import { placeSecretName } from '#model/backups/backup-place.js'
import { wholeSwarm, type IncrementalDelay, type StackBackupRecord } from '#model/backups/stack-backup-record.js'
import { repositoryFaults, type ScheduleState } from '#model/data/backup-record.js'
import { afterRun } from '#model/data/backup-schedule.js'
import type { RunOutcome } from './run.js'
import { listRecordedBackups } from '../../data/rules/recorded-backups.js'
import type { ReadTx, Store, WriteTx } from '../../store/store.js'

/** `started` is the record as it was when the run began. */
export function recordRun(
  tx: WriteTx,
  started: StackBackupRecord,
  { made, failures, isIncremental }: RunOutcome,
  times: { startedMs: number; endedMs: number },
): void {
  const present = tx.get('stackBackup', started.id)
  if (!present) return
  const { progress: _progress, pending: _pending, incremental, incrementalFailure, ...record } = present
  if (made && isIncremental)
    return tx.update('stackBackup', { ...record, served: started.requested, incremental: made })
  const { settings, unusable } = record.schedule
  const codes = failures.map(errorCodeOf)
  // Only a check shows that damage is gone, and only a backup that the repository is back.
  const faults = repositoryFaults.filter(
    (fault) =>
      codes.includes(fault) ||
      (unusable?.faults.includes(fault) && (fault === 'repository-damaged' ? record.checkError !== undefined : !made)),
  )
  const schedule = afterRun(record.schedule, {
    ...times,
    isMade: failures.length === 0,
    isPauseLimit: codes.includes('pause-limit'),
    error: boundText(failures.map(messageOf).join('; ')) || (record.checkError ?? ''),
    ...(faults.length > 0 && { unusable: { repository: settings.repository, faults } }),
  })
  tx.update('stackBackup', {
    ...record,
    schedule,
    served: started.requested,
    ...(made ? { last: made } : incremental && { incremental }),
    ...(failures.length > 0 && incrementalFailure && { incrementalFailure }),
  })
}

/** Returns how many have failed in a row. A run that has found no change writes nothing. */
export function recordIncremental(tx: WriteTx, stack: string, { made, failures, isOvertaken }: RunOutcome): number {
  const present = tx.get('stackBackup', stack)
  if (!present || isOvertaken) return 0
  const { incrementalFailure: earlier, ...record } = present
  const count = failures.length > 0 ? (earlier?.count ?? 0) + 1 : 0
  const error = boundText(failures.map(messageOf).join('; '))
  const changes = { ...(made && { incremental: made }), ...(count > 0 && { incrementalFailure: { count, error } }) }
  if (made || earlier || count > 0) tx.update('stackBackup', { ...record, ...changes })
  return count
}

export function recordDelay(tx: WriteTx, stack: string, incrementalDelay: IncrementalDelay | undefined): void {
  const present = tx.get('stackBackup', stack)
  if (!present) return
  const { incrementalDelay: _former, ...record } = present
  tx.update('stackBackup', { ...record, ...(incrementalDelay && { incrementalDelay }) })
}

/** Remembers the last backup of another swarm with this one's id, for the problem that says so. */
export async function recordTwin(store: Store, { stacks, swarms, twinIds = [] }: CatalogListing): Promise<void> {
  const last = [...stacks, ...swarms].find(({ id }) => id === twinIds.at(-1))
  if (last?.timeMs === store.view().get('stackBackup', wholeSwarm)?.twin?.timeMs) return
  await store.update((tx) => {
    const present = tx.get('stackBackup', wholeSwarm)
    if (!present) return
    const { twin: _former, ...record } = present
    const twin = last && { timeMs: last.timeMs, recoveredAtMs: last.recoveredAtMs ?? 0 }
    tx.update('stackBackup', { ...record, ...(twin && { twin }) })
  })
}

/**
 * A failed check is the error of the swarm's backups until a check passes. Credentials that may not delete spoil no backup,
 * and some owners want them.
 */
export function recordCheck(tx: WriteTx, thrown: unknown, nowMs: number): void {
  const present = tx.get('stackBackup', wholeSwarm)
  if (!present) return
  const isExpiryRefused = errorCodeOf(thrown) === 'delete-refused'
  const failure = isExpiryRefused ? undefined : thrown
  const { checkError: former, isExpiryRefused: _, ...record } = present
  const { unusable, ...rest } = record.schedule
  const wasDamaged = unusable?.faults.includes('repository-damaged') === true
  const isDamaged = errorCodeOf(failure) === 'repository-damaged'
  const text = boundText(`${isDamaged ? '' : 'old backups were not removed: '}${messageOf(failure)}`)
  const checkError = failure === undefined ? undefined : wasDamaged && !isDamaged ? (former ?? text) : text
  const faults = unusable?.faults.filter((fault) => fault !== 'repository-damaged') ?? []
  if (failure !== undefined && (isDamaged || wasDamaged)) faults.push('repository-damaged')
  const schedule: ScheduleState = {
    ...rest,
    error: rest.error === '' || rest.error === former ? (checkError ?? '') : rest.error,
    ...(faults.length > 0 && { unusable: { repository: rest.settings.repository, faults } }),
  }
  tx.update('stackBackup', {
    ...record,
    schedule,
    checkedMs: nowMs,
    ...(isExpiryRefused && { isExpiryRefused }),
    ...(checkError !== undefined && { checkError }),
  })
}

/** The backups and snapshots that the store relies on. */
export function listKeptIds(tx: ReadTx): string[] {
  const ofVolumes = tx.list('volumeBackup').flatMap(listRecordedBackups)
  return [
    ...tx
      .list('stackBackup')
      .flatMap(({ last, incremental }) => [last, incremental].flatMap((one) => (one ? [one.id, ...one.heldIds] : []))),
    ...tx.list('stackRestore').flatMap(({ backupId, neighbourIds = [] }) => [backupId, ...neighbourIds]),
    ...ofVolumes.flatMap(({ id, secret }) => (secret === placeSecretName ? id : [])),
  ]
}
