/* A snapshot has its description in the store, and can be restored only on the nodes that keep its data. */
import { conflict, StatusError, unavailable } from '#base/errors.js'
import { isFromSnapshot, policyOf } from '#model/backups/restore-kind.js'
import { withFailure, type RestoreOrder, type StackRestore } from '#model/backups/stack-restore.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { NodeState } from '#model/node.js'
import { keepsItsFiles } from '../../data/rules/directory-homes.js'
import type { ReadTx } from '../../store/store.js'
import { describeUnusable } from '../rules/snapshot-choice.js'
import { placeNameOf, type DataGroup } from './contents.js'
import { findNewHome, isPath } from './homes.js'

export const findSnapshotOf = (tx: ReadTx, order: RestoreOrder): StackSnapshot | undefined =>
  isFromSnapshot(order) ? tx.get('stackSnapshot', order.backupId) : undefined

/** Throws with the code `not-kept` unless the snapshot is kept. One that is gone has no services in its description. */
export function getKeptSnapshot(tx: ReadTx, order: RestoreOrder): StackSnapshot {
  const snapshot = findSnapshotOf(tx, order)
  if (snapshot?.state === 'kept') return snapshot
  const why = snapshot ? describeUnusable(snapshot) : `the snapshot of stack ${order.original} has expired`
  throw new StatusError('conflict', why, { errorCode: 'not-kept' })
}

/** Throws unless each node of the snapshot is ready, and still has the data that the snapshot is to replace. */
export function checkSnapshotNodes(tx: ReadTx, order: RestoreOrder, groups: readonly DataGroup[]): void {
  for (const { saved, targets, users } of groups) {
    const { nodeId, nodeName } = saved
    const node = tx.get('node', nodeId)
    const place = `the snapshot of ${saved.sources.map(({ name, path }) => path ?? name).join(', ')} is on ${nodeName}`
    if (!node) throw conflict(`${place}, which has left the swarm. Restore a backup instead`)
    if (!keepsItsFiles(node)) throw conflict(`${place}, which is down. Bring it back, or restore a backup`)
    if (node.status.state !== NodeState.ready) throw unavailable(`${place}, which is not connected. Try again soon`)
    for (const name of policyOf(order).isCopy ? [] : targets.map(placeNameOf)) {
      const holders = groups.filter((group) => group.targets.map(placeNameOf).includes(name))
      const home = findNewHome(
        tx,
        order.stack,
        name,
        users,
        holders.map((group) => group.saved.nodeId),
      )
      if (!home) continue
      const remedy = isPath(name) ? 'Move it back' : `Run "skep volume move ${name} ${nodeName}"`
      throw conflict(`${place}, but ${name} has moved to ${home.nodeName} since. ${remedy}, and then roll back`)
    }
  }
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
