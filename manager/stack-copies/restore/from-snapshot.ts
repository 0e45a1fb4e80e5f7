/* A snapshot has its description in the store, and can be restored only on the nodes that keep its data. */
import { conflict, StatusError, unavailable } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import type { OrderOf, RestoreTarget } from '#model/backups/backup-jobs.js'
import { partWithin } from '#model/data/directory-move.js'
import { parseHeld, parseHeldStandby } from '#model/backups/kept-set.js'
import { isFromSnapshot, policyOf } from '#model/backups/restore-kind.js'
import { isUnmounted } from '#model/backups/stack-backup.js'
import { adviseChoice } from '#model/backups/stack-moment.js'
import { withFailure, type RestoreOrder, type StackRestore } from '#model/backups/stack-restore.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { Availability, isDownOrRemoved, NodeState } from '#model/node.js'
import { keepsItsFiles } from '../../data/rules/directory-homes.js'
import type { ReadTx } from '../../store/store.js'
import { findTaskLabels } from '../../volume-copies/restore/task-labels.js'
import { describeUnusable } from '../rules/snapshot-choice.js'
import { adviseBackup } from '../rules/way-back-advice.js'
import { placeNameOf, type DataGroup } from './contents.js'
import { findHome, findNewHome, isPath } from './homes.js'

export const findSnapshotOf = (tx: ReadTx, order: RestoreOrder): StackSnapshot | undefined =>
  isFromSnapshot(order) ? tx.get('stackSnapshot', order.backupId) : undefined

/** Throws with the code `not-kept` unless the snapshot is kept. One that is gone has no services in its description. */
export function getKeptSnapshot(tx: ReadTx, order: RestoreOrder): StackSnapshot {
  const snapshot = findSnapshotOf(tx, order)
  if (snapshot?.state === 'kept') return snapshot
  const why = snapshot ? describeUnusable(snapshot) : `the snapshot of stack ${order.original} has expired`
  throw new StatusError('conflict', why, { errorCode: 'not-kept' })
}

/** The volumes that no service mounts must not keep the rest of a snapshot from its restore. */
export function isOutOfReach(tx: ReadTx, order: RestoreOrder, { saved }: DataGroup): boolean {
  const node = tx.get('node', saved.nodeId)
  return isFromSnapshot(order) && isUnmounted(saved) && !(node && keepsItsFiles(node))
}

/** Throws unless each node of the snapshot is ready. A volume that has moved comes back to it, but no directory can. */
export function checkSnapshotNodes(tx: ReadTx, order: RestoreOrder, groups: readonly DataGroup[]): void {
  // Who wants a copy must not be told to replace the original.
  const instead = (): string =>
    policyOf(order).isCopy ? adviseChoice(order.original, 'backup') : adviseBackup(tx, order.original)
  for (const { saved, targets, users } of groups) {
    const { nodeId, nodeName } = saved
    const node = tx.get('node', nodeId)
    const place = `the snapshot of ${saved.sources.map(({ name, path }) => path ?? name).join(', ')} is on ${nodeName}`
    if (!node) throw conflict(`${place}, which has left the swarm. Instead, ${instead()}`)
    if (!keepsItsFiles(node)) throw conflict(`${place}, which is down. Bring it back, or ${instead()}`)
    if (node.status.state !== NodeState.ready) throw unavailable(`${place}, which is not connected. Try again soon`)
    if (node.spec.availability !== Availability.active && users.length > 0)
      throw conflict(`${place}, which takes no tasks. Run "skep node update --availability active ${nodeName}" first`)
    for (const name of policyOf(order).isCopy ? [] : targets.map(placeNameOf).filter(isPath)) {
      const holders = groups.filter((group) => group.targets.map(placeNameOf).includes(name))
      const home = findNewHome(
        tx,
        order.stack,
        name,
        users,
        holders.map((group) => group.saved.nodeId),
      )
      if (home)
        throw conflict(`${place}, but ${name} has moved to ${home.nodeName} since. Move it back, and then roll back`)
    }
  }
}

/** Sorts the targets of one group by the places from which their node takes them. */
export function listKeptOrigins(
  tx: ReadTx,
  order: RestoreOrder,
  groupId: string,
  targets: readonly RestoreTarget[],
): Pick<OrderOf<'stageKept'>, 'keptId' | 'targets' | 'held' | 'consumes'>[] {
  const { keptId: momentId, resting, description } = getKeptSnapshot(tx, order)
  const ownId = (order.only && resting?.keptId) || momentId
  const { sources = [], users = [] } = description.data.find(({ snapshotId }) => snapshotId === groupId) ?? {}
  const sourceOf = ({ from }: RestoreTarget) => sources.find(({ name }) => name === from)
  return [...groupBy(targets, (target) => sourceOf(target)?.heldAs ?? ownId)].map(([keptId, some]) => {
    const source = some[0] && sourceOf(some[0])
    if (!source || parseHeld(keptId).kind === 'set') return { keptId, targets: some }
    const { name, path } = source
    const labels = findTaskLabels(tx, name, findHome(tx, order.original, name, users)?.nodeId ?? '')
    const parts = path === undefined ? [] : description.leftOut.flatMap((one) => partWithin(path, one.source) || [])
    const held = { labels, optedOut: parts.map((part) => `/${part}`) }
    return { keptId, targets: some, held, ...(takesPlaceOfPrimary(tx, order, keptId) && { consumes: true }) }
  })
}

/** The copy of a lost node then becomes the volumes, as in a promotion, which needs neither time nor room. */
function takesPlaceOfPrimary(tx: ReadTx, order: RestoreOrder, heldAs: string): boolean {
  const standby = tx.get('volumeStandby', parseHeldStandby(heldAs)?.standbyId ?? '')
  return standby !== undefined && !policyOf(order).isCopy && isDownOrRemoved(tx.get('node', standby.primaryId))
}

/** Reports the progress of a fork's snapshot as staged bytes, so that clients follow it like any restore. */
export function withSnapshotProgress(tx: ReadTx, restore: StackRestore): StackRestore {
  const snapshot = findSnapshotOf(tx, restore)
  if (restore.phase !== 'planning' || snapshot?.state !== 'taking') return restore
  const { id: snapshotId, error, copiedBytes, description } = snapshot
  const amounts = { bytes: description.bytes, stagedBytes: Math.min(copiedBytes, description.bytes) }
  const part = { snapshotId, nodeId: '', nodeName: '', names: [], users: [], lateUsers: [], ...amounts }
  const waiting = withFailure(restore, error === '' ? undefined : { kind: 'obstacle', detail: error })
  return { ...waiting, phase: 'staging', parts: [{ ...part, state: 'planned' }] }
}
