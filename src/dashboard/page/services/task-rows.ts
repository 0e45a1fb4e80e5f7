import { groupBy } from '#base/group.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { TaskSummary } from '#model/engine-api/swarm-changes.js'
import type { Node } from '#model/engine-api/swarm.js'
import { hasEnded, hasFailed, isCurrent, isJob, taskHealth, worstFirst, type Health } from '#model/monitoring/health.js'
import { replicasOf } from './service-facts.js'

export interface ServiceProps {
  service: SwarmService
  /** With those that have ended. */
  tasks: readonly TaskSummary[]
}

export interface TaskRow extends Health {
  task: TaskSummary
  /** Why the task has failed or waits, or why the task before it in its slot has failed. */
  reason: string
}

/** Tasks that fail or wait for the same reason. */
export interface Trouble {
  kind: 'failed' | 'waiting'
  reason: string
  /** The latest of them. */
  task: TaskSummary
  slots: number
}

/** A task that runs for less than this after a failure may be in a crash loop. */
const provenAfterMs = 60_000

/**
 * `current` has the tasks that have not ended and the failed ones that nothing has replaced, the worst first. `earlier`
 * has the others, the latest first.
 */
export function listTaskRows(
  { service, tasks }: ServiceProps,
  nodes: ReadonlyMap<string, Node>,
): { current: TaskRow[]; earlier: TaskRow[] } {
  const current: TaskRow[] = []
  const earlier: TaskRow[] = []
  for (const slot of groupSlots(tasks, service))
    for (const [index, task] of slot.entries()) {
      const health = taskHealth(task, nodes.get(task.NodeID ?? ''))
      const before = slot[index + 1]
      const inherited =
        health.tone === 'busy' && before && hasFailed(before) ? `restarts after “${reasonOf(before)}”` : ''
      const isShown = !hasEnded(task) || (index === 0 && health.tone === 'bad')
      ;(isShown ? current : earlier).push({ ...health, task, reason: reasonOf(task) || inherited })
    }
  current.sort(
    (a, b) => worstFirst.indexOf(a.tone) - worstFirst.indexOf(b.tone) || (a.task.Slot ?? 0) - (b.task.Slot ?? 0),
  )
  earlier.sort((a, b) => changedAtMs(b.task) - changedAtMs(a.task))
  return { current, earlier }
}

/** The reasons why slots do not run or have only just failed, the most common first. */
export function listTroubles({ service, tasks }: ServiceProps, nowMs: number): Trouble[] {
  const lastRun = tasks.reduce((last, task) => Math.max(last, task.JobIteration?.Index ?? 0), 0)
  const relevant = isJob(service) ? tasks.filter((task) => (task.JobIteration?.Index ?? 0) === lastRun) : tasks
  const troubled = groupSlots(relevant, service).flatMap(([latest, before]) => {
    if (!latest || latest.DesiredState === 'remove') return []
    if (hasFailed(latest)) return latest
    if (!isCurrent(latest)) return []
    const isRunning = latest.Status?.State === 'running'
    if (!isRunning && latest.Status?.Err) return latest
    if (!before || !hasFailed(before)) return []
    return isRunning && nowMs - changedAtMs(latest) > provenAfterMs ? [] : before
  })
  troubled.sort((a, b) => changedAtMs(b) - changedAtMs(a))
  return [...groupBy(troubled, reasonOf)]
    .flatMap(([reason, [task, ...others]]): Trouble[] =>
      task ? [{ kind: hasFailed(task) ? 'failed' : 'waiting', reason, task, slots: others.length + 1 }] : [],
    )
    .sort((a, b) => b.slots - a.slots)
}

/** Whether the task has, or had, a container that could write a log. */
export function hasLog({ Status }: TaskSummary): boolean {
  return Boolean(Status?.ContainerStatus?.ContainerID) && Status?.State !== 'ready'
}

/** The slot of a global service's task is its node. The slots of a job begin at 0, which the API leaves out. */
export function slotOf({ Slot = 0, NodeID = '' }: TaskSummary, service: SwarmService): number | string {
  return replicasOf(service) === undefined ? NodeID : Slot
}

/** The tasks of each slot, the latest first. */
function groupSlots(tasks: readonly TaskSummary[], service: SwarmService): TaskSummary[][] {
  const createdAtMs = ({ CreatedAt = '' }: TaskSummary): number => Date.parse(CreatedAt)
  const slots = groupBy(tasks, (task) => slotOf(task, service))
  return [...slots.values()].map((slot) => slot.sort((a, b) => createdAtMs(b) - createdAtMs(a)))
}

function reasonOf(task: TaskSummary): string {
  if (task.Skep?.Away) return task.Skep.Away
  if (task.Skep?.Traffic?.State === 'off') return `fails its traffic check: ${task.Skep.Traffic.Reason ?? ''}`
  return task.Status?.Err || (hasFailed(task) ? (task.Status?.Message ?? '') : '')
}

function changedAtMs({ Status }: TaskSummary): number {
  return Date.parse(Status?.Timestamp ?? '')
}
