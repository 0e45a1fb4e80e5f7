import { Availability, NodeState } from '#model/node.js'
import { isRebooting } from '#model/hosts/reboot.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { readyFilter } from './filters/ready.js'
import { NodeInfo } from './node-info.js'
import { defaultFilters, Pipeline } from './pipeline.js'

const lastingFilters = defaultFilters.filter((filter) => filter !== readyFilter)

/**
 * Whether a task that prefers the node gets it now or soon. Neither a short disconnection or a reboot is a reason to
 * leave the data behind, nor a port or reservation that the task's predecessor or a stopping task still has.
 */
export function isWorthWaitingFor(task: Task, info: NodeInfo | undefined): boolean {
  if (isRebooting(info?.node)) return true
  if (!info || info.node.status.state === NodeState.down || info.node.spec.availability !== Availability.active)
    return false
  const later = new NodeInfo(info.node, undefined, info.isAlone)
  for (const other of info.tasks.values())
    if (other.serviceId !== task.serviceId && other.desiredState <= TaskState.complete) later.add(other)
  return new Pipeline(task, lastingFilters).accepts(later)
}
