import { conflict, invalid } from '#base/errors.js'
import { protectedError } from '#model/access/protection.js'
import { removedBackupsMax, type BackupRemoval, type RemovalRequest } from '#model/backups/backup-removal.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import { checkStackName } from '#model/stacks/stack.js'
import { holdsSchedules, scheduleHoldRemedy } from '../../activities/rules/schedule-hold.js'
import { isBeingRestored } from '../../stacks/rules/operations/activities.js'
import { isProtected, listProtectedStacks } from '../../stacks/rules/protection.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

const openRemovalsMax = 20

export function listRemovals(tx: ReadTx): BackupRemoval[] {
  return tx.get('stackBackup', wholeSwarm)?.removals?.list ?? []
}

export function updateRemovals(tx: WriteTx, change: (all: BackupRemoval[]) => BackupRemoval[]): void {
  const present = tx.get('stackBackup', wholeSwarm)
  if (!present) return
  const { removals, ...record } = present
  const list = change(removals?.list ?? [])
  if (removals || list.length > 0)
    tx.update('stackBackup', { ...record, ...(list.length > 0 && { removals: { list } }) })
}

/** A recovery to an earlier moment needs the swarm's state of that time. */
export function checkBackupsUnprotected(tx: ReadTx, stack: string): void {
  if (isProtected(tx, stack)) throw protectedError(stack, 'its backups cannot be removed')
  const [any] = stack === wholeSwarm ? listProtectedStacks(tx) : []
  if (any !== undefined) throw protectedError(any, "the backups of the swarm's state cannot be removed")
}

/** Queues the removal. The stack need not exist any more. */
export function requestRemoval(tx: WriteTx, request: RemovalRequest, id: string, nowMs: number): void {
  const { stack, backupIds, isAll, isDryRun } = request
  if (stack !== wholeSwarm) checkStackName(stack)
  if (backupIds.length > removedBackupsMax || !backupIds.every((one) => /^[0-9a-f]{64}$/.test(one)))
    throw invalid(`IDs must be the whole ids of at most ${removedBackupsMax} backups`)
  const swarm = tx.get('stackBackup', wholeSwarm)
  if (!swarm) throw conflict('this swarm has made no backups')
  if (swarm.last && backupIds.includes(swarm.last.id))
    throw conflict(
      "every recovery begins with the newest backup of the swarm's state, so it stays. Make a new one first",
    )
  checkBackupsUnprotected(tx, stack)
  if (holdsSchedules(tx))
    throw conflict(`this swarm was restored from a backup, and the old one may need its backups: ${scheduleHoldRemedy}`)
  const restore = tx.list('stackRestore').find((one) => isBeingRestored(tx, one.id))
  if (restore) throw conflict(`a restore or test of ${restore.original} is running: try again when it has ended`)
  if (listRemovals(tx).length >= openRemovalsMax)
    throw conflict(`${openRemovalsMax} removals of backups have not ended: see "skep status"`)
  if (isDryRun) return
  const removal = { id, stack, backupIds, isAll, requestedMs: nowMs, partIds: [], error: '', isGivenUp: false }
  updateRemovals(tx, (all) => [...all, removal])
}

/** After the nightly check, and once another removal has shown that nothing is in the way. */
export function retryRemovals(tx: WriteTx): void {
  updateRemovals(tx, (all) => all.flatMap((one) => (one.isGivenUp ? [] : { ...one, error: '' })))
}
