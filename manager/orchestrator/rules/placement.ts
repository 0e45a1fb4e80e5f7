import { matches, parseConstraints } from '#model/services/constraint.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Node } from '#model/node.js'
import type { Placement } from '#model/service.js'

/**
 * Whether the node meets the constraints. Constraints are checked when a spec is accepted. If one cannot be parsed even
 * so, it matches no node, so that nothing runs where it should not.
 */
export function matchesPlacement(placement: Placement | undefined, node: Node): boolean {
  if (!placement || placement.constraints.length === 0) return true
  try {
    return matches(parseConstraints(placement.constraints), node)
  } catch {
    return false
  }
}

/** Whether the same tasks fit a node after its change, if it is up. After an election, every node changes twice. */
export function fitsSameTasks(old: Node, node: Node): boolean {
  return deepEqual(
    [old.spec, old.description, old.observedRole, old.status.address],
    [node.spec, node.description, node.observedRole, node.status.address],
  )
}
