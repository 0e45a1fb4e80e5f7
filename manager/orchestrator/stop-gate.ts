import type { ServiceId } from '#model/ids.js'
import type { Task } from '#model/task.js'
import { findDrainWait } from './rules/node-members.js'
import { findStopWait, servicesFreedBy, type StopCause } from './rules/stop-budget.js'
import type { ReadTx } from '../store/store.js'
import type { StoreChange } from '../store/store-loop.js'

/** The services for which a loop has left a stop waiting, so that it asks again when a member may be back. */
export class StopGate {
  private readonly waiting = new Set<ServiceId>()

  /** Whether the task may stop in this transaction. */
  allows(tx: ReadTx, task: Task, cause: StopCause): boolean {
    const isDrained = cause === 'drain' || cause === 'reboot'
    if (!(isDrained ? findDrainWait(tx, task) : findStopWait(tx, [task], cause))) return true
    this.hold(task.serviceId as ServiceId)
    return false
  }

  hold(serviceId: ServiceId): void {
    this.waiting.add(serviceId)
  }

  /** Forgets and returns the services that have to ask again after this change. */
  release(tx: ReadTx, change: StoreChange): ServiceId[] {
    if (this.waiting.size === 0) return []
    // A node without tasks may be a member of a global service, and a changed service may have lost its budget.
    const isForAll = change.table === 'node' || change.table === 'service'
    const ids = isForAll ? [...this.waiting] : servicesFreedBy(tx, change).map(({ id }) => id)
    return ids.filter((id) => this.waiting.delete(id))
  }

  clear(): void {
    this.waiting.clear()
  }
}
