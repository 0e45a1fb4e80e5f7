import { managerNeeded } from '#api/swarm/manager-needed.js'
import { unavailable } from '#base/errors.js'
import type { Control } from '#model/control.js'
import { NotAManagerError, NotAppliedError } from '#wire/grpc/error-status.js'
import { translatingControl } from '../translating-control.js'
import type { Participation } from './participation.js'

/** The control API of the node's manager. Throws `unavailable` with Docker's text if this node is not a manager. */
export function controlOf(node: Participation): Control {
  if (node.lockedState) throw managerNeeded.locked()
  if (!node.membership) {
    if (node.failure !== '') throw unavailable(`This node cannot take part in its swarm: ${node.failure}`)
    throw managerNeeded.notInSwarm()
  }
  if (!node.membership.manager) {
    const { managerFailure } = node.membership
    if (managerFailure !== '')
      throw unavailable(`This node cannot take part in its swarm as a manager: ${managerFailure}`)
    throw managerNeeded.worker()
  }
  const { manager } = node.membership
  return translatingControl(manager.control, (thrown) => (isDemotion(node, thrown) ? managerNeeded.worker() : thrown))
}

/** Whether a call failed because this node was demoted during it, and not because its manager was restarted. */
function isDemotion(node: Participation, thrown: unknown): boolean {
  if (thrown instanceof NotAManagerError) return true
  return (
    thrown instanceof NotAppliedError &&
    node.membership !== undefined &&
    node.membership.manager === undefined &&
    node.membership.managerFailure === ''
  )
}
