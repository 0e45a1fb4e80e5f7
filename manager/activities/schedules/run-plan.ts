import type { JobRun } from '#model/jobs/job-runs.js'
import type { JobSchedule } from '#model/jobs/job-schedule.js'
import { Availability, NodeState, nodeName, type Node } from '#model/node.js'
import { restartDelayMs } from '#model/services/restart-policy.js'
import type { RestartPolicy, Service } from '#model/service.js'
import type { Task } from '#model/task.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import type { Failure } from '#model/monitoring/failure.js'
import { failureMessage } from '#model/monitoring/failure-message.js'
import { failureOfTask } from '#model/monitoring/failure-of.js'
import { exclusionReason } from '../../orchestrator/global/reconcile.js'
import { byCreation, groupBySlot, isGlobal, isOver, isWanted, statusTimeMs } from '../../orchestrator/slots.js'
import type { Place } from '../../orchestrator/task-factory.js'

/** The restarts of a failed task if its policy has no limit. Without one, a run might never end. */
const restartsDefault = 2

/** The state that decides about one run. */
export interface RunView {
  service: Service
  schedule: JobSchedule
  /** The tasks of the run, including those that have ended. */
  tasks: readonly Task[]
  /** All nodes, for a global service. */
  nodes: readonly Node[]
  nowMs: number
}

export type RunOutcome = Pick<JobRun, 'state' | 'stopCause' | 'exitCode' | 'error' | 'failure'>

export interface RunPlan {
  /** `tries` is the number that the slot has used. */
  create: { place: Place; tries: number }[]
  /** Set if the run has ended. */
  outcome?: RunOutcome
  /** When a restart delay is over, or Infinity. */
  wakeAtMs: number
}

/** The restart policy of a run's tasks. It always has a limit, which counts for the whole run. */
export function runRestartPolicy({ spec }: Service): RestartPolicy {
  const { restart } = spec.task
  return { condition: 'any', ...restart, maxAttempts: restart?.maxAttempts || restartsDefault, windowNs: 0 }
}

/**
 * Compares a run with its tasks. Each slot, or each node, gets tasks until one has completed or its tries are used up.
 * The tasks are the only memory, so any leader comes to the same plan.
 */
export function planRun(view: RunView): RunPlan {
  const { service, schedule, nowMs } = view
  const { condition, maxAttempts } = runRestartPolicy(service)
  const triesMax = condition === 'none' ? 1 : maxAttempts + 1
  const bySlot = groupBySlot(service, view.tasks)
  const plan: RunPlan = { create: [], wakeAtMs: Infinity }
  const failed: Task[] = []
  const fresh: Place[] = []
  const places = placesOf(view)
  let busy = 0
  for (const [key, slot] of bySlot) {
    const last = slot.toSorted(byCreation).at(-1)
    if (!last || slot.some(({ status }) => status.state === TaskState.complete)) continue
    const tries = slot.reduce((sum, { status }) => sum + 1 + (status.restarts ?? 0), 0)
    const { place, isReady = false } = places.get(key) ?? {}
    if (slot.some((task) => isWanted(task) && !isOver(task))) busy++
    else if (!place || tries >= triesMax) failed.push(last)
    else {
      busy++
      const endedMs = statusTimeMs(last)
      // A time in the future comes from a clock that was set back since.
      const retryAtMs = endedMs > nowMs || !isOver(last) ? nowMs : endedMs + restartDelayMs(last)
      if (retryAtMs > nowMs) plan.wakeAtMs = Math.min(plan.wakeAtMs, retryAtMs)
      else if (isReady) plan.create.push({ place, tries })
    }
  }
  for (const [key, { place, isReady }] of places) {
    if (bySlot.has(key)) continue
    if (isReady) fresh.push(place)
    else busy++
  }
  for (const place of fresh.slice(0, Math.max(0, schedule.concurrentMax - busy))) plan.create.push({ place, tries: 0 })
  if (busy + fresh.length === 0) plan.outcome = outcomeOf(view, failed.toSorted(byCreation).at(-1))
  return plan
}

/** The slots or nodes that may get a task, by their keys. A new leader waits until it knows which nodes are up. */
function placesOf({ service, schedule, nodes }: RunView): Map<string, { place: Place; isReady: boolean }> {
  if (!isGlobal(service)) {
    const slots = Array.from({ length: schedule.taskCount }, (_, at) => at + 1)
    return new Map(slots.map((slot) => [String(slot), { place: { slot }, isReady: true }]))
  }
  const fits = (node: Node): boolean =>
    exclusionReason({ service }, node) === undefined && node.spec.availability === Availability.active
  return new Map(
    nodes
      .filter(fits)
      .map(({ id, status }) => [id, { place: { nodeId: id }, isReady: status.state === NodeState.ready }]),
  )
}

function outcomeOf({ service, tasks, nodes }: RunView, failed: Task | undefined): RunOutcome {
  if (isGlobal(service) && tasks.length === 0)
    return { state: 'failed', error: 'no node that is ready and active meets its constraints' }
  if (!failed) return { state: 'complete', exitCode: 0, error: '' }
  const { state, err, container } = failed.status
  const node = nodes.find(({ id }) => id === failed.nodeId)
  const where = failed.slot > 0 ? `task ${failed.slot}` : `the task on ${node ? nodeName(node) : failed.nodeId}`
  const detail = failed.rejection?.err || (isOver(failed) ? taskStateName(state) : 'it lost its node')
  const exitCode = state === TaskState.failed ? container?.exitCode : undefined
  const cause = { ...failureOfTask(failed), ...(err === '' && { kind: 'error' as const, detail }) }
  const failure: Failure = { kind: 'run-failed', name: where, cause }
  return { state: 'failed', ...(exitCode && { exitCode }), error: failureMessage(failure), failure }
}
