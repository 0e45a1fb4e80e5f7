/* The store as it would be after the loss of a node: its tasks are replaced, and its standby copies are promoted. */
import { must } from '#base/assert.js'
import { idSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'
import { volumeUserOf } from '#model/data/local-volumes.js'
import { isHelperJob } from '#model/jobs/helper-job.js'
import { NodeState, type Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import { conditionAllows } from '#model/services/restart-policy.js'
import { countSleepingSlots } from '#model/services/sleep.js'
import { isFenced } from '#model/services/stop-on-disconnect.js'
import { isStopped } from '#model/services/stop.js'
import { isPlaced, isWanted, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { recordAnswers } from '../data/rules/path-survey.js'
import type { PathAnswers } from '../data/rules/path-gaps.js'
import { VolumeHomes } from '../data/rules/volume-homes.js'
import { lastNodeOf } from '../orchestrator/rules/member-hosts.js'
import { isGlobal, isJob } from '../orchestrator/slots.js'
import { newTask, serviceForEmptySlot, serviceForReplacement } from '../orchestrator/task-factory.js'
import type { ReadTx, WriteTx } from '../store/store.js'

/** A replica that is on a node, or would wake there. */
export interface Replica {
  service: Service
  slot: number
  /** Absent while the service sleeps. */
  task?: Task
}

/** A replica of the lost node, and the task that would replace it. It gets none if it is global, or may not restart. */
export interface LostReplica extends Replica {
  next?: Task
}

/** Jobs come and go, and nobody misses a service that was stopped. */
export const isMeantToRun = (service: Service): boolean =>
  !isJob(service) && !service.runs && !isHelperJob(service.spec) && !isStopped(service)

export const isUp = (node: Node | undefined): boolean => node !== undefined && node.status.state !== NodeState.down

/** Whether the other managers that work are a majority. */
export function keepsQuorum(view: ReadTx, lost: Node): boolean {
  const managers = view.managers()
  const left = managers.filter(
    (one) => one.id !== lost.id && isUp(one) && one.managerStatus?.reachability !== 'unreachable',
  )
  return 2 * left.length > managers.length
}

/** The replicas of these services by their nodes. A slot with tasks on two nodes, as in an update, needs neither. */
export function listReplicasByNode(view: ReadTx, services: readonly Service[]): Map<string, Replica[]> {
  const byNode = new Map<string, Replica[]>()
  const add = (nodeId: string, replica: Replica): void => {
    const others = byNode.get(nodeId)
    if (others) others.push(replica)
    else byNode.set(nodeId, [replica])
  }
  const homes = new VolumeHomes(view)
  for (const service of services) {
    const tasks = view.tasksByService(service.id).filter((task) => isWanted(task) && isPlaced(task))
    const bySlot = new Map<number, Task | undefined>()
    for (const task of tasks) {
      if (isGlobal(service)) add(task.nodeId, { service, slot: 0, task })
      else if (!bySlot.has(task.slot)) bySlot.set(task.slot, task)
      else if (bySlot.get(task.slot)?.nodeId !== task.nodeId) bySlot.set(task.slot, undefined)
    }
    for (const [slot, task] of bySlot) if (task) add(task.nodeId, { service, slot, task })
    for (let slot = 1; slot <= countSleepingSlots(service.spec); slot++) {
      const nodeId = homes.requiredBy(volumeUserOf(service, slot))[0]?.nodeId ?? lastNodeOf(view, { service, slot })?.id
      if (nodeId !== undefined) add(nodeId, { service, slot })
    }
  }
  return byNode
}

/** The tasks that wait for the node with their volumes. After a failover, they compete for the room of the standby node. */
export function listWaitingTasks(view: ReadTx, nodeId: string): Task[] {
  const homes = new VolumeHomes(view)
  const records = view.list('volumeLocation').filter((record) => record.nodeId === nodeId)
  return [...new Set(records.map(({ serviceId }) => serviceId))]
    .flatMap((id) => view.tasksByService(id))
    .filter((task) => isWanted(task) && task.nodeId === '' && task.status.state === TaskState.pending)
    .filter((task) => homes.requiredBy(task).some((home) => home.nodeId === nodeId))
}

/**
 * Writes what the dispatcher and the orchestrator would, until the fences have run out. With `paths`, the bound paths are
 * judged anew, as the scheduler has it done before it places a task.
 */
export function loseNode(
  tx: WriteTx,
  node: Node,
  replicas: readonly Replica[],
  nowMs: number,
  paths: PathAnswers | undefined,
): LostReplica[] {
  tx.update('node', { ...node, status: { ...node.status, state: NodeState.down } })
  for (const task of tx.tasksByNode(node.id).filter(isPlaced)) {
    const status = isFenced(task) ? { ...task.status, state: TaskState.orphaned, timestampMs: nowMs } : task.status
    tx.update('task', { ...task, status, desiredState: isWanted(task) ? TaskState.shutdown : task.desiredState })
  }
  const [cluster] = tx.list('cluster')
  let count = 0
  // No real id has a hyphen.
  const ids = { ...idSource(seededRng(0)), objectId: () => `next-${++count}` }
  const lost = replicas.map((replica): LostReplica => {
    const { service, slot, task } = replica
    if (isGlobal(service) || (task && !conditionAllows(task, false))) return replica
    const version = task ? serviceForReplacement(tx, service, task) : serviceForEmptySlot(tx, service)
    const made = newTask({ ids, nowMs: () => nowMs }, cluster, version, { slot })
    // The allocator would give it the networks and ports of its predecessor.
    const allocated = task && { networks: task.networks, endpoint: task.endpoint }
    tx.create('task', { ...made, ...allocated, status: { ...made.status, state: TaskState.pending } })
    return { ...replica, next: must(tx.get('task', made.id), 'it was just created') }
  })
  if (paths?.size) {
    const answers = new Map([...paths].filter(([nodeId]) => nodeId !== node.id))
    const binding = replicas.filter(
      ({ service }) => service.spec.task.container?.mounts.length || service.spec.task.container?.devices.length,
    )
    for (const id of new Set(binding.map(({ service }) => service.id))) recordAnswers(tx, id, answers)
  }
  return lost
}
