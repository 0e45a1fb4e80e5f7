/*
 * A service's failure action starts another version on the stack's data, so it waits for a snapshot like any other rollback. It
 * makes no revision, and has nobody to ask: without that snapshot it goes on, and relies on the one before the failed deployment.
 */
import type { Service } from '#model/service.js'
import { raiseVersion, type Origin } from '../../specs/write-spec.js'
import { listKnownObstacles } from '../../stack-copies/rules/snapshot-check.js'
import { describeForSnapshot, listSnapshotData } from '../../stack-copies/rules/snapshot-contents.js'
import { holdForSnapshot } from '../../stack-copies/rules/snapshot-waiters.js'
import { asNotTaken, findAwaitedSnapshot, startSnapshot } from '../../stack-copies/rules/snapshots.js'
import { stackOf } from '../../stacks/rules/members.js'
import { startsOtherVersion } from '../../stacks/rules/other-version.js'
import { isThrowawayCopy } from '../../stacks/rules/seal.js'
import type { WriteTx } from '../../store/store.js'

/** The step after the transaction has given `failed` its previous spec, which has made it `service`. */
export function gateRollbackOnSnapshot(tx: WriteTx, failed: Service, service: Service, origin: Origin): void {
  const stack = stackOf(service)
  if (stack === undefined || isThrowawayCopy(tx, stack) || !startsOtherVersion(tx.base, service)) return
  if (!findAwaitedSnapshot(tx, stack)) beginSnapshot(tx, stack, origin)
  if (findAwaitedSnapshot(tx, stack)) holdForSnapshot(tx, failed, raiseVersion(tx, failed, service), true)
}

function beginSnapshot(tx: WriteTx, stack: string, { actor, nowMs }: Origin): void {
  const data = listSnapshotData(tx.base, stack)
  const id = `${stack}-rollback-${tx.index}`
  // The earlier version gets none of the failed one's own files, which stay on their node.
  if (data.included.length === 0 || tx.get('stackSnapshot', id)) return
  const contents = describeForSnapshot(tx.base, stack, data)
  const order = { ...contents, id, stack, cause: 'deployment' as const, actor, beforeRevision: 0, isOptional: true }
  const [obstacle] = listKnownObstacles(tx, contents, data.included)
  startSnapshot(tx, obstacle === undefined ? order : asNotTaken(order, obstacle), nowMs)
}
