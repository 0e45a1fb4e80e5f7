import type { Service } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { isBack, isPrimary, trafficCheckOf } from '#model/services/traffic.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { isWanted, type Slot, type SlotKey } from '../slots.js'

/** What a rollout needs to know about the cluster of its service. */
export interface ClusterView {
  /** Whether stopping the task costs the cluster nothing. */
  isAway(task: Task): boolean
  /** Whether the tasks may stop now. If not, the rollout gets another step when that may have changed. */
  mayStop(tasks: readonly Task[]): boolean
}

/** Whether the order of the service's slots depends on their state at each turn. */
export function hasOwnOrder({ spec, previousSpec = spec }: Service): boolean {
  const hasPrimary = [spec, previousSpec].some(({ task }) => trafficCheckOf({ spec: task })?.selectsPrimary)
  return hasPrimary || clusterOf(spec) !== undefined
}

/**
 * The slot whose turn it is. Members that are away go first, even without room under `parallelism`. The primary goes last,
 * when the rollout is idle, so that it changes only once. Undefined if all have to wait.
 */
export function chooseNextSlot(
  waiting: Iterable<SlotKey>,
  view: { slot(key: SlotKey): Slot; isDirty(task: Task): boolean; cluster?: ClusterView },
  { hasRoom, isIdle }: { hasRoom: boolean; isIdle: boolean },
  mayStop: (olds: Slot) => boolean,
): SlotKey | undefined {
  const { cluster } = view
  const isOld = (task: Task): boolean => isWanted(task) && task.status.state === TaskState.running && view.isDirty(task)
  const slots = Array.from(waiting, (key) => ({ key, olds: view.slot(key).filter(isOld) }))
  const away = cluster && slots.find(({ olds }) => olds.every((task) => cluster.isAway(task)))
  if (away || !hasRoom) return away?.key
  // The others would wait for a primary that is away, so it cannot wait for them.
  const replicas = slots.filter(({ olds }) => !olds.some((task) => isPrimary(task) && isBack(task)))
  replicas.sort((a, b) => Number(a.olds.some(isBack)) - Number(b.olds.some(isBack)))
  // Among several primaries, the one with the clients goes last.
  if (replicas.length === 0) slots.sort((a, b) => claimOf(a.olds) - claimOf(b.olds))
  return (replicas.length > 0 || !isIdle ? replicas : slots).find(({ olds }) => mayStop(olds))?.key
}

const claimOf = (olds: Slot): number => Math.max(0, ...olds.map(({ status }) => status.primaryClaim ?? 0))
