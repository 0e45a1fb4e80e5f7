import type { Clock } from '#base/clock.js'
import { leasesMax } from '#model/services/task-lease.js'
import { isPlaced } from '#model/task.js'
import type { Store } from '../store/store.js'

interface LeaseGrantsDeps {
  store: Store
  clock: Clock
  /** Resolves when a quorum has confirmed, after the call, that this manager leads. */
  confirmLead?: (() => Promise<void>) | undefined
}

/** Renews the leases of fenced tasks, and knows how long ago a node can last have got one. */
export class LeaseGrants {
  /** By node, on the monotonic clock. */
  private readonly heardAtMs = new Map<string, number>()
  /** No earlier leader can have had a quorum since. */
  private ledSinceMs = Infinity

  constructor(private readonly deps: LeaseGrantsDeps) {}

  start(): void {
    this.heardAtMs.clear()
    this.ledSinceMs = this.deps.clock.monotonicMs()
  }

  recordContact(nodeId: string): void {
    this.heardAtMs.set(nodeId, this.deps.clock.monotonicMs())
  }

  forget(nodeId: string): void {
    this.heardAtMs.delete(nodeId)
  }

  /** Every lease of the node began at least so long ago. */
  silentForMs(nodeId: string): number {
    return Math.max(0, this.deps.clock.monotonicMs() - (this.heardAtMs.get(nodeId) ?? this.ledSinceMs))
  }

  /** Returns the tasks that the managers have not given up. Call `recordContact` first. */
  async grant(nodeId: string, taskIds: readonly string[]): Promise<string[]> {
    await this.deps.confirmLead?.()
    const view = this.deps.store.view()
    return taskIds.slice(0, leasesMax).filter((id) => {
      const task = view.get('task', id)
      return task?.nodeId === nodeId && isPlaced(task)
    })
  }
}
