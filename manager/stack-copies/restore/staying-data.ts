/*
 * Data that a moment lacks stays in place, where the restored stack can harm it: an older database does not know the newer
 * uploads, and its program may clean them up. So the restore begins with a snapshot, as a deployment does.
 */
import { unlessAborted } from '#base/abort.js'
import { unavailable } from '#base/errors.js'
import { policyOf } from '#model/backups/restore-kind.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import type { StackRestore } from '#model/backups/stack-restore.js'
import { isWithin } from '#model/data/directory-move.js'
import type { ChangeDeps } from '../../control/deps.js'
import { changeBytesMax } from '../../stacks/record.js'
import { listKnownObstacles } from '../rules/snapshot-check.js'
import { describeForSnapshot } from '../rules/snapshot-contents.js'
import { startSnapshot } from '../rules/snapshots.js'
import { findDelay } from '../rules/snapshot-places.js'
import { findForSnapshot } from '../rules/snapshot-unmounted.js'
import { leavesNode } from './locations.js'
import { listWrittenSources } from './rollback-notes.js'

/** Resolves once that snapshot has ended, however it has: a restore is needed most when something is broken. */
export async function saveStayingData(
  deps: ChangeDeps,
  restore: StackRestore,
  restored: StackDescription,
  signal: AbortSignal,
): Promise<void> {
  const { store, clock } = deps
  const { stack, actor, restoreId, consumesSnapshot } = restore
  const { isCopy, isUnattended } = policyOf(restore)
  if (isCopy || isUnattended || consumesSnapshot) return
  const id = `${restoreId}-staying`
  using changes = store.watch(({ table }) => table === 'stackSnapshot')
  if (await hasStayingData(deps, restore, restored, signal))
    await store.update((tx) => {
      const contents = describeForSnapshot(tx, stack)
      if (tx.get('stackSnapshot', id) || listKnownObstacles(tx, contents).length > 0) return
      if (findDelay(tx, { stack, ...contents }) !== undefined) return
      startSnapshot(tx, { id, stack, actor, cause: 'request', beforeRevision: 0, isOptional: true }, clock.nowMs())
    }, changeBytesMax)
  while (store.view().get('stackSnapshot', id)?.state === 'taking')
    if (!(await unlessAborted(changes.takeAll(), signal))) throw unavailable('the watch of the store has ended')
}

async function hasStayingData(
  deps: ChangeDeps,
  { stack, parts }: StackRestore,
  restored: StackDescription,
  signal: AbortSignal,
): Promise<boolean> {
  const present = describeForSnapshot(deps.store.view(), stack).description
  if (present.objects.services.length === 0) return false
  const isWritten = (place: string): boolean =>
    restored.objects.services.flatMap(listWrittenSources).some((source) => isWithin(source, place))
  const stays = (place: string, nodeId: string): boolean =>
    !parts.some((part) => part.nodeId === nodeId && part.names.some((name) => isWithin(name, place))) &&
    !leavesNode(deps.store.view(), stack, parts, place, nodeId)
  const isExposed = present.data.some(({ nodeId, sources }) =>
    sources.some(({ name, path = name }) => isWritten(path) && stays(path, nodeId)),
  )
  if (isExposed) return true
  const { groups } = await findForSnapshot(deps, present, signal)
  return groups.some(({ nodeId, sources, creators }) => creators && sources.some(({ name }) => stays(name, nodeId)))
}
