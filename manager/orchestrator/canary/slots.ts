import { autoscaleOf } from '#model/services/autoscale.js'
import { canarySettingsOf, isCanaryTask } from '#model/services/canary.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { isBack, isPrimary } from '#model/services/traffic.js'
import { isPlaced, type Task } from '#model/task.js'
import type { Plan } from '../plan.js'
import { isWanted, slotKey } from '../slots.js'

type Slots = Plan['update']

/**
 * Whether the canary would take the last stable tasks that run, although autoscaling has added one that is still
 * starting. It does not wait for a task that has met an obstacle: the update may be the remedy.
 */
export function awaitsStableTask(service: Service, tasks: readonly Task[], added: Slots): boolean {
  if (!autoscaleOf(service.spec) || added.length === 0) return false
  const keys = new Set(added.map(({ key }) => key))
  const stable = tasks.filter((task) => !keys.has(slotKey(service, task)) && !isCanaryTask(service, task))
  const others = stable.filter(({ desiredState }) => desiredState < TaskState.remove)
  return others.length > 0 && others.every(({ status }) => status.state < TaskState.running && status.err === '')
}

/**
 * The slots of a service's canary: those that have it already, and those to add so that it has its number. `tasks` are
 * all tasks of the service, because `slots` lack those that are just moving, or are on a paused node.
 */
export function chooseCanarySlots(
  service: Service,
  tasks: readonly Task[],
  slots: Slots,
  isDirty: (task: Task) => boolean,
): { kept: Slots; added: Slots } {
  const isCanary = (task: Task): boolean => isCanaryTask(service, task)
  const count = canarySettingsOf(service.spec)?.count ?? 0
  const taken = new Set(tasks.filter((task) => isWanted(task) && isCanary(task)).map((task) => slotKey(service, task)))
  // A slot whose task has ended for good stays the canary's, unless another has taken its place.
  for (const slot of slots) if (taken.size < count && slot.tasks.some(isCanary)) taken.add(slot.key)
  const kept = slots.filter((slot) => taken.has(slot.key) && slot.tasks.some(isCanary))
  const missing = count - taken.size
  if (missing <= 0) return { kept, added: [] }
  const rank = ({ tasks: own }: Slots[number]): number => {
    // The canary of a cluster could stop no other member while this one is away.
    if (clusterOf(service.spec) && own.some(isPlaced) && !own.some(isBack)) return 3
    // A slot whose task does not run may have no node for the canary either.
    if (!own.some(({ status }) => status.state === TaskState.running)) return 0
    return own.some(isPrimary) ? 1 : 2
  }
  const free = slots.filter((slot) => !taken.has(slot.key) && slot.tasks.some(isDirty))
  return { kept, added: free.sort((a, b) => rank(b) - rank(a)).slice(0, missing) }
}
