import { slotCountOf } from '#model/data/local-volumes.js'
import type { TaskId } from '#model/ids.js'
import type { Service } from '#model/service.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import type { Filter } from './filters/filter.js'
import { readyFilter } from './filters/ready.js'
import { NodeInfo } from './node-info.js'
import { Pipeline } from './pipeline.js'
import type { ReadTx } from '../store/store.js'

/** The most replicas of one service that are counted. */
const replicasMax = 100

/**
 * A test of whether a node can take all tasks of these services at once. Their tasks may not exist yet, so `like` lends
 * the other fields to their stand-ins. Jobs come and go, so they have to suit the node but take no room.
 */
export function roomFor(
  tx: ReadTx,
  services: readonly Service[],
  like: Task,
  filters: readonly Filter[],
): (node: NodeInfo) => boolean {
  const needs = services.map((service) => {
    const task = standIn(tx, service, like)
    const isJob = service.spec.defaults?.role === 'job'
    const count = isJob ? 0 : Math.min(replicasMax, slotCountOf(service.spec) ?? 0)
    return { task, pipeline: new Pipeline(task, filters), count }
  })
  return (node) => {
    if (!needs.every(({ pipeline }) => pipeline.accepts(node))) return false
    const added: string[] = []
    const fits = needs.every(({ task, pipeline, count }) => {
      for (let slot = 1; slot <= count; slot++) {
        if (!pipeline.accepts(node)) return false
        const id = `${task.id}.${slot}` as TaskId
        node.add({ ...task, id })
        added.push(id)
      }
      return true
    })
    for (const id of added) node.remove(id)
    return fits
  }
}

/** Whether the node, once it is ready, has room for the task after its predecessor and all stopping tasks have ended. */
export function hasRoomSoon(
  tx: ReadTx,
  task: Task,
  { node, tasks, isAlone }: NodeInfo,
  filters: readonly Filter[],
): boolean {
  const ownIds = new Set<string>(tx.tasksBySlot(task.serviceId, task.slot).map(({ id }) => id))
  const later = new NodeInfo(node, undefined, isAlone)
  // While an update is placed, the node counts the predecessors of all its tasks as stopping.
  for (const other of tasks.values())
    if (!ownIds.has(other.id) && (tx.get('task', other.id) ?? other).desiredState <= TaskState.complete)
      later.add(other)
  const lasting = filters.filter((filter) => filter !== readyFilter)
  return new Pipeline(task, lasting).accepts(later)
}

function standIn(tx: ReadTx, { id, spec }: Service, like: Task): Task {
  const endpoint = spec.endpoint ?? { mode: 'vip', ports: [] }
  return {
    ...like,
    id: id as string as TaskId,
    serviceId: id,
    slot: 1,
    spec: spec.task,
    serviceAnnotations: { name: spec.name, labels: spec.labels },
    networks: spec.task.networks.flatMap(({ target }) => {
      const network = tx.get('network', target)
      return network ? [{ network, addresses: [], aliases: [], driverOptions: {} }] : []
    }),
    endpoint: { spec: endpoint, ports: endpoint.ports, virtualIps: [] },
  }
}
