/*
 * A fenced task runs only while it has a lease, which its node's heartbeats renew. docs/internals/reliability.md explains
 * why a lease has ended on the node before the leader says so.
 */
import { defaults } from '../defaults.js'
import type { Task } from '../task.js'
import { firstContactMs, stopOnDisconnectMs } from './stop-on-disconnect.js'

export interface LeaseTerms {
  /** The container is killed this long after its node has sent the last heartbeat that renewed the lease. */
  durationMs: number
  /** It gets its stop signal so much earlier. */
  stopEarlyMs: number
}

/** For the fence of an automatic failover. It outlasts an election, and a node's search for another manager. */
export const failoverLease: LeaseTerms = { durationMs: 30_000, stopEarlyMs: 6_000 }

/** The leader waits so much longer: for clocks whose rates differ, and for a host that is too busy to kill at once. */
export const leaseMarginMs = 3_000

/** A node with leases sends heartbeats at least this often, whatever the swarm's period is. */
export const leaseRenewalMs = 4_000

/** The most leases in one heartbeat. */
export const leasesMax = 10_000

/** The longest time that a stop takes. Hooks have a grace period of their own. */
export function stopMaxMsOf({ spec }: Pick<Task, 'spec'>): number {
  const { stopGracePeriodNs = defaults.stopGracePeriodNs, preStop = [] } = spec.container ?? {}
  return (preStop.length > 0 ? 2 : 1) * (stopGracePeriodNs / 1e6)
}

/** Undefined if the task has no fence. */
export function leaseOf(task: Pick<Task, 'spec' | 'fence'>): LeaseTerms | undefined {
  const afterMs = stopOnDisconnectMs(task.spec)
  if (afterMs === undefined) return task.fence && failoverLease
  // The daemon stops such a task by its label. The lease ends later, in case the daemon is dead or frozen.
  return { durationMs: afterMs + stopMaxMsOf(task) + firstContactMs + 5_000, stopEarlyMs: 0 }
}
