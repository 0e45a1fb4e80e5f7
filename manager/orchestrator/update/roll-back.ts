import { UpdateState, type UpdateStatus } from '#model/service.js'
import { lossesMark, tryWriteSpec } from '../../specs/write-spec.js'
import type { WriteTx } from '../../store/store.js'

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

/** The message at the end of a rollback. It keeps the warning, because a client may see no earlier status. */
export function rollbackCompletedMessage({ message }: UpdateStatus): string {
  const at = message.indexOf(lossesMark)
  return `rollback completed${at < 0 ? '' : message.slice(at)}`
}
