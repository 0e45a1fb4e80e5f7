import { FailureAction, UpdateState, type Service, type UpdateStatus } from '#model/service.js'
import { lossesMark, tryWriteSpec } from '../../specs/write-spec.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { budgetOf } from '../rules/stop-budget.js'

/** Restores the previous spec, which starts the rollback. If that spec is refused, the update pauses and says why. */
export function rollBack(tx: WriteTx, serviceId: string, message: string, nowMs: number): void {
  const service = tx.get('service', serviceId)
  if (!service?.updateStatus) return
  const actor = { kind: 'loop', name: 'updates' } as const
  const refusal = tryWriteSpec(tx, { cause: 'failed-update', service, message }, { actor, nowMs })
  if (refusal === undefined) return
  const { canary, updateStatus } = service
  const why = `${message.replace('rolled back', 'paused')}; it cannot be rolled back: ${refusal}`
  tx.update('service', {
    ...service,
    ...(canary && { canary: { ...canary, isWaiting: false } }),
    updateStatus: { ...updateStatus, state: UpdateState.paused, message: why },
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

/** The message at the end of a rollback. It keeps the warning, because a client may see no earlier status. */
export function rollbackCompletedMessage({ message }: UpdateStatus): string {
  const at = message.indexOf(lossesMark)
  return `rollback completed${at < 0 ? '' : message.slice(at)}`
}
