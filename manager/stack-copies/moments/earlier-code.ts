/* A copy of volumes has no description. The stack's history says which code has written its data. */
import type { StackDescription } from '#model/backups/stack-backup.js'
import type { ServiceId } from '#model/ids.js'
import type { Service } from '#model/service.js'
import { commitOf, mayReturnTo, type StackEntry, type StoredRevision } from '#model/stacks/stack-record.js'
import { objectsAt } from '../../stacks/rules/stack-entries.js'
import type { ReadTx } from '../../store/store.js'
import { describeWithAllData } from '../rules/snapshot-contents.js'

/**
 * Describes the stack as of the last revision whose changes a copy has. It is the `present` one if the history knows no
 * earlier one that has worked.
 */
export function describeCodeOf(
  tx: ReadTx,
  present: StackDescription,
  isInCopy: (revision: StoredRevision) => boolean,
): StackDescription {
  const { stack } = present
  const all = tx.get('stack', stack)?.revisions ?? []
  const found = all.findLast((one) => isInCopy(one) && (one === all.at(-1) || mayReturnTo(one)))
  if (!found || found === all.at(-1) || present.objects.services.length === 0) return present
  const services = [...objectsAt(tx, stack, 'service', found.number).values()].flatMap((one) => toService(tx, one))
  const { objects: withNewCommit, ...earlier } = describeWithAllData(tx, stack, services)
  const { commit: _, ...objects } = withNewCommit
  const commit = commitOf(all.filter(({ number }) => number <= found.number))
  return { ...earlier, revision: found.number, objects: { ...objects, ...(commit !== undefined && { commit }) } }
}

/** A service or network that was made again since has another id. */
function toService(tx: ReadTx, { name, objectId, meta, service: spec, networkNames }: StackEntry): Service[] {
  if (!spec) return []
  const networks = spec.task.networks.map((one) => {
    const network = tx.get('network', one.target) ?? tx.byName('network', networkNames[one.target] ?? '')
    return { ...one, target: network?.id ?? networkNames[one.target] ?? one.target }
  })
  const { id = objectId as ServiceId, hostnames, runs } = tx.byName('service', name) ?? {}
  const state = { meta, specVersion: 0, worked: { current: true, previous: false } }
  const kept = { ...(hostnames && { hostnames }), ...(runs && { runs }) }
  return [{ id, spec: { ...spec, task: { ...spec.task, networks } }, ...state, ...kept }]
}
