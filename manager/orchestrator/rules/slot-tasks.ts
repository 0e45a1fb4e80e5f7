import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import type { ReadTx } from '../../store/store.js'

type InSlot = Pick<Task, 'id' | 'serviceId' | 'slot' | 'nodeId'>

/** The other tasks of the task's slot, with its history. */
export function othersInSlot(tx: ReadTx, { id, serviceId, slot, nodeId }: InSlot): Task[] {
  if (serviceId === '') return []
  const tasks = slot > 0 ? tx.tasksBySlot(serviceId, slot) : tx.tasksByNode(nodeId)
  return tasks.filter((other) => other.serviceId === serviceId && other.id !== id)
}

/** The other tasks of the task's slot that should run, now or later. Jobs have none. */
export function wantedBeside(tx: ReadTx, task: InSlot): Task[] {
  return othersInSlot(tx, task).filter(({ desiredState }) => desiredState <= TaskState.running)
}

/** The task that this one is to replace, as long as nobody has told it to stop. */
export function predecessorOf(tx: ReadTx, task: InSlot): Task | undefined {
  return wantedBeside(tx, task).find(({ desiredState }) => desiredState === TaskState.running)
}
