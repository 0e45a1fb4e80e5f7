import { must } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import type { RebalancePlan } from '#model/services/rebalance.js'
import { planInTurns, plannedTaskMovesMax } from './plan.js'
import type { Scope } from './scope.js'
import { nameOf } from './task-moves.js'
import type { Store, WriteTx } from '../../store/store.js'

/** A user's request concerns every service, and waits for no node to become calm. */
export function requestScope(request: number, nowMs: number): Scope {
  return { nowMs, request, includes: () => true, mayReceive: () => true }
}

/** Asks the leader's loop to even out the swarm. */
export function requestRebalance(tx: WriteTx, nowMs: number): void {
  const cluster = must(tx.list('cluster')[0], 'a manager has a cluster')
  const last = cluster.rebalanceRequest
  const startedAtMs = last?.isRunning ? last.startedAtMs : nowMs
  const rebalanceRequest = { number: (last?.number ?? 0) + 1, startedAtMs, isRunning: true }
  tx.update('cluster', { ...cluster, rebalanceRequest })
}

/** The moves that a request would make now. Changes nothing. */
export async function planRebalance(deps: { store: Store; clock: Clock }): Promise<RebalancePlan> {
  const tx = deps.store.view()
  const request = (tx.list('cluster')[0]?.rebalanceRequest?.number ?? 0) + 1
  const { moves, skipped } = await planInTurns(deps, requestScope(request, deps.clock.nowMs()))
  const serviceName = (id: string): string => tx.get('service', id)?.spec.name ?? id
  return {
    moves: moves.map(({ serviceId, slot, fromId, toId, reason }) => ({
      task: `${serviceName(serviceId)}.${slot}`,
      from: nameOf(tx, fromId),
      to: nameOf(tx, toId),
      reason,
    })),
    skipped: skipped.map(({ serviceId, obstacle: { reason } }) => ({ service: serviceName(serviceId), reason })),
    isPartial: moves.length >= plannedTaskMovesMax,
  }
}
