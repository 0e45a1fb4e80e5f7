import { ipamPluginOf } from '#model/network.js'
import { Availability, type Node } from '#model/node.js'
import { isAbandoned, type Service } from '#model/service.js'
import { isPlaced, type NetworkAttachment, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { VolumeAvailability } from '#model/volume.js'
import { stopsForMove, waitForMove } from '../../data/rules/moving-volumes.js'
import { waitForRival } from '../../data/rules/rival-writers.js'
import { VolumeHomes } from '../../data/rules/volume-homes.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { matchesPlacement } from '../rules/placement.js'
import { othersInSlot } from '../rules/slot-tasks.js'
import { byCreation, isGlobal, isWanted } from '../slots.js'
import { isTaskDirty, serviceForEmptySlot, serviceInVersionOf } from '../task-factory.js'

/*
 * The tasks of a node that is down are given up at once, because nobody knows whether they run. If the node was only cut
 * off, and nothing has taken a task's place, a restart would end its connections for nothing. So its stop is taken back.
 *
 * This is the only change that lowers a desired state. No node sees it: the node has said that it never heard of the stop,
 * and it gets its assignments only after this transaction.
 */

/**
 * Lets a task run on if its slot would only get the same task again, and deletes the replacement that waits. Call it in
 * the transaction in which the node becomes ready, so that the scheduler cannot place the replacement first. `task` has
 * the status that the node has just reported.
 */
export function keepSurvivingTask(tx: WriteTx, node: Node, task: Task): void {
  const service = tx.get('service', task.serviceId)
  if (!service || task.desiredState !== TaskState.shutdown || task.rejection) return
  const others = othersInSlot(tx, task).filter(({ jobIteration }) => jobIteration === task.jobIteration)
  if (others.some((other) => isPlaced(other) || hasTakenPlaceOf(other, task))) return
  const waiting = others.filter(isWanted)
  const next = findNextVersion(tx, service, task, waiting)
  if (!next || isTaskDirty(next, task, node) || isAbandoned(service, task.specVersion)) return
  if (node.spec.availability === Availability.drain || !matchesPlacement(next.spec.task.placement, node)) return
  const networks = task.networks.map((one) => withFixedAddresses(one, waiting))
  if (!stillHasData(tx, task) || networks.some(hasLostAddresses)) return
  for (const { id } of waiting) tx.remove('task', id)
  const desiredState = task.jobIteration === undefined ? TaskState.running : TaskState.complete
  tx.update('task', { ...task, networks, desiredState })
}

/** Whether the other task of the slot is newer and has got a node. The reaper leaves one such task as the proof. */
export function hasTakenPlaceOf(other: Task, task: Task): boolean {
  return other.nodeId !== '' && other.status.state >= TaskState.assigned && byCreation(other, task) > 0
}

/** The service in the version that the slot would run next. Undefined if a job does not need the slot any more. */
function findNextVersion(tx: ReadTx, service: Service, task: Task, waiting: readonly Task[]): Service | undefined {
  const replacement = waiting.toSorted(byCreation).at(-1)
  if (replacement) return serviceInVersionOf(service, replacement)
  const isCurrentJob = isGlobal(service) && task.jobIteration === service.jobStatus?.jobIteration
  if (service.runs || (task.jobIteration !== undefined && !isCurrentJob)) return undefined
  return serviceForEmptySlot(tx, service, { nodeId: task.nodeId })
}

/** False after a failover or a restore, and whenever a new task would have to wait for its data or for another writer. */
function stillHasData(tx: ReadTx, task: Task): boolean {
  const homes = new VolumeHomes(tx).requiredBy(task)
  return (
    homes.every(({ nodeId, restore }) => nodeId === task.nodeId && !restore) &&
    !stopsForMove(tx, task) &&
    (waitForMove(tx, task) ?? waitForRival(tx, task)) === undefined &&
    (task.volumes?.attachments ?? []).every(
      ({ id }) => tx.get('volume', id)?.spec.availability === VolumeAvailability.active,
    )
  )
}

/** See `withoutStrandedAddresses`. Only the managers give addresses on the swarm's networks. */
function hasLostAddresses({ network, addresses }: NetworkAttachment): boolean {
  return addresses.length === 0 && (network.ipam?.configs.length ?? 0) > 0
}

/** A fixed address goes to the replacement at once, which gives it back. A plugin has leased it to that task alone. */
function withFixedAddresses(attachment: NetworkAttachment, [replacement]: readonly Task[]): NetworkAttachment {
  const { id, spec } = attachment.network
  const isFixed = replacement?.spec.networks.some(({ target, addresses }) => target === id && addresses.length > 0)
  if (!isFixed || !hasLostAddresses(attachment) || ipamPluginOf(spec) !== undefined) return attachment
  return { ...attachment, addresses: replacement?.networks.find(({ network }) => network.id === id)?.addresses ?? [] }
}
