import { UpdateOrder, type Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { ServiceView, Step } from './plan.js'
import { byCreation, isWanted, type Slot } from './slots.js'
import { isTaskDirty } from './task-factory.js'
import { takesOverFrom } from './update/order.js'

/** Whether an update or rollback of the service starts a second task in a slot before it stops the first. */
export function mayOverlap({ spec }: Pick<Service, 'spec'>): boolean {
  return spec.update?.order === UpdateOrder.startFirst || spec.rollback?.order === UpdateOrder.startFirst
}

/**
 * Stops all but one of the tasks that run in a slot, and returns the slot without them. The rollout that started the
 * second task may have paused or ended before both ran: if a host restarts in between, each gets a replacement.
 * The newest task of the current spec stays, or else the newest of all. The others stay too until it gets traffic.
 */
export function endOverlap(view: ServiceView, tasks: Slot, steps: Step[]): Slot {
  if (tasks.length < 2) return tasks
  const running = tasks.filter((task) => isWanted(task) && task.status.state === TaskState.running).sort(byCreation)
  const keep = running.findLast((task) => !isTaskDirty(view.service, task, view.node(task.nodeId))) ?? running.at(-1)
  const surplus = running.filter((task) => task !== keep)
  if (keep && !takesOverFrom(keep, surplus)) return tasks
  for (const task of surplus) steps.push({ kind: 'shutdown', task, cause: 'another task of its slot runs' })
  return tasks.filter((task) => !surplus.includes(task))
}
