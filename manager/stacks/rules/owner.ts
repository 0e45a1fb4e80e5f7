import { oneOffServiceId } from '#model/jobs/one-off.js'
import type { Annotations } from '#model/object.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { ReadTx } from '../../store/store.js'

/*
 * An object belongs to the stack in its stored label, which only admins and that stack's deployers can write. Its name
 * proves nothing: `app_eu_data` may belong to `app` or to `app_eu`.
 */

/** The stack of a service, network, secret or config. The job of a one-off command belongs to its service's stack. */
export function ownerOf(tx: ReadTx, { spec }: { spec: Annotations }): string | undefined {
  const serviceId = 'task' in spec ? oneOffServiceId(spec) : undefined
  return (serviceId === undefined ? spec : tx.get('service', serviceId)?.spec)?.labels[stackLabel]
}
