import { TaskState } from '#model/task-state.js'
import { hasSlotAddress, isPlaced, type NetworkAttachment, type Task } from '#model/task.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { othersInSlot } from './slot-tasks.js'

/** Whether the task has the addresses of this attachment of another task. */
function hasAddressOf({ networks }: Task, { network, addresses }: NetworkAttachment): boolean {
  return networks.some((one) => one.network.id === network.id && one.addresses.some((own) => addresses.includes(own)))
}

/** The other tasks of the slot that are on a node, and have an address of this one. */
function placedSharers(tx: ReadTx, task: Task): Task[] {
  if (!hasSlotAddress(task)) return []
  return othersInSlot(tx, task).filter(
    (other) => isPlaced(other) && task.networks.some((one) => hasAddressOf(other, one)),
  )
}

/**
 * Call it in the transaction that gives a task its node, and in the one that lets it start. Once it has both, old tasks on
 * other nodes lose the addresses of its slot: no node sends them packets, and their own node disconnects them as soon as it
 * hears of that. On the same node, the new task waits for the old one instead.
 */
export function takeSlotAddresses(tx: WriteTx, taskId: string): void {
  const task = tx.get('task', taskId)
  if (task?.desiredState !== TaskState.running || !isPlaced(task)) return
  for (const old of placedSharers(tx, task)) {
    if (old.desiredState < TaskState.shutdown || old.nodeId === task.nodeId) continue
    const networks = old.networks.map((one) => (hasAddressOf(task, one) ? { ...one, addresses: [] } : one))
    tx.update('task', { ...old, networks })
  }
}

/** Whether packets for the task's addresses go to another task of its slot. Of those that share them, exactly one does not yield. */
export function yieldsAddress(tx: ReadTx, task: Task): boolean {
  return placedSharers(tx, task).some((other) =>
    claimOf(other) === claimOf(task) ? other.id < task.id : claimOf(other) > claimOf(task),
  )
}

/** A task that has started has the better claim, and then one that is to run. */
function claimOf({ status, desiredState }: Task): number {
  return 2 * Number(status.state >= TaskState.starting) + Number(desiredState === TaskState.running)
}
