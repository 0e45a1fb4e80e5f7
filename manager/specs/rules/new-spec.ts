import { conflict } from '#base/errors.js'
import { deepEqual, taskSpecsEqual } from '#model/schema/equality.js'
import type { ServiceSpec } from '#model/service.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import { isSameRevision } from '../../stacks/rules/same-revision.js'
import { explainOlderNodes } from '../../store/releases.js'
import type { ReadTx } from '../../store/store.js'

/** Whether `sent` asks for more than a restart or another number of replicas. */
export function isNewSpec(stored: ServiceSpec | undefined, sent: ServiceSpec): boolean {
  if (!stored) return true
  const { task, mode, defaults } = stored
  // Docker's client respells the task that it sends back.
  const isSameTask =
    taskSpecsEqual(task, { ...sent.task, forceUpdate: task.forceUpdate }) &&
    deepEqual(task.placement, sent.task.placement) &&
    deepEqual(task.container?.mounts, sent.task.container?.mounts)
  const isScaled = mode.kind === 'replicated' && sent.mode.kind === 'replicated'
  // Clients send back the values of the defaults, but not the record that calls them so.
  return (
    !isSameTask || !isSameRevision(stored, { ...sent, task, ...(isScaled && { mode }), ...(defaults && { defaults }) })
  )
}

/** Throws `conflict` if the spec is new, and an upgrade is under way. */
export function checkTakesSpec(tx: ReadTx, stored: ServiceSpec | undefined, sent: ServiceSpec): void {
  const reason = explainOlderNodes(tx)
  if (reason !== undefined && isNewSpec(stored, sent)) throw conflict(reason)
}

/** Why the changes cannot be made during the upgrade that is under way. A rollback brings no new spec. */
export function explainNewSpecs(
  tx: ReadTx,
  { services, rolledBackServices, rollbackTo }: ChangeRequest,
): string | undefined {
  const reason = rollbackTo === undefined ? explainOlderNodes(tx) : undefined
  const isNew = (spec: ServiceSpec): boolean =>
    !rolledBackServices?.includes(spec.name) && isNewSpec(tx.byName('service', spec.name)?.spec, spec)
  return reason !== undefined && services.some(isNew) ? reason : undefined
}
