import type { Clock } from '#base/clock.js'
import { NodeState, type Node } from '#model/node.js'
import { isPlaced, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { usageFigureNames, usagePeriodMinMs, type TaskUsage, type Usage } from '#model/monitoring/usage.js'
import type { NodeUsage } from '#wire/services/usage-service.js'
import type { Store } from '../../store/store.js'

/** The usage of some tasks together. */
export interface UsageSum {
  /** The tasks that hold resources on a node. */
  placed: Task[]
  /** How many of them have started, and how many of those have fresh figures. */
  started: number
  measured: number
  /** The sums over the measured tasks. All are 0 if no task has started. */
  usage: Usage
}

interface Report {
  receivedMs: number
  tasks: Map<string, TaskUsage>
}

/** The newest report of each node. A report counts only while it is fresh. */
export class CurrentUsage {
  private readonly reports = new Map<string, Report>()

  constructor(private readonly deps: { store: Store; clock: Clock }) {}

  /**
   * The time between two reports of a node: 2 s up to 50 nodes, and then long enough that the managers get 25 reports a
   * second, up to a minute. Above 9,000 nodes it grows again, so that they get at most 150.
   */
  get periodMs(): number {
    const nodes = this.deps.store.view().count('node')
    return Math.ceil(Math.max(usagePeriodMinMs, Math.min(60_000, nodes * 40), (nodes * 1_000) / 150))
  }

  /** The figures of the node's own tasks. Only the manager that a node reports to has to check this. */
  withoutStrays(nodeId: string, tasks: readonly TaskUsage[]): TaskUsage[] {
    const view = this.deps.store.view()
    return tasks.filter(({ taskId }) => view.get('task', taskId)?.nodeId === nodeId)
  }

  /** Stores a report without impossible numbers. Returns what it has stored. */
  accept({ nodeId, tasks }: NodeUsage): TaskUsage[] {
    const valid = tasks.filter(isPossible)
    this.reports.set(nodeId, {
      receivedMs: this.deps.clock.monotonicMs(),
      tasks: new Map(valid.map((usage) => [usage.taskId, usage])),
    })
    return valid
  }

  /** Removes the reports that are no longer fresh. Returns whether any are left. */
  expire(): boolean {
    const oldestMs = this.oldestFreshMs()
    for (const [nodeId, { receivedMs }] of this.reports) if (receivedMs < oldestMs) this.reports.delete(nodeId)
    return this.reports.size > 0
  }

  /** Adds up the fresh figures of tasks, such as those of a service. Tasks that have ended are left out. */
  sum(tasks: readonly Task[]): UsageSum {
    const sum = emptySum()
    for (const task of tasks) if (isMeasurable(task)) addTask(sum, task, this.freshUsageOn(task.nodeId)?.get(task.id))
    return finishSum(sum)
  }

  /** As `sum`, for the tasks of a node. */
  sumOfNode(node: Node): UsageSum {
    return finishNodeSum(this.sum(this.deps.store.view().tasksByNode(node.id)), node)
  }

  /** The figures of a node's tasks by their ids. Undefined if its report is too old, or the node is down. */
  freshUsageOn(nodeId: string): ReadonlyMap<string, Usage> | undefined {
    const report = this.reports.get(nodeId)
    if (!report || report.receivedMs < this.oldestFreshMs()) return undefined
    return this.deps.store.view().get('node', nodeId)?.status.state === NodeState.down ? undefined : report.tasks
  }

  /** Why a node has no figures, as the rest of a sentence that begins with its name. */
  explainMissing(node: Node): string {
    const hasReported = (this.reports.get(node.id)?.receivedMs ?? -Infinity) >= this.oldestFreshMs()
    return absenceOf(node) ?? (hasReported ? 'has not measured all its tasks yet' : 'has sent no recent metrics')
  }

  /** The monotonic time before which reports no longer count. One may be lost, and the next may take 3 s through another manager. */
  oldestFreshMs(periodsPerReport = 1): number {
    return this.deps.clock.monotonicMs() - 2 * periodsPerReport * this.periodMs - 3_000
  }
}

export const emptySum = (): UsageSum => ({ placed: [], started: 0, measured: 0, usage: {} })

/** Whether the task belongs to a service and holds resources on a node. */
export const isMeasurable = (task: Task): boolean => isPlaced(task) && task.serviceId !== ''

/** Adds a task of a service to the sum. `usage` is undefined if its node has not reported it lately. */
export function addTask(sum: UsageSum, task: Task, usage: Usage | undefined): void {
  // A task that was replaced on a lost node stays `running` for a day.
  if (!usage && task.desiredState >= TaskState.shutdown) return
  sum.placed.push(task)
  if (usage || task.status.state >= TaskState.starting) sum.started++
  if (!usage) return
  sum.measured++
  for (const name of usageFigureNames) {
    const value = usage[name]
    if (value !== undefined) sum.usage[name] = (sum.usage[name] ?? 0) + value
  }
}

/** Call it after the last task: tasks that have not started use nothing. */
export function finishSum(sum: UsageSum): UsageSum {
  if (sum.started === 0) for (const name of usageFigureNames) sum.usage[name] = 0
  return sum
}

/** As `finishSum`. A node without tasks reports none, so it uses 0 only as long as it is ready. */
export function finishNodeSum(sum: UsageSum, node: Node): UsageSum {
  return sum.started === 0 && absenceOf(node) !== undefined ? { ...sum, usage: {} } : finishSum(sum)
}

function absenceOf(node: Node): string | undefined {
  const { state } = node.status
  if (state !== NodeState.ready) return state === NodeState.unknown ? 'is not connected' : `is ${state}`
  return undefined
}

function isPossible(usage: Usage): boolean {
  return usageFigureNames.every((name) => {
    const value = usage[name] ?? 0
    return value >= 0 && value <= Number.MAX_SAFE_INTEGER
  })
}
