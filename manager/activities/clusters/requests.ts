import { invalid } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import type { Service } from '#model/service.js'
import { ClusterWarnings } from '../../orchestrator/cluster-warnings.js'
import { budgetOf } from '../../orchestrator/rules/stop-budget.js'
import { findWait } from '../../orchestrator/stop-waits.js'
import { wantedStopsOf } from '../../orchestrator/wanted-stops.js'
import type { Written } from '../../specs/write-spec.js'
import type { WriteTx } from '../../store/store.js'
import { recordDecision } from '../rules/decisions.js'

/** Adds what a user's change of one service means for its cluster. Call it in the transaction of the change. */
export function withClusterWarnings(tx: WriteTx, { service, warnings }: Written): Written {
  return { service, warnings: [...warnings, ...new ClusterWarnings(tx.base, tx).of(service)] }
}

/**
 * Lets the stops of the service's cluster go on without the members that they wait for. The other members still take
 * turns. Throws `invalid` if nothing waits.
 */
export function proceedWithoutMembers(tx: WriteTx, service: Service, nowMs: number): void {
  const services = budgetOf(tx, service)?.services ?? []
  const awaited = [
    ...new Set(services.flatMap((one) => findWait(tx, one, wantedStopsOf(tx, one), nowMs)?.inTheWay ?? [])),
  ]
  if (awaited.length === 0) throw invalid(`service ${service.spec.name} does not wait for a member`)
  const members = [...new Set([...(service.excused?.members ?? []), ...awaited])]
  tx.update('service', { ...service, excused: { members } })
  const reason = `goes on without ${listSome(awaited)}, because a user asked for it`
  recordDecision(tx, service.id, { timeMs: nowMs, kind: 'proceed', reason })
}
