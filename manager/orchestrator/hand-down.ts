import { namesReplicas, replicaHostname, replicaKey } from '#model/services/replica-hostname.js'
import type { Steps } from '../store/steps.js'
import type { Transaction } from '../store/transaction.js'
import { keepHostnameOfSlot } from './rules/kept-hostnames.js'

/**
 * A last step of every transaction: gives the new tasks of `skep deploy` what their replicas keep from task to task. It
 * happens here so that it holds for whichever loop has created a task, and before any loop can delete its predecessor.
 */
export function* handDown(tx: Transaction): Steps {
  for (const change of tx.changesIn(['task'])) {
    if (change.table !== 'task' || change.action === 'update') continue
    const task = change.object
    const service = tx.get('service', task.serviceId)
    if (!service || !namesReplicas(service.spec)) continue
    const named = keepHostnameOfSlot(tx, service, task)
    const hostname = task.hostname && replicaHostname(named, replicaKey(task))
    if (change.action === 'create' && hostname && hostname !== task.hostname) tx.update('task', { ...task, hostname })
    yield
  }
}
