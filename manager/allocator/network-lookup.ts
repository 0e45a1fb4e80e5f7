import type { Network } from '#model/network.js'
import { TaskState } from '#model/task-state.js'
import type { ReadTx } from '../store/store.js'

/** By id or name. */
export function findNetwork(tx: ReadTx, target: string): Network | undefined {
  return tx.get('network', target) ?? tx.byName('network', target)
}

/** Whether no service is on the network, and all tasks on it have ended. */
export function isUnused(tx: ReadTx, networkId: string): boolean {
  return (
    !tx.tasksUsing('network', networkId).some((task) => task.status.state <= TaskState.running) &&
    tx.servicesUsing('network', networkId).length === 0
  )
}
