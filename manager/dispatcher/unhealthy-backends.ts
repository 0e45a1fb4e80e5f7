import { getOrCreate } from '#base/get-or-create.js'
import { taskSpecsEqual } from '#model/schema/equality.js'
import type { Service } from '#model/service.js'
import { hasActivity } from '#model/services/activity.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { isLate } from '#model/services/slow-start.js'
import { getsTraffic } from '#model/services/traffic.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import type { ReadTx, StoreEvent } from '../store/store.js'

const listensUnhealthy = (task: Task): boolean =>
  task.status.container?.listensUnhealthy === true && task.desiredState === TaskState.running && isLate(task)

/** Whether the program and its settings are those of a version that has worked, whatever checks its health. */
function runsProvenProgram(service: Service): boolean {
  const [task, before] = [service.spec.task, service.previousSpec?.task]
  if (!task.container || !before?.container || !service.worked.previous) return false
  const withoutCheck = ({ healthCheck: _, ...container }: typeof task.container) => container
  return taskSpecsEqual(
    { ...task, container: withoutCheck(task.container) },
    { ...before, container: withoutCheck(before.container), forceUpdate: task.forceUpdate },
  )
}

/**
 * Under Compose, a container that fails its health check still gets its requests. So a task that listens, but has not
 * become healthy, gets those that no other task of its service can take. A version that is on trial or has failed gets none,
 * unless only its health check is new.
 */
export class UnhealthyBackends {
  /** The ids of such tasks, by service. */
  private readonly known = new Map<string, Set<string>>()

  clear(): void {
    this.known.clear()
  }

  /** Whether the task is to get traffic although it is not ready. Call it after each change of a task. */
  serves(tx: ReadTx, task: Task): boolean {
    if (!listensUnhealthy(task)) return false
    getOrCreate(this.known, task.serviceId, () => new Set()).add(task.id)
    const service = tx.get('service', task.serviceId)
    if (!service || clusterOf(service.spec)) return false
    if ((hasActivity(service, 'update') || hasActivity(service, 'failed')) && !runsProvenProgram(service)) return false
    return taskSpecsEqual(service.spec.task, task.spec) && !tx.tasksByService(service.id).some(getsTraffic)
  }

  /** The tasks for which the answer may differ after this change of their service, or of another of its tasks. */
  listConcerned(tx: ReadTx, { table, object }: StoreEvent): Task[] {
    const serviceId = table === 'task' ? object.serviceId : table === 'service' ? object.id : ''
    const ids = this.known.get(serviceId)
    if (!ids) return []
    this.known.delete(serviceId)
    return [...ids].flatMap((id) => tx.get('task', id) ?? [])
  }
}
