import { NodeState } from '#model/node.js'
import { isFenced } from '#model/services/stop-on-disconnect.js'
import { TaskState } from '#model/task-state.js'
import { hasSlotAddress, isPlaced, type NetworkAttachment, type Task } from '#model/task.js'
import type { ReadTx } from '../store/store.js'

/**
 * The tasks that hold addresses on these networks although they were given up, on nodes that are down and so cannot
 * report their end. Each comes without those addresses. Its node, if it returns, learns from this that the container
 * has to leave the network at once. A task that its node stops without the managers keeps them until that is certain.
 * So does one whose slot keeps them, because nobody else would get them.
 */
export function withoutStrandedAddresses(tx: ReadTx, networkIds: ReadonlySet<string>): Task[] {
  const isNeeded = ({ network, addresses }: NetworkAttachment): boolean =>
    addresses.length > 0 && networkIds.has(network.id)
  return tx
    .list('node')
    .filter(({ status }) => status.state === NodeState.down)
    .flatMap(({ id }) => tx.tasksByNode(id))
    .filter((task) => isPlaced(task) && task.desiredState > TaskState.complete && task.networks.some(isNeeded))
    .filter((task) => !isFenced(task))
    .filter((task) => !hasSlotAddress(task) || !tx.get('service', task.serviceId)?.slotAddresses)
    .map((task) => ({
      ...task,
      networks: task.networks.map((one) => (isNeeded(one) ? { ...one, addresses: [] } : one)),
    }))
}

/** The attachments of a task, as they were, whose addresses a change took away. */
export function takenAttachments(old: Task, task: Task): NetworkAttachment[] {
  return old.networks.filter(({ addresses }, at) => addresses.length > 0 && task.networks[at]?.addresses.length === 0)
}
