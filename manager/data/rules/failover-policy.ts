/* Decides which volumes fail over without being asked. */
import { asksForAutoPromotion, asksForManualPromotion } from '#model/data/auto-promotion.js'
import { failoverManagersMin, failoverOf, listFailoverMounts } from '#model/data/failover.js'
import { localVolumesOf } from '#model/data/local-volumes.js'
import { goodCopyOf, type VolumeStandby } from '#model/data/volume-standby.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { isFenced, refusesFence, stopOnDisconnectMs } from '#model/services/stop-on-disconnect.js'
import { TaskState } from '#model/task-state.js'
import { isPlaced, type Task } from '#model/task.js'
import type { ReadTx } from '../../store/store.js'

/** The slots of a group of volumes. */
type Users = readonly { service: Service }[]

/**
 * - `manual`: nobody asks for an automatic failover, or a label overrules `x-failover`.
 * - `few-managers`: `x-failover` asks for it, and fences nothing until that has changed.
 */
export type ManualCause = 'manual' | 'few-managers'

/**
 * - `unfenced`: a task may go on writing on the node. Without `task`, the node has yet to confirm its fences.
 * - `far-behind`, `before-restore`: the copy would lose more than was agreed to.
 */
export interface FailoverObstacle {
  kind: ManualCause | 'no-copy' | 'unfenced' | 'far-behind' | 'before-restore'
  task?: Task
}

export function countManagers(tx: ReadTx): number {
  return tx.list('node').filter(({ managerStatus }) => managerStatus).length
}

/** Whether the service's own labels ask for an automatic failover. They hold with any number of managers. */
export function hasAutoLabels({ task }: ServiceSpec): boolean {
  return asksForAutoPromotion(task) && stopOnDisconnectMs(task) !== undefined
}

/** Whether `x-failover: true` holds for the volumes of these slots, whatever the swarm is like. */
export function asksForFences(users: Users): boolean {
  const specs = users.map(({ service }) => service.spec)
  const isOverruled = (spec: ServiceSpec): boolean =>
    asksForManualPromotion(spec.task) || refusesFence(spec.task) || Boolean(clusterOf(spec))
  return (
    specs.some((spec) => failoverOf(spec) === 'auto' && listFailoverMounts(spec).length > 0) && !specs.some(isOverruled)
  )
}

/** Why `x-failover` fences no task of these slots on the node. Undefined if it does. */
export function findFencelessCause(tx: ReadTx, users: Users): ManualCause | undefined {
  if (!asksForFences(users)) return 'manual'
  return countManagers(tx) < failoverManagersMin ? 'few-managers' : undefined
}

/** Why the volumes of these slots on the node wait for a command. Undefined if their failover is meant to be automatic. */
export function findManualCause(tx: ReadTx, users: Users): ManualCause | undefined {
  return users.some(({ service }) => hasAutoLabels(service.spec)) ? undefined : findFencelessCause(tx, users)
}

/** The tasks on the primary that use the volumes and may run, as far as the managers have been told. */
export function listWriters(tx: ReadTx, { primaryId, volumes, last }: VolumeStandby): Task[] {
  // The managers also give up tasks that never stop by themselves: after a day, and with their node.
  const isGivenUp = ({ status }: Task): boolean =>
    status.state === TaskState.orphaned && status.timestampMs >= (last?.momentMs ?? 0)
  return tx
    .tasksByNode(primaryId)
    .filter((task) => isPlaced(task) || isGivenUp(task))
    .filter((task) => localVolumesOf(task).some(({ name }) => volumes.includes(name)))
}

/**
 * Why the leader would not promote the copy by itself if its primary were lost now, or does not if it is. `users` are the
 * slots of `groupWith(groupsOn(tx, primaryId), volumes)`. `planPromotion` has the conditions that also bind a user.
 */
export function findFailoverObstacle(tx: ReadTx, standby: VolumeStandby, users: Users): FailoverObstacle | undefined {
  const cause = findManualCause(tx, users)
  if (cause) return { kind: cause }
  const copy = goodCopyOf(standby)
  if (!copy) return { kind: 'no-copy' }
  const task = listWriters(tx, standby).find((one) => !isFenced(one))
  if (task) return { kind: 'unfenced', task }
  // The records of tasks that were given up do not last, so their absence proves nothing.
  const hasLabels = users.every(({ service }) => stopOnDisconnectMs(service.spec.task) !== undefined)
  if (!hasLabels && standby.fencedNodeId !== standby.primaryId) return { kind: 'unfenced' }
  if (copy.isBeforeRestore) return { kind: 'before-restore' }
  return copy.isFarBehind ? { kind: 'far-behind' } : undefined
}
