import { isUndoActor } from '#model/access/actor.js'
import { mayStart, type Service } from '#model/service.js'
import { hasConsent, lackOfConsent, type Consent } from '#model/stacks/concern.js'
import { TaskState } from '#model/task-state.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { membersOf } from './rules/members.js'
import { objectsAt } from './rules/stack-entries.js'
import { findKnownLack } from './snapshot-lack.js'
import {
  findNewestNumber,
  findSnapshotNeed,
  listNewVersions,
  type SnapshotNeed,
  type StackChange,
} from './snapshot-need.js'
import { listKnownObstacles } from '../stack-copies/rules/snapshot-check.js'
import { describeForSnapshot, listStartedServices, mayHaveData } from '../stack-copies/rules/snapshot-contents.js'
import { listRestingVolumes } from '../stack-copies/rules/snapshot-renewal.js'
import { awaitsSnapshot, holdForSnapshot, listWaiters, withoutHold } from '../stack-copies/rules/snapshot-waiters.js'
import {
  asNotTaken,
  dropSnapshot,
  findAwaitedSnapshot,
  isOfFailureAction,
  listSnapshots,
  startSnapshot,
} from '../stack-copies/rules/snapshots.js'
import { describeStackObjects, listSavedImages } from '../stack-copies/rules/stack-objects.js'
import { raiseDesired } from '../orchestrator/plan.js'
import { raiseVersion, type Origin } from '../specs/write-spec.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { makesSameTasks } from '../specs/worked.js'

type Demands = Pick<StackSnapshot, 'isOptional' | 'isNeeded'>

interface Gate {
  isRollback: boolean
  /** The data that a restore replaces becomes its moment. */
  replacesData: boolean
  consent: Consent | undefined
}

/**
 * The step after a transaction has recorded a stack's revision. It begins the snapshot, and holds all new versions while
 * that is being taken. Throws `conflict` if the store shows that no whole snapshot is possible, and nobody has agreed to that.
 */
export function gateOnSnapshot(tx: WriteTx, stack: string, origin: Origin, gate: Gate): void {
  const { isRollback, replacesData, consent } = gate
  const change = { before: tx.base, after: tx, stack, actor: origin.actor, isRollback }
  const isWaived = replacesData || hasConsent(consent, { kind: 'no-snapshot', subject: stack })
  const need = isWaived ? undefined : findSnapshotNeed(change)
  if (need?.shared) shareSnapshot(tx, need.shared, chooseDemands(change, need, consent))
  else if (need) beginSnapshot(tx, change, need, { nowMs: origin.nowMs, consent })
  const isTaking = findAwaitedSnapshot(tx, stack) !== undefined
  const held = isTaking && !replacesData ? listNewVersions(change) : []
  for (const { old, next } of held) holdForSnapshot(tx, old, raiseVersion(tx, old, next), isRollback)
  if (isRollback || !isTaking)
    for (const old of membersOf(tx.base, stack, 'service'))
      if (awaitsSnapshot(old) && !held.some(({ next }) => next.id === old.id)) liftHold(tx, old, isRollback)
  dropUnawaitedSnapshot(tx, stack)
}

/** Ends a copy whose revision was rolled back or removed before it could start. */
export function dropUnawaitedSnapshot(tx: WriteTx, stack: string): void {
  const taking = findAwaitedSnapshot(tx, stack)
  if (taking && listWaiters(tx, stack).length === 0) dropSnapshot(tx, taking.id)
}

/** The leader's own rollback has nobody to ask, and the moment before the failed deployment has the data. */
export const mayGoWithout = ({ actor }: StackChange, { hasOnlyLayers }: SnapshotNeed): boolean =>
  hasOnlyLayers === true || isUndoActor(actor)

function chooseDemands(change: StackChange, need: SnapshotNeed, consent: Consent | undefined): Demands {
  if (mayGoWithout(change, need)) return { isOptional: true }
  const mayLack = hasConsent(consent, { kind: 'partial-snapshot', subject: change.stack })
  return mayLack ? { isOptional: true, isNeeded: true } : {}
}

/** The snapshot has to satisfy the change that demands most. */
function shareSnapshot(tx: WriteTx, { id }: StackSnapshot, demands: Demands): void {
  const present = tx.get('stackSnapshot', id)
  if (!present?.isOptional) return
  // Users find the way back from a later revision by its number.
  const beforeRevision = findNewestNumber(tx, present.stack)
  const isLater = isOfFailureAction(present) && beforeRevision > present.description.revision
  const own = isLater ? { ...present, beforeRevision } : present
  const { isOptional: _, isNeeded: _needed, ...rest } = own
  const shared = demands.isOptional && !demands.isNeeded ? own : { ...rest, ...demands }
  if (shared !== present) tx.update('stackSnapshot', shared)
}

function beginSnapshot(
  tx: WriteTx,
  change: StackChange,
  need: SnapshotNeed,
  { nowMs, consent }: { nowMs: number; consent: Consent | undefined },
): void {
  const { stack, actor } = change
  const { data, former } = need
  const lack = mayGoWithout(change, need) ? undefined : findKnownLack(change, need)
  if (lack && !hasConsent(consent, lack)) throw lackOfConsent([lack])
  if (!mayHaveData(data)) return
  const beforeRevision = findNewestNumber(tx, stack)
  const contents = describeForSnapshot(tx.base, stack, data, listServicesBefore(tx.base, stack, beforeRevision))
  const [obstacle] = listKnownObstacles(tx, contents, data.included)
  const { objects, images } = former === 'forgotten' ? describeNewCode(tx, stack) : (former ?? contents.description)
  const description = { ...contents.description, objects, images, revision: Math.max(0, beforeRevision - 1) }
  const id = `${stack}-${beforeRevision}-${tx.index}`
  const order = { ...contents, description, id, stack, cause: 'deployment' as const, actor, beforeRevision }
  const names = listRestingVolumes(tx.base, order)
  const resting = names.length > 0 && { resting: { names, timeMs: nowMs } }
  if (obstacle === undefined)
    startSnapshot(tx, { ...order, ...resting, ...chooseDemands(change, need, consent) }, nowMs)
  else if (!listSnapshots(tx, stack).some((one) => one.beforeRevision === beforeRevision))
    startSnapshot(tx, asNotTaken(order, obstacle), nowMs)
}

/** The code that has written the data is unknown. With the new code, the moment can still give the data back. */
function describeNewCode(tx: ReadTx, stack: string): Pick<StackSnapshot['description'], 'objects' | 'images'> {
  const objects = describeStackObjects(tx, stack)
  return { objects, images: listSavedImages(objects.services) }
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
