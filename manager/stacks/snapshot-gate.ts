import { conflict } from '#base/errors.js'
import { mayStart, type Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { membersOf } from './rules/members.js'
import { objectsAt } from './rules/stack-entries.js'
import { findNewestNumber, findRisk, listNewVersions, type Risk } from './snapshot-risks.js'
import { listKnownObstacles } from '../stack-copies/rules/snapshot-check.js'
import { describeForSnapshot, listStartedServices } from '../stack-copies/rules/snapshot-contents.js'
import {
  awaitsSnapshot,
  holdForSnapshot,
  listWaiters,
  noSnapshotRemedy,
  withoutHold,
} from '../stack-copies/rules/snapshot-waiters.js'
import { dropSnapshot, listSnapshots, startSnapshot } from '../stack-copies/rules/snapshots.js'
import { raiseDesired } from '../orchestrator/plan.js'
import type { Origin } from '../specs/write-spec.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { makesSameTasks } from '../specs/worked.js'

/**
 * The step after a transaction has recorded a stack's revision. It begins the snapshot of a risky one, and holds all new
 * versions while a snapshot is being taken. A rollback never waits. Throws `conflict` if the store shows that no snapshot
 * is possible.
 */
export function gateOnSnapshot(
  tx: WriteTx,
  stack: string,
  origin: Origin,
  { isRollback, skipsSnapshot }: { isRollback: boolean; skipsSnapshot: boolean },
): void {
  const risk = isRollback || skipsSnapshot ? undefined : findRisk(tx.base, tx, stack, origin.actor)
  if (risk) beginSnapshot(tx, stack, risk, origin)
  if (!isRollback && findTaking(tx, stack))
    for (const { old, next } of listNewVersions(tx.base, tx, stack)) holdForSnapshot(tx, old, next)
  else for (const old of membersOf(tx.base, stack, 'service').filter(awaitsSnapshot)) liftHold(tx, old, isRollback)
  dropUnawaitedSnapshot(tx, stack)
}

/** Ends a copy whose revision was rolled back or removed before it could start. */
export function dropUnawaitedSnapshot(tx: WriteTx, stack: string): void {
  const taking = findTaking(tx, stack)
  if (taking && listWaiters(tx, stack).length === 0) dropSnapshot(tx, taking.id)
}

function findTaking(tx: ReadTx, stack: string): StackSnapshot | undefined {
  return listSnapshots(tx, stack).find(({ cause, state }) => cause === 'deployment' && state === 'taking')
}

function beginSnapshot(tx: WriteTx, stack: string, { data, former }: Risk, { actor, nowMs }: Origin): void {
  if (data.included.length === 0 || former === 'forgotten') return
  const beforeRevision = findNewestNumber(tx, stack)
  const contents = describeForSnapshot(tx.base, stack, data, listServicesBefore(tx.base, stack, beforeRevision))
  const [obstacle] = listKnownObstacles(tx, contents, data.included)
  if (obstacle !== undefined)
    throw conflict(`this change of stack ${stack} needs a snapshot of its data, but ${obstacle}. ${noSnapshotRemedy}`)
  const { objects, images } = former ?? contents.description
  const description = { ...contents.description, objects, images, revision: Math.max(0, beforeRevision - 1) }
  const id = `${stack}-${beforeRevision}-${tx.index}`
  startSnapshot(tx, { ...contents, description, id, stack, cause: 'deployment', actor, beforeRevision }, nowMs)
}

/** Docker's client sends a revision service by service, so the first ones may be stored before the risky one comes. */
function listServicesBefore(tx: ReadTx, stack: string, revision: number): Service[] {
  const services = listStartedServices(tx, stack)
  const earlier = objectsAt(tx, stack, 'service', revision - 1)
  if (findNewestNumber(tx, stack) !== revision || earlier.size === 0) return services
  return services.flatMap((service) => {
    const spec = earlier.get(service.spec.name)?.service
    return spec ? { ...service, spec } : []
  })
}

/** Ends the hold of a service if the transaction has given it a version that needs no snapshot. */
function liftHold(tx: WriteTx, old: Service, isRollback: boolean): void {
  const service = tx.get('service', old.id)
  if (!service?.startOrder || service.specVersion === old.specVersion) return
  tx.update('service', { ...service, startOrder: withoutHold(service.startOrder) })
  if (!isRollback && makesSameTasks(old.spec, service.spec)) return
  // The scheduler could start a task of the abandoned version before the orchestrator has seen this change.
  for (const { id, specVersion } of tx.tasksByService(old.id))
    if (!mayStart(old, specVersion)) raiseDesired(tx, id, TaskState.shutdown)
}
