/*
 * The data that a restore replaces becomes the snapshot of the restore's own revision, so another restore can undo it. No
 * task runs during the swap, so that snapshot has every acknowledged write.
 */
import type { ResultOf } from '#model/backups/backup-jobs.js'
import { heldAtPath, heldInVolume } from '#model/backups/kept-set.js'
import type { SavedGroup, SavedSource, StackDescription } from '#model/backups/stack-backup.js'
import { isSwitching, type RestoreOrder, type RestorePart, type StackRestore } from '#model/backups/stack-restore.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { isWithin, partWithin } from '#model/data/directory-move.js'
import { asideName } from '#model/data/kept-volume.js'
import type { VolumeMove } from '#model/data/volume-move.js'
import type { ChangeDeps } from '../../control/deps.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { hasMixedData } from '../rules/restore-gates.js'
import { describeForSnapshot, describeWithAllData } from '../rules/snapshot-contents.js'
import { explainTooLarge, listSnapshots, startSnapshot } from '../rules/snapshots.js'
import { isPath, overlap } from './homes.js'
import { listReplacedLayers } from './layers.js'

const listNames = ({ sources }: Pick<SavedGroup, 'sources'>): string[] => sources.map(({ name, path }) => path ?? name)

interface Replacement {
  restored: StackDescription
  parts: readonly RestorePart[]
  /** The volumes that other nodes set aside, because the restored ones are elsewhere. */
  takeovers: readonly VolumeMove[]
}

/**
 * Describes the data that a restore replaces, with the tasks that used it before the transaction. The snapshot gets the id of
 * its restore. A mere plan has none yet. What a backup replaces stays in old copies, which the snapshot only names.
 */
export function startReplacedSnapshot(
  tx: WriteTx,
  { ids, clock }: ChangeDeps,
  { kind, stack, actor, restoreId: id = ids.objectId() }: RestoreOrder & { restoreId?: string },
  replacement: Replacement,
  beforeRevision: number,
): void {
  const { restored } = replacement
  const present =
    kind === 'rollback' ? describeForSnapshot(tx.base, stack).description : describeWithAllData(tx.base, stack)
  if (kind !== 'rollback' && present.objects.services.length === 0) return
  const data = listReplacedGroups(replacement, clock.nowMs()).map((group): SavedGroup => {
    const same = present.data.filter((one) => one.nodeId === group.nodeId && overlap(listNames(one), listNames(group)))
    const role = same.find((one) => one.role)?.role
    return { ...group, users: same.flatMap(({ users }) => users), ...(role && { role }) }
  })
  const names = data.flatMap(listNames)
  // The swap leaves the parts of directories in place that the restored snapshot lacks.
  const cutOut = restored.leftOut.filter(({ source }) => names.some((name) => partWithin(name, source)))
  const leftOut = [...present.leftOut.filter(({ source }) => !names.some((name) => isWithin(name, source))), ...cutOut]
  const description = {
    ...present,
    data,
    layers: listReplacedLayers(tx.base, stack, replacement.parts),
    leftOut,
    ...(hasMixedData(tx, stack) && describeBrokenOff(tx, present)),
  }
  if (kind !== 'rollback' && explainTooLarge(description)) return
  const keptId = kind === 'rollback' ? id : ''
  startSnapshot(tx, { id, keptId, stack, cause: 'rollback', actor, beforeRevision, description }, clock.nowMs())
}

/** A restore that has broken off before it replaced any data has left that data to the code from before it. */
function describeBrokenOff(tx: ReadTx, { stack, revision: last }: StackDescription): Partial<StackDescription> {
  const before = listSnapshots(tx, stack).find(
    ({ cause, beforeRevision }) => cause === 'rollback' && beforeRevision === last,
  )
  if (before?.state !== 'kept' || before.description.data.length > 0 || before.description.failures)
    return { failures: ['its data may be of different moments, because an earlier restore had broken off'] }
  const { objects, images, revision } = before.description
  return { objects, images, revision }
}

/** A group gets its time once its node has swapped it. No swap happens on a node whose volumes are taken over. */
function listReplacedGroups({ restored, parts, takeovers }: Replacement, nowMs: number): Omit<SavedGroup, 'users'>[] {
  return restored.data.flatMap(({ snapshotId, ...group }) => {
    const { nodeId, nodeName } = parts.find((part) => part.snapshotId === snapshotId) ?? group
    const sources = group.sources.map(({ heldAs: _, ...source }) => source)
    const moves = takeovers.filter(({ targetId }) => targetId === nodeId)
    const aside = moves.map(({ id, volumes, sourceId, sourceName }) => ({
      snapshotId: `${snapshotId}-${id}`,
      timeMs: nowMs,
      nodeId: sourceId,
      nodeName: sourceName,
      sources: sources.flatMap((one) =>
        volumes.includes(one.name) ? { ...one, heldAs: heldInVolume(asideName(one.name, id)) } : [],
      ),
    }))
    const swapped = sources.filter(({ name }) => !moves.some(({ volumes }) => volumes.includes(name)))
    return [{ snapshotId, timeMs: 0, nodeId, nodeName, sources: swapped }, ...aside].filter(
      (one) => one.sources.length > 0,
    )
  })
}

export function findReplacedSnapshot(tx: ReadTx, { restoreId }: StackRestore): StackSnapshot | undefined {
  const snapshot = tx.get('stackSnapshot', restoreId)
  return snapshot?.state === 'taking' ? snapshot : undefined
}

/** Notes what a node has kept in its swap. The moment is that at which the last task was known to have stopped. */
export function recordReplaced(tx: WriteTx, restore: StackRestore, nodeId: string, swap: ResultOf<'swap'>): void {
  const snapshot = findReplacedSnapshot(tx, restore)
  if (!snapshot) return
  const timeMs = restore.changedAtMs
  const data = snapshot.description.data.map((group) => {
    if (group.nodeId !== nodeId || group.timeMs > 0) return group
    const sources = group.sources.flatMap((source): SavedSource[] => {
      const inSet = swap.replaced?.sources.find(({ name }) => name === source.name)
      // A node may measure the data only after the swap. Until then, the earlier size is the best guess.
      if (inSet) return [{ ...source, isFile: inSet.isFile, bytes: inSet.bytes || source.bytes }]
      const keptAs = swap.kept.find(({ name }) => name === source.name)?.keptAs
      return keptAs ? [{ ...source, heldAs: isPath(keptAs) ? heldAtPath(keptAs) : heldInVolume(keptAs) }] : []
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
