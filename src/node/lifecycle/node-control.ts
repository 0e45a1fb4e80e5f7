import { lockoutText } from '#agent/identity/lockout.js'
import { managerNeeded } from '#api/swarm/manager-needed.js'
import { unavailable } from '#base/errors.js'
import type { Manager } from '#manager/manager.js'
import type { Control } from '#model/control.js'
import { NotAManagerError, NotAppliedError } from '#wire/grpc/error-status.js'
import { translatingControl } from '../translating-control.js'
import type { Participation } from './participation.js'

/** The control API of the node's manager. Throws as `managerOf`, and for a certificate that needs an admin. */
export function controlOf(node: Participation): Control {
  const { control } = managerOf(node)
  const lockout = node.membership?.wayBack.lockout
  if (lockout?.needsAdmin && !node.membership?.manager?.hasLeader) throw unavailable(lockoutText(lockout))
  return translatingControl(control, (thrown) => translate(node, thrown))
}

function translate(node: Participation, thrown: unknown): unknown {
  if (isDemotion(node, thrown)) return managerNeeded.worker()
  if (!(thrown instanceof NotAppliedError)) return thrown
  // A certificate is why this manager has no leader: its own, or another manager's.
  const lockout = node.membership?.wayBack.lockout
  if (lockout) return new NotAppliedError(lockoutText(lockout))
  const dateFault = node.membership?.manager?.hasLeader ? undefined : node.membership?.findDateFault()
  // Scripts match on the beginning of Docker's text.
  return dateFault
    ? new NotAppliedError(`The swarm does not have a leader. ${dateFault.cause} ${dateFault.remedy}`)
    : thrown
}

/** Throws `unavailable` with Docker's text if this node is not a manager. */
export function managerOf(node: Participation): Manager {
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
  return node.membership.manager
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
