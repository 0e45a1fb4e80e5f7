import { defaults } from '#model/defaults.js'
import type { JobRun } from '#model/jobs/job-runs.js'
import type { JobSchedule } from '#model/jobs/job-schedule.js'
import type { Node } from '#model/node.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { mustLeave } from '../must-leave.js'
import { planRun, runRestartPolicy } from './run-plan.js'
import { activeRuns, endRun, getScheduled } from './runs.js'
import { matchesPlacement } from '../../orchestrator/rules/placement.js'
import { raiseDesired } from '../../orchestrator/plan.js'
import { taskToAwait } from '../../orchestrator/restart/predecessors.js'
import { isGlobal, isOver, isWanted } from '../../orchestrator/slots.js'
import { newTask, serviceForEmptySlot, type TaskFactory } from '../../orchestrator/task-factory.js'
import { recordWorked } from '../../specs/worked.js'
import type { WriteTx } from '../../store/store.js'

/** How often a slot checks whether its earlier task has stopped, which may belong to another service. */
const predecessorPollMs = 1_000

/** The task writes that a transaction has left. */
export interface Budget {
  left: number
}

/** Stops the tasks that cannot go on or whose run has ended, and removes the tasks of old runs with their logs. */
export function retireTasks(tx: WriteTx, id: string, { overlap }: JobSchedule, budget: Budget): void {
  const service = getScheduled(tx, id)
  const { recent } = service.runs
  const active = new Set<number | undefined>(activeRuns(service).map(({ number }) => number))
  const limit =
    tx.list('cluster')[0]?.spec.orchestration.taskHistoryRetentionLimit ?? defaults.taskHistoryRetentionLimit
  const kept = new Set<number | undefined>(
    recent.slice(limit < 0 ? 0 : -Math.max(1, limit)).map(({ number }) => number),
  )
  const firstNumber = recent[0]?.number ?? Infinity
  const wantedState = (task: Task): TaskState => {
    const goesOn = isWanted(task) && !isOver(task) && !mustLeave(tx, service, task)
    const run = task.jobIteration
    if (active.has(run) && goesOn) return task.desiredState
    if (active.has(run) || kept.has(run))
      return task.status.state === TaskState.complete ? task.desiredState : TaskState.shutdown
    // A task from before the service had a schedule may finish its work.
    const isEarlier = (run ?? -1) < firstNumber && task.desiredState >= TaskState.running
    return isEarlier && goesOn && !(overlap === 'replace' && active.size > 0) ? task.desiredState : TaskState.remove
  }
  for (const task of tx.tasksByService(id)) {
    const state = wantedState(task)
    if (state > task.desiredState && budget.left-- > 0) raiseDesired(tx, task.id, state)
  }
}

/** Creates the tasks that a run lacks, or records its end. Returns when to call it again, or Infinity. */
export function advanceRun(
  tx: WriteTx,
  id: string,
  run: JobRun,
  { schedule, factory, budget }: { schedule: JobSchedule; factory: TaskFactory; budget: Budget },
): number {
  const stored = getScheduled(tx, id)
  const service = serviceForEmptySlot(tx, stored)
  const nowMs = factory.nowMs()
  const tasks = tx.tasksByService(id).filter(({ jobIteration }) => jobIteration === run.number)
  // A run of the version that worked leaves out the nodes from which `mustLeave` would stop it.
  const isAllowed = (node: Node): boolean => service === stored || matchesPlacement(stored.spec.task.placement, node)
  const nodes = isGlobal(service) ? tx.list('node').filter(isAllowed) : []
  const plan = planRun({ service, schedule, tasks, nodes, nowMs })
  if (plan.outcome) {
    recordWorked(tx, id, nowMs)
    endRun(tx, id, run, plan.outcome, nowMs)
  }
  let { wakeAtMs } = plan
  // A node that is cut off restarts containers by itself, within this policy.
  const spec = { ...service.spec.task, restart: runRestartPolicy(service) }
  const [cluster] = tx.list('cluster')
  for (const { place, tries } of plan.create) {
    if (budget.left <= 0) break
    const made = newTask(factory, cluster, service, place, TaskState.complete)
    const task = { ...made, spec, jobIteration: run.number, ...(tries > 0 && { attempts: tries }) }
    if (taskToAwait(tx, task)) wakeAtMs = Math.min(wakeAtMs, nowMs + predecessorPollMs)
    else {
      tx.create('task', task)
      budget.left--
    }
  }
  return wakeAtMs
}
