import { must } from '#base/assert.js'
import { invalid } from '#base/errors.js'
import type { FirstTask } from '#model/stacks/change-plan.js'
import { slotCountOf, volumeUserOf } from '#model/data/local-volumes.js'
import { dataOf } from '#model/data/task-data.js'
import { strayLocationId, volumeLocationId } from '#model/data/volume-location.js'
import { nodeName, type Node } from '#model/node.js'
import { isJobMode, type Service } from '#model/service.js'
import { namesReplicas, replicaKey } from '#model/services/replica-hostname.js'
import { replicasShareData } from '#model/stacks/task-groups.js'
import { TaskState } from '#model/task-state.js'
import { directoryRecordsOf } from '../data/rules/directory-homes.js'
import { boundVolumes, ownLocation } from '../data/rules/volume-homes.js'
import { keepHostnames } from '../orchestrator/rules/kept-hostnames.js'
import { newTask, type TaskFactory } from '../orchestrator/task-factory.js'
import type { WriteTx } from '../store/store.js'

/** Gives a new service the tasks that it had in another swarm. Its orchestrator goes on from them. */
export function createFirstTasks(tx: WriteTx, factory: TaskFactory, service: Service, tasks: FirstTask[]): void {
  const slots = slotCountOf(service.spec)
  const places = new Set(tasks.map(({ slot, nodeId }) => (slots === undefined ? nodeId : slot)))
  if (places.size < tasks.length || tasks.some(({ slot }) => (slot === 0) !== (slots === undefined)))
    throw invalid('each of its first tasks needs its own slot from 1, or in a global service its own node and slot 0')
  const names = tasks.flatMap((task) => (task.hostname ? [[replicaKey(task), task.hostname]] : []))
  if (namesReplicas(service.spec))
    keepHostnames(tx, must(tx.get('service', service.id), 'it was written'), Object.fromEntries(names))
  for (const [at, { slot, nodeId, isComplete }] of tasks.entries()) {
    const node = tx.get('node', nodeId)
    if (!node) throw invalid(`the node ${nodeId} of one of its first tasks is not in the swarm`)
    recordData(tx, service, slot, node)
    // A service without replicas or with a schedule only has to find its data later.
    if (service.runs || at >= (slots ?? Infinity)) continue
    const task = { ...newTask(factory, tx.list('cluster')[0], service, { slot }), nodeId: node.id }
    if (isComplete) {
      task.status = {
        ...task.status,
        state: TaskState.complete,
        mark: 'imported',
        message: 'completed in another swarm',
      }
      if (!isJobMode(service.spec.mode)) task.desiredState = TaskState.shutdown
    }
    tx.create('task', task)
  }
}

/** Replaces the records of an earlier service of this name, whose data may have been on another node. */
function recordData(tx: WriteTx, service: Service, slot: number, node: Node): void {
  const serviceName = service.spec.name
  const user = volumeUserOf(service, slot)
  for (const { source } of dataOf(user))
    for (const { id } of directoryRecordsOf(tx, source, serviceName)) tx.remove('directoryLocation', id)
  for (const { name: volume } of boundVolumes(tx, service, user)) {
    const first = ownLocation(tx, service, volume)
    const strayId = strayLocationId(volume, serviceName, slot)
    // Replicas that had the volume on several nodes each get theirs back.
    const isStray = first !== undefined && first.nodeId !== node.id && replicasShareData(service.spec)
    if (!isStray && tx.get('volumeLocation', strayId)) tx.remove('volumeLocation', strayId)
    const id = isStray ? strayId : volumeLocationId(volume, serviceName)
    const place = { slot, nodeId: node.id, nodeName: nodeName(node), kind: 'unchecked' as const }
    const location = { id, volume, serviceId: service.id, serviceName, ...place }
    const old = tx.get('volumeLocation', id)
    if (old) tx.update('volumeLocation', { ...location, meta: old.meta })
    else tx.create('volumeLocation', location)
  }
}
