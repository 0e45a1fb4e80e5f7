import type { Task } from '#model/task.js'
import type { ServiceId, TaskId } from '#model/ids.js'
import type { SlotKey } from '../slots.js'

/** Restarts of a slot under one version of its spec. */
export interface RestartRecord {
  specVersion: number
  restarts: number
  /**
   * Monotonic times of restarts, oldest first, moved forward by the time since in which the slot's task did not run.
   * Kept only if the policy has a window.
   */
  restartedAtMs: number[]
  /** The task that was not replaced because all attempts were used. */
  lastTaskId?: TaskId
}

/**
 * Restarts per slot, for policies that limit them. It is held by the leader. A new leader rebuilds it from the task
 * history and the count in each replacement.
 */
export class RestartHistory {
  private readonly services = new Map<string, Map<SlotKey, RestartRecord>>()

  get(serviceId: string, slot: SlotKey): RestartRecord | undefined {
    return this.services.get(serviceId)?.get(slot)
  }

  /** Records that `replacement` was created at `atMs` (monotonic) for a task that ended. */
  record(slot: SlotKey, replacement: Pick<Task, 'serviceId' | 'spec' | 'specVersion'>, atMs: number): void {
    const policy = replacement.spec.restart
    if (!policy || policy.maxAttempts === 0) return
    let slots = this.services.get(replacement.serviceId)
    if (!slots) this.services.set(replacement.serviceId, (slots = new Map()))
    let record = slots.get(slot)
    // Failures of an older version do not count against a new one.
    if (record?.specVersion !== replacement.specVersion) {
      record = { specVersion: replacement.specVersion, restarts: 0, restartedAtMs: [] }
      slots.set(slot, record)
    }
    record.restarts++
    if (policy.windowNs > 0) {
      record.restartedAtMs.push(atMs)
      // No more than the allowed attempts are ever compared.
      if (record.restartedAtMs.length > policy.maxAttempts) record.restartedAtMs.shift()
    }
  }

  /**
   * Leaves the time out of the window in which the slot's last task did not run: it ended at `nowMs` after running for
   * `ranMs`. Otherwise restarts would leave a short window while tasks wait for their delay, are prepared or are found
   * unhealthy, and the attempts would never be used up.
   */
  skipIdle(slot: SlotKey, task: Pick<Task, 'serviceId' | 'specVersion'>, nowMs: number, ranMs: number): void {
    const record = this.get(task.serviceId, slot)
    const lastMs = record?.specVersion === task.specVersion ? record.restartedAtMs.at(-1) : undefined
    if (!record || lastMs === undefined) return
    const idleMs = Math.max(0, nowMs - lastMs - ranMs)
    record.restartedAtMs = record.restartedAtMs.map((atMs) => atMs + idleMs)
  }

  /** Records that the task will have no replacement, as all attempts are used. */
  recordLast(slot: SlotKey, task: Pick<Task, 'id' | 'serviceId' | 'specVersion'>): void {
    const record = this.get(task.serviceId, slot)
    if (record?.specVersion === task.specVersion) record.lastTaskId = task.id
  }

  forget(serviceId: ServiceId): void {
    this.services.delete(serviceId)
  }

  clear(): void {
    this.services.clear()
  }
}
