import { NodeState } from '#model/node.js'
import { UpdateOrder } from '#model/service.js'
import { stopOnDisconnectMs } from '#model/stop-on-disconnect.js'
import { isPlaced, type Task } from '#model/task.js'
import { othersInSlot } from '../../store/slot-tasks.js'
import type { ReadTx } from '../../store/store.js'
import { isWanted } from '../slots.js'
import type { NewTask } from '../task-factory.js'
import { rolloutConfigOf } from '../update/order.js'

/** Whether the task may run and its end will become known: its node reports it, or stops it while it is cut off. */
export function isAwaitable(tx: ReadTx, task: Task): boolean {
  const node = isPlaced(task) ? tx.get('node', task.nodeId) : undefined
  return node !== undefined && (node.status.state !== NodeState.down || stopOnDisconnectMs(task.spec) !== undefined)
}

/**
 * A task of the slot that was told to stop, and that has to end before this one starts, however long it takes. It need
 * not be the direct predecessor: changes may follow each other faster than tasks stop.
 */
export function taskToAwait(tx: ReadTx, task: NewTask): Task | undefined {
  const stopping = othersInSlot(tx, task).filter((other) => !isWanted(other) && isAwaitable(tx, other))
  const service = stopping.length > 0 ? tx.get('service', task.serviceId) : undefined
  if (!service || task.inPlace || rolloutConfigOf(service).order === UpdateOrder.stopFirst) return stopping[0]
  return stopping.find(({ spec }) => stopOnDisconnectMs(spec) !== undefined)
}
