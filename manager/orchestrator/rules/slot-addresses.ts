import { isUnreachable } from '#model/hosts/unreachable-host.js'
import { NodeState } from '#model/node.js'
import { isFenced } from '#model/services/stop-on-disconnect.js'
import { TaskState } from '#model/task-state.js'
import { hasSlotAddress, isPlaced, type NetworkAttachment, type Task } from '#model/task.js'
import type { ReadTx } from '../../store/store.js'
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
 * Whether the task, if it got this node, could come to run beside an older one with the same addresses, because nothing
 * waits for that one's end. On the same node, the new task always waits for the old one.
 */
export function risksDoubleAddress(tx: ReadTx, task: Task, nodeId: string): boolean {
  return placedSharers(tx, task).some((old) => {
    if (old.nodeId === nodeId || old.desiredState < TaskState.running) return false
    if (task.desiredState === TaskState.running) return true
    const node = tx.get('node', old.nodeId)
    const isLost = !node || node.status.state === NodeState.down || isUnreachable(node)
    return isLost && !isFenced(old)
  })
}

/** The part of a status by which the scheduler asks the allocator for addresses that the task does not share with its slot. */
export const waitsForOwnAddress = {
  mark: 'needs-own-address',
  message: 'waiting for another address, because the task that it replaces may still run',
} as const

export function asksForOwnAddress({ status, desiredState }: Task): boolean {
  return status.state === TaskState.pending && status.mark === 'needs-own-address' && desiredState <= TaskState.running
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
