import type { Service } from '#model/service.js'
import { isSkippedByDrills } from '#model/settings/backup-settings.js'
import { isWanted, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { membersOf } from '../../stacks/rules/members.js'
import { ownerOf } from '../../stacks/rules/owner.js'
import type { ReadTx } from '../../store/store.js'

/** The copy's services with their helper jobs. */
export function listAllServices(tx: ReadTx, copy: string): Service[] {
  return tx.list('service').filter((service) => ownerOf(tx, service) === copy)
}

export function listAllTasks(tx: ReadTx, copy: string): Task[] {
  return listAllServices(tx, copy).flatMap(({ id }) => tx.tasksByService(id))
}

/** The services that have to work. */
export function listJudgedServices(tx: ReadTx, copy: string): Service[] {
  return membersOf(tx, copy, 'service').filter(({ spec }) => !isSkippedByDrills(spec))
}

export function listRunningTasks(tx: ReadTx, { id }: Service): Task[] {
  return tx.tasksByService(id).filter((task) => isWanted(task) && task.status.state === TaskState.running)
}

/** The nodes that have data or tasks of the copy. */
export function listUsedNodeIds(tx: ReadTx, copy: string): string[] {
  const users = [...(tx.get('stackRestore', copy)?.parts ?? []), ...listAllTasks(tx, copy)]
  return [...new Set(users.flatMap(({ nodeId }) => nodeId || []))]
}
