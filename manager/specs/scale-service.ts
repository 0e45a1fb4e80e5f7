import { must } from '#base/assert.js'
import { withReplicas } from '#model/services/autoscale.js'
import type { Decision } from '#model/services/decision.js'
import { tryWriteSpec } from './write-spec.js'
import { recordDecision } from '../activities/rules/decisions.js'
import type { WriteTx } from '../store/store.js'

/** Sets the replicas of a service that scales by itself, and records why, or why it cannot. Returns whether it did. */
export function scaleService(tx: WriteTx, serviceId: string, replicas: number, decision: Decision): boolean {
  const service = must(tx.get('service', serviceId), 'the service to scale is there')
  const refusal = tryWriteSpec(
    tx,
    { cause: 'scale', service, spec: withReplicas(service.spec, replicas) },
    { actor: { kind: 'loop', name: 'autoscaling' }, nowMs: decision.timeMs },
  )
  if (refusal === undefined) recordDecision(tx, serviceId, decision)
  else if (service.decisions?.recent.at(-1)?.kind !== 'scale-held')
    recordDecision(tx, serviceId, {
      ...decision,
      kind: 'scale-held',
      reason: `cannot scale to ${replicas}: ${refusal}`,
    })
  return refusal === undefined
}
