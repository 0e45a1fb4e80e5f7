/*
 * A deployment's snapshot is taken while the earlier version serves. That one writes on until it stops, and many programs
 * save their last changes only then. So the snapshot is taken once more before the first new task starts.
 * That is all of the stack's data again, because the parts of a snapshot have to be from one moment. If another new version has
 * started by then, the first snapshot stays, and the second copy only serves the return of a version that never becomes ready.
 */
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { slotCountOf } from '#model/data/local-volumes.js'
import { writtenDataOf } from '#model/data/task-data.js'
import type { Service } from '#model/service.js'
import { hasStarted, writtenSources, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { servesOnlyWhenReady } from './returnable.js'
import { isUsedByRestore } from './snapshot-retention.js'
import { isLeavingFailure } from './snapshot-waiters.js'
import { isOfFailureAction, listSnapshots } from './snapshots.js'
import { othersInSlot } from '../../orchestrator/rules/slot-tasks.js'
import { budgetOf } from '../../orchestrator/rules/stop-budget.js'
import { isOfVersion, stackOf } from '../../stacks/rules/members.js'
import { findUndecided } from '../../stacks/rules/undo.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

export const isBeingRenewed = ({ state, renewal }: StackSnapshot): boolean => state === 'kept' && renewal === 'asked'

const writesData = (task: Task): boolean => writtenSources(task).length > 0

/**
 * Call it for a task that is about to start. Asks for the renewal if that is due, and returns whether the task has to wait.
 * One without data never has to.
 */
export function holdForRenewal(tx: WriteTx, service: Service, task: Task): boolean {
  if (!writesData(task)) return false
  const snapshot = findSnapshotBefore(tx, service)
  if (!snapshot) return false
  if (snapshot.renewal !== undefined) return isBeingRenewed(snapshot)
  if (!followsStoppedWriter(tx, service, task) || !(mayRenew(tx, snapshot) || mayNeedReturn(tx, snapshot))) return false
  tx.update('stackSnapshot', { ...snapshot, renewal: 'asked' })
  return true
}

/** The snapshot for which the service's new version has waited. */
function findSnapshotBefore(tx: ReadTx, service: Service): StackSnapshot | undefined {
  const stack = stackOf(service)
  const newest = stack === undefined ? undefined : tx.get('stack', stack)?.revisions.at(-1)
  if (stack === undefined || !newest || (newest.outcome !== 'running' && !isLeavingFailure(service))) return undefined
  return listSnapshots(tx, stack).findLast(
    (one) =>
      one.cause === 'deployment' &&
      one.state === 'kept' &&
      revisionWaitingFor(one) === newest.number &&
      (isOfFailureAction(one) ? isLeavingFailure(service) : newest.outcome === 'running'),
  )
}

/** A failure action stays in the revision that it leaves. */
const revisionWaitingFor = ({ beforeRevision, description }: StackSnapshot): number =>
  beforeRevision || description.revision

/** The other replicas of a service write on, and a member of a cluster must not stay away for longer. */
function followsStoppedWriter(tx: ReadTx, service: Service, task: Task): boolean {
  if (slotCountOf(service.spec) !== 1 || budgetOf(tx, service)?.isDeclared) return false
  const others = othersInSlot(tx, task)
  return (
    others.every(({ status }) => status.state > TaskState.running) &&
    others.some((old) => old.specVersion < task.specVersion && writesData(old))
  )
}

/**
 * Whether nothing but the earlier version can have written to the data since the snapshot was begun. A new task without
 * data can write through another one, as a migration does. So it is harmless only if it began while the data `wasAtRest`.
 */
export function mayRenew(tx: ReadTx, snapshot: StackSnapshot, { wasAtRest = false } = {}): boolean {
  const { stack, description, meta } = snapshot
  const newest = tx.get('stack', stack)?.revisions.at(-1)?.number
  if (newest !== revisionWaitingFor(snapshot) || isUsedByRestore(tx, snapshot)) return false
  return tx.servicesInStack(stack).every(({ id, spec, specVersion }) => {
    const earlier = description.objects.services.find(({ name }) => name === spec.name)
    const isChanged = !isOfVersion({ spec: spec.task }, earlier)
    // The job of a `pre_start` leaves no task behind.
    if (isChanged && spec.before?.preStart.length) return false
    const isNew = (task: Task): boolean =>
      task.meta.createdAtMs > meta.createdAtMs || (isChanged && task.specVersion === specVersion)
    const mayWrite = (task: Task): boolean => task.desiredState > TaskState.ready && (!wasAtRest || writesData(task))
    return !tx.tasksByService(id).some((task) => isNew(task) && mayWrite(task))
  })
}

/** Whether a service is between its two versions, and would go back with its volumes if the new one never became ready. */
export function mayNeedReturn(tx: ReadTx, snapshot: StackSnapshot): boolean {
  const { stack, beforeRevision, description } = snapshot
  if (tx.get('stack', stack)?.revisions.at(-1)?.number !== beforeRevision || isUsedByRestore(tx, snapshot)) return false
  return tx.servicesInStack(stack).some((service) => {
    const earlier = description.objects.services.find(({ name }) => name === service.spec.name)
    if (!earlier || isOfVersion({ spec: service.spec.task }, earlier) || !servesOnlyWhenReady(tx, service)) return false
    const tasks = tx.tasksByService(service.id)
    const hasVolume = (task: Task): boolean => writtenDataOf(task).some(({ kind }) => kind === 'volume')
    return (
      tasks.some(hasVolume) &&
      !tasks.some(
        (task) =>
          mayRun(task) ||
          (hasStarted(task) && isOfVersion(task, service.spec) && task.meta.createdAtMs > snapshot.meta.createdAtMs),
      )
    )
  })
}

/** Whether the separate copy of the resting volumes has no use any more. */
export function isRestingCopySpent(tx: ReadTx, snapshot: StackSnapshot): boolean {
  const stack = tx.get('stack', snapshot.stack)
  const newest = stack?.revisions.at(-1)
  const isOpen = newest?.number === snapshot.beforeRevision && (newest.outcome === 'running' || findUndecided(stack))
  return !isUsedByRestore(tx, snapshot) && !(isOpen && snapshot.state === 'kept')
}

/** Whether no task that writes the stack's data runs, or may start without a further order. */
export function isDataAtRest(tx: ReadTx, stack: string): boolean {
  return !hasWriter(tx, stack, mayRun)
}

const mayRun = (task: Task): boolean => task.desiredState > TaskState.ready && task.status.state <= TaskState.running

/** The snapshot's volumes that no task of any stack writes now, or may write without a further order. */
export function listRestingVolumes(tx: ReadTx, { description }: Pick<StackSnapshot, 'description'>): string[] {
  return description.data.flatMap(({ nodeId, sources }) => {
    const written = tx.tasksByNode(nodeId).filter(mayRun).flatMap(writtenDataOf)
    return sources.flatMap(({ name, path }) =>
      path !== undefined || written.some((one) => one.source === name) ? [] : name,
    )
  })
}

export function hasStoppingWriter(tx: ReadTx, stack: string): boolean {
  const isStopping = (task: Task): boolean =>
    task.desiredState >= TaskState.shutdown && task.status.state === TaskState.running
  return hasWriter(tx, stack, isStopping)
}

const hasWriter = (tx: ReadTx, stack: string, fits: (task: Task) => boolean): boolean =>
  tx.servicesInStack(stack).some(({ id }) => tx.tasksByService(id).some((task) => writesData(task) && fits(task)))

export function endRenewal(tx: WriteTx, id: string): void {
  const present = tx.get('stackSnapshot', id)
  if (present?.renewal === 'asked') tx.update('stackSnapshot', { ...present, renewal: 'ended' })
}
