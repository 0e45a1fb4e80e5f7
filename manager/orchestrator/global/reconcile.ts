import { Availability, NodeState, type Node } from '#model/node.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { endOverlap } from '../overlap.js'
import { matchesPlacement } from '../rules/placement.js'
import type { Plan, ServiceView } from '../plan.js'
import { updatableTasks } from '../restart/policy.js'
import { groupBySlot } from '../slots.js'

/** Why a global service must not run on the node. Undefined if it may. */
export function exclusionReason(view: Pick<ServiceView, 'service'>, node: Node | undefined): string | undefined {
  if (!node) return 'node removed'
  if (node.status.state === NodeState.down) return 'node down'
  if (node.spec.availability === Availability.drain) return 'node drained'
  if (!matchesPlacement(view.service.spec.task.placement, node)) return 'node does not meet the constraints'
  return undefined
}

/**
 * Compares a global service with its tasks: one task on each node that is up, is not drained and meets the constraints.
 * A paused node keeps its task and gets no new one.
 */
export function reconcileGlobal(view: ServiceView): Plan {
  const plan: Plan = { steps: [], update: [] }
  const byNode = groupBySlot(view.service, view.tasks)
  for (const node of view.nodes) {
    const tasks = byNode.get(node.id) ?? []
    byNode.delete(node.id)
    const cause = exclusionReason(view, node)
    if (cause !== undefined) {
      shutDown(plan, tasks, cause)
      continue
    }
    const updatable = updatableTasks(endOverlap(view, tasks, plan.steps), view.service, view.restarts(node.id))
    if (node.spec.availability === Availability.pause) continue
    // To a new leader every node is unknown. An update that left these out would be complete at once.
    if (updatable) plan.update.push({ key: node.id, tasks: updatable })
    else if (node.status.state !== NodeState.unknown)
      plan.steps.push({ kind: 'create', place: { nodeId: node.id }, cause: 'node has no task of the service' })
  }
  for (const tasks of byNode.values()) shutDown(plan, tasks, 'node removed')
  return plan
}

function shutDown(plan: Plan, tasks: Task[], cause: string): void {
  for (const task of tasks) {
    if (task.desiredState < TaskState.shutdown) plan.steps.push({ kind: 'shutdown', task, cause })
  }
}
