import { boundText } from '#base/bounded-text.js'
import { decisionsMax, type Decision } from '#model/services/decision.js'
import type { WriteTx } from '../../store/store.js'

const reasonLengthMax = 300

/**
 * Adds a decision to a service. Call it in the transaction that acts on the decision, after other writes to the service,
 * so that a change of leader loses both or neither.
 */
export function recordDecision(tx: WriteTx, serviceId: string, decision: Decision): void {
  const service = tx.get('service', serviceId)
  if (!service) return
  const { count = 0, recent = [] } = service.decisions ?? {}
  const added = { ...decision, reason: boundText(decision.reason, reasonLengthMax) }
  tx.update('service', { ...service, decisions: { count: count + 1, recent: [...recent, added].slice(-decisionsMax) } })
}
