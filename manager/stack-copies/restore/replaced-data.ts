/*
 * The data that a rollback replaces becomes the snapshot of the rollback's own revision, so another rollback can undo it. No
 * task runs during the swap, so that snapshot has every acknowledged write.
 */
import type { KeptSet } from '#model/backups/kept-set.js'
import type { SavedGroup, StackDescription } from '#model/backups/stack-backup.js'
import { isSwitching, type RestoreOrder, type StackRestore } from '#model/backups/stack-restore.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { isWithin, partWithin } from '#model/data/directory-move.js'
import type { ChangeDeps } from '../../control/deps.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { hasMixedData } from '../rules/restore-gates.js'
import { describeForSnapshot } from '../rules/snapshot-contents.js'
import { startSnapshot } from '../rules/snapshots.js'
import { overlap } from './homes.js'

const listNames = ({ sources }: SavedGroup): string[] => sources.map(({ name, path }) => path ?? name)

/**
 * Describes the data that the `restored` snapshot replaces, with the tasks that used it before the transaction. The snapshot
 * gets the id of its restore. A mere plan has none yet.
 */
export function startReplacedSnapshot(
  tx: WriteTx,
  { ids, clock }: ChangeDeps,
  { stack, actor, restoreId: id = ids.objectId() }: RestoreOrder & { restoreId?: string },
  restored: StackDescription,
  beforeRevision: number,
): void {
  const present = describeForSnapshot(tx.base, stack).description
  const data = restored.data.map(({ role: _, ...group }): SavedGroup => {
    const same = present.data.filter((one) => one.nodeId === group.nodeId && overlap(listNames(one), listNames(group)))
    const role = same.find((one) => one.role)?.role
    return { ...group, timeMs: 0, users: same.flatMap(({ users }) => users), ...(role && { role }) }
  })
  const names = data.flatMap(listNames)
  // The swap leaves the parts of directories in place that the restored snapshot lacks.
  const cutOut = restored.leftOut.filter(({ source }) => names.some((name) => partWithin(name, source)))
  const leftOut = [...present.leftOut.filter(({ source }) => !names.some((name) => isWithin(name, source))), ...cutOut]
  const failures = hasMixedData(tx, stack) && {
    failures: ['its data may be of different moments, because an earlier restore had broken off'],
  }
  const description = { ...present, data, leftOut, ...failures }
  startSnapshot(tx, { id, keptId: id, stack, cause: 'rollback', actor, beforeRevision, description }, clock.nowMs())
}

export function findReplacedSnapshot(tx: ReadTx, { restoreId }: StackRestore): StackSnapshot | undefined {
  const snapshot = tx.get('stackSnapshot', restoreId)
  return snapshot?.state === 'taking' ? snapshot : undefined
}

/** Notes what a node has kept in its swap. The moment is that at which the last task was known to have stopped. */
export function recordReplaced(tx: WriteTx, restore: StackRestore, nodeId: string, set: KeptSet): void {
  const snapshot = findReplacedSnapshot(tx, restore)
  if (!snapshot) return
  const timeMs = restore.changedAtMs
  const data = snapshot.description.data.map((group) => {
    if (group.nodeId !== nodeId) return group
    const sources = group.sources.flatMap((source) => {
      const kept = set.sources.find(({ name }) => name === source.name)
      // A node may measure the data only after the swap. Until then, the earlier size is the best guess.
      return kept ? { ...source, isFile: kept.isFile, bytes: kept.bytes || source.bytes } : []
    })
    return { ...group, timeMs, sources }
  })
  tx.update('stackSnapshot', { ...snapshot, description: { ...snapshot.description, timeMs, data } })
}

/** Whether the snapshot still waits for a swap that has ended or broken off. */
export function hasSwapEnded(tx: ReadTx, { id, stack, cause, state }: StackSnapshot): boolean {
  if (cause !== 'rollback' || state !== 'taking') return false
  const restore = tx.get('stackRestore', stack)
  return restore?.restoreId !== id || !isSwitching(restore.phase)
}

/** After a swap that has broken off, the snapshot has only the data that was replaced, which is the way back. */
export function closeReplacedSnapshot(snapshot: StackSnapshot): StackSnapshot {
  const data = snapshot.description.data.filter(({ timeMs, sources }) => timeMs > 0 && sources.length > 0)
  const bytes = data.flatMap(({ sources }) => sources).reduce((sum, source) => sum + source.bytes, 0)
  return { ...snapshot, state: 'kept', description: { ...snapshot.description, data, bytes } }
}
