import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { Context } from '../context.js'
import { isWanted } from './task-states.js'

const refreshPeriodMs = 500

/**
 * Since when the tasks of several services have been in their states. Services are followed one after another, and this
 * lets their monitoring times overlap. Times are by this process's monotonic clock, because the daemon's clock may differ.
 */
export class StableTasks {
  private readonly firstSeenMs = new Map<string, number>()
  private firstRefreshMs: number | undefined
  private lastRefreshMs = -Infinity

  constructor(
    private readonly context: Context,
    private readonly serviceIds: readonly string[],
  ) {}

  /** Reads the tasks of all services, unless it has just done so. */
  async refresh(): Promise<void> {
    const { api, clock } = this.context
    if (this.serviceIds.length < 2 || clock.monotonicMs() - this.lastRefreshMs < refreshPeriodMs) return
    // After a failure, such as a service that was removed, each service is monitored from its own turn on.
    const tasks = await api.tasks.list({ service: [...this.serviceIds], '_up-to-date': ['true'] }).catch(() => [])
    this.lastRefreshMs = clock.monotonicMs()
    this.firstRefreshMs ??= this.lastRefreshMs
    for (const key of tasks.map(keyOf)) if (!this.firstSeenMs.has(key)) this.firstSeenMs.set(key, this.lastRefreshMs)
  }

  /** Since when none of the wanted ones among these tasks has changed its state. `nowMs` if that is unknown. */
  sinceMs(tasks: readonly SwarmTask[], nowMs: number): number {
    return tasks
      .filter(isWanted)
      .reduce((ms, task) => Math.max(ms, this.firstSeenMs.get(keyOf(task)) ?? nowMs), this.firstRefreshMs ?? nowMs)
  }
}

const keyOf = ({ ID: id, Status: status }: SwarmTask): string => `${id} ${status?.State}`
