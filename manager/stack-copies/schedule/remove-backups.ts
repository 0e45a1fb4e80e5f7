import { boundedMessageOf } from '#base/bounded-text.js'
import { errorCodeOf, kindOf } from '#base/errors.js'
import type { BackupCatalog } from '#model/backups/backup-catalog.js'
import type { BackupRemoval } from '#model/backups/backup-removal.js'
import { wholeSwarm, withoutIncremental } from '#model/backups/stack-backup-record.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import type { WriteTx } from '../../store/store.js'
import { checkBackupsUnprotected, retryRemovals, updateRemovals } from '../rules/backup-removals.js'
import { rewriteVolumeBackups } from '../rules/place.js'
import { requestBackups } from '../rules/records.js'
import type { StackBackupDeps } from './run.js'

/** The newest backup that stays. `wholeAtMs` is as in `LastStackBackup`. */
type Remaining = StackDescription & { id: string; wholeAtMs: number }

/**
 * Carries out a removal, while no backup runs. Each step may be repeated. The backups go before their data, so that none
 * is ever listed that cannot be restored.
 */
export async function removeBackups(
  { store, clock, log }: StackBackupDeps,
  catalog: BackupCatalog,
  given: BackupRemoval,
  signal: AbortSignal,
): Promise<void> {
  const update = (fields: Partial<BackupRemoval>): Promise<void> =>
    store.update((tx) =>
      updateRemovals(tx, (all) => all.map((one) => (one.id === given.id ? { ...one, ...fields } : one))),
    )
  try {
    checkBackupsUnprotected(store.view(), given.stack)
    const partIds = [...new Set([...given.partIds, ...(await catalog.findRemovedParts(given))])]
    await update({ partIds })
    await catalog.removeRecords(given)
    const remaining = given.stack === wholeSwarm ? undefined : await readNewest(catalog, given.stack)
    await store.update((tx) => fallBack(tx, { ...given, partIds }, remaining))
    await catalog.eraseParts(partIds)
    await store.update((tx) => {
      // What was refused before has either been asked for again, or is no longer wanted.
      updateRemovals(tx, (all) => all.filter((one) => one.id !== given.id && !one.isGivenUp))
      retryRemovals(tx)
      // The last state of the swarm may still have a removed stack, for whose data a recovery would wait.
      requestBackups(tx, [], () => false, clock.nowMs())
    })
  } catch (thrown) {
    signal.throwIfAborted()
    log.warn('cannot remove backups', { stack: given.stack, err: thrown })
    const isGivenUp = errorCodeOf(thrown) === 'delete-refused' || kindOf(thrown) === 'forbidden'
    await update({ error: boundedMessageOf(thrown), isGivenUp })
  }
}

async function readNewest(catalog: BackupCatalog, stack: string): Promise<Remaining | undefined> {
  const { stacks, twinIds = [] } = await catalog.list()
  const own = stacks.filter((one) => one.stack === stack && !one.isIncremental && !twinIds.includes(one.id))
  const [newest, wholeAtMs] = [own.at(-1), own.findLast(({ isPartial }) => !isPartial)?.timeMs ?? 0]
  return newest && { ...(await catalog.readStack(newest.id)), id: newest.id, wholeAtMs }
}

/** What the store knows as the last backup of the stack, or of a volume, becomes the newest that remains. */
function fallBack(tx: WriteTx, { stack, backupIds, partIds }: BackupRemoval, remaining: Remaining | undefined): void {
  const gone = new Set(partIds)
  rewriteVolumeBackups(tx, (backup, { volume, nodeId }) => {
    if (!gone.has(backup.id)) return backup
    const { stamp: _stamp, pauseMs: _pause, ...place } = backup
    for (const { snapshotId: id, timeMs, sources } of remaining?.data.filter((one) => one.nodeId === nodeId) ?? [])
      for (const { name, series } of sources) if (name === volume) return { ...place, id, timeMs, series }
    return undefined
  })
  const present = tx.get('stackBackup', stack)
  if (!present?.last) return
  const { wholeAtMs: _, ...last } = present.last
  const { last: _last, ...record } =
    remaining && !backupIds.includes(present.incremental?.id ?? '') ? present : withoutIncremental(present)
  const heldIds = last.heldIds.filter((one) => !gone.has(one))
  // The newest backup of the swarm's state is never removed.
  if (stack === wholeSwarm) return tx.update('stackBackup', { ...record, last: { ...last, heldIds } })
  if (!remaining) return tx.update('stackBackup', record)
  const {
    id,
    timeMs,
    revision,
    bytes,
    data,
    readOnlyData = [],
    layers = [],
    images,
    leftOut,
    isPartial,
    wholeAtMs,
  } = remaining
  const kept = { ...last, heldIds, ...(isPartial && { wholeAtMs }) }
  if (!backupIds.includes(last.id)) return tx.update('stackBackup', { ...record, last: kept })
  tx.update('stackBackup', {
    ...record,
    // If the schedule has had a time since that backup, a new one is due.
    schedule: { ...record.schedule, endedMs: Math.min(record.schedule.endedMs, timeMs) },
    last: { ...kept, id, timeMs, revision, bytes, data, readOnlyData, layers, images, leftOut, fingerprint: '' },
  })
}
