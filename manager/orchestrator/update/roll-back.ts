import { must } from '#base/assert.js'
import { FailureAction, UpdateState, type Service } from '#model/service.js'
import type { Failure } from '#model/monitoring/failure.js'
import { messageFields } from '#model/monitoring/failure-message.js'
import { tryWriteSpec } from '../../specs/write-spec.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { budgetOf } from '../rules/stop-budget.js'
import { gateRollbackOnSnapshot } from './rollback-snapshot.js'

/** Restores the previous spec, which starts the rollback. If that spec is refused, the update pauses and says why. */
export function rollBack(tx: WriteTx, serviceId: string, cause: Failure, nowMs: number): void {
  const service = tx.get('service', serviceId)
  if (!service?.updateStatus) return
  const origin = { actor: { kind: 'loop', name: 'updates' }, nowMs } as const
  const refusal = tryWriteSpec(tx, { cause: 'failed-update', service, failure: { kind: 'rolled-back', cause } }, origin)
  if (refusal === undefined)
    return gateRollbackOnSnapshot(tx, service, must(tx.get('service', serviceId), 'it was just written'), origin)
  const { canary, updateStatus } = service
  tx.update('service', {
    ...service,
    ...(canary && { canary: { ...canary, isWaiting: false } }),
    updateStatus: {
      ...updateStatus,
      state: UpdateState.paused,
      ...messageFields({ kind: 'update-paused', cause, refusal }),
    },
  })
}

/**
 * The other services of the cluster that are being updated, and that roll back after a failure. They do so together with
 * this one, or each of them would try the bad version on a member of its own.
 */
export function servicesRolledBackWith(tx: ReadTx, service: Service): Service[] {
  return (budgetOf(tx, service)?.services ?? []).filter(
    (other) =>
      other.id !== service.id &&
      other.updateStatus?.state === UpdateState.updating &&
      other.spec.update?.failureAction === FailureAction.rollback,
  )
}
