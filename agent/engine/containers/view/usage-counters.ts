import type { CgroupUsage } from '../../runtime/cgroup/usage.js'
import type { EngineContext } from '../context.js'
import { cgroupPath } from '../life/set-up.js'
import { readNetworks } from './stats.js'

/** What a container has used since it started, and its memory now. */
export interface UsageCounters extends CgroupUsage {
  /** Identifies the run, because each counts from 0. */
  startedMs: number
  /** Absent without a network of its own. */
  receivedBytes?: number
  sentBytes?: number
}

/**
 * Much cheaper than a sample of `stats`. Undefined if the container does not run or has no cgroup. Returns `before` itself
 * if the container has used no CPU time since then.
 */
export function readUsageCounters(
  context: EngineContext,
  containerId: string,
  before?: UsageCounters,
): UsageCounters | undefined {
  const container = context.store.byExactId(containerId)
  if (!container?.isUp) return undefined
  const { startedMs } = container.record.state
  const usage = context.cgroups.usage(
    cgroupPath(context, container),
    before?.startedMs === startedMs ? before : undefined,
  )
  if (!usage) return undefined
  if (usage === before) return before
  const counters: UsageCounters = { ...usage, startedMs }
  const networks = readNetworks(context, container)
  if (networks) {
    counters.receivedBytes = Object.values(networks).reduce((sum, one) => sum + (one.rx_bytes ?? 0), 0)
    counters.sentBytes = Object.values(networks).reduce((sum, one) => sum + (one.tx_bytes ?? 0), 0)
  }
  return counters
}
