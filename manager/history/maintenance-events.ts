import type { Actor } from '#model/access/actor.js'
import type { ClusterEvent } from '#model/control.js'
import { deepEqual } from '#model/schema/equality.js'
import { actorAttributes } from './deployment-events.js'
import type { StoreEvent } from '../store/store.js'

const noPage = new Uint8Array()

/** One event if a stack's maintenance or its page has changed. `state` is `on` or `off`, as it is afterwards. */
export function maintenanceEvents(
  change: Extract<StoreEvent, { table: 'stackGrants' }>,
  nowMs: number,
  actor?: Actor,
): ClusterEvent[] {
  const { id, meta } = change.object
  const [old, next] = change.action === 'remove' ? [change.object, undefined] : [change.old, change.object]
  const hasNewPage = Buffer.compare(old?.page ?? noPage, next?.page ?? noPage) !== 0
  if (!hasNewPage && deepEqual(old?.maintenance, next?.maintenance)) return []
  const allow = next?.maintenance?.allowedSubnets.join(',')
  const attributes = {
    state: next?.maintenance ? 'on' : 'off',
    ...(allow && { allow }),
    ...(hasNewPage && { page: next?.page ? 'changed' : 'removed' }),
    ...actorAttributes(actor),
  }
  return [{ table: 'daemon', action: 'maintenance', id, name: id, timeMs: next ? meta.updatedAtMs : nowMs, attributes }]
}
