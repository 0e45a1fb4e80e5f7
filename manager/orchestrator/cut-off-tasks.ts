import { defaults } from '#model/defaults.js'
import { NodeState, type Node } from '#model/node.js'
import { fenceMsOf, firstContactMs } from '#model/services/stop-on-disconnect.js'
import { TaskState } from '#model/task-state.js'
import { isPlaced, type Task, type TaskStatus } from '#model/task.js'
import { errorFields } from '#model/monitoring/failure-message.js'
import { batch } from '../store/batch.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import type { Loop } from '../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'

/** For a daemon that starts at the last moment, for its attempt to take the task out of load balancing, and for load. */
const marginMs = firstContactMs + 10_000

/** How long after it was found down a node has stopped the task by itself. Undefined if it does not. */
export function stoppedAfterMs(task: Pick<Task, 'spec' | 'fence'>): number | undefined {
  const { spec } = task
  const afterMs = fenceMsOf(task)
  if (afterMs === undefined) return undefined
  const { stopGracePeriodNs = defaults.stopGracePeriodNs, preStop = [] } = spec.container ?? {}
  // Hooks have a grace period of their own.
  return afterMs + (preStop.length > 0 ? 2 : 1) * (stopGracePeriodNs / 1e6) + marginMs
}

/**
 * Ends the tasks with `--stop-on-disconnect` of nodes that are down, once the nodes must have stopped them. Until then
 * their replacements wait. A new leader waits the whole time again, because it cannot trust the clock of the last one.
 */
class CutOffTasks implements LoopHandler {
  readonly name = 'tasks of nodes that are cut off'
  readonly ignoresTasks = true
  /** The ids of the tasks that have a timer, by node that is down. */
  private readonly awaited = new Map<string, string[]>()
  /** By task: whether its time is over, or has only begun. */
  private readonly due = new Map<string, boolean>()

  constructor(
    private readonly deps: LoopDeps,
    private readonly loop: Loop,
  ) {}

  reset(tx: ReadTx): void {
    this.awaited.clear()
    this.due.clear()
    for (const node of tx.list('node')) this.noteNode(tx, node)
  }

  observe(change: StoreChange): void {
    if (change.table !== 'node') return
    if (change.action === 'remove') this.forget(change.object.id)
    else this.noteNode(this.deps.store.view(), change.object)
  }

  async run(): Promise<void> {
    const due = [...this.due]
    this.due.clear()
    await batch(this.deps.store, due, (tx, [id, isOver]) => this.write(tx, id, isOver))
  }

  private noteNode(tx: ReadTx, { id: nodeId, status }: Node): void {
    if (status.state !== NodeState.down) return this.forget(nodeId)
    if (this.awaited.has(nodeId)) return
    const taskIds = tx.tasksByNode(nodeId).flatMap((task) => {
      const afterMs = isPlaced(task) ? stoppedAfterMs(task) : undefined
      if (afterMs === undefined) return []
      this.due.set(task.id, false)
      this.loop.wakeAfter(task.id, afterMs, () => this.due.set(task.id, true))
      return task.id
    })
    this.awaited.set(nodeId, taskIds)
  }

  private forget(nodeId: string): void {
    for (const taskId of this.awaited.get(nodeId) ?? []) {
      this.loop.cancelTimer(taskId)
      this.due.delete(taskId)
    }
    this.awaited.delete(nodeId)
  }

  private write(tx: WriteTx, taskId: string, isOver: boolean): void {
    const task = tx.get('task', taskId)
    if (!task || !isPlaced(task) || tx.get('node', task.nodeId)?.status.state !== NodeState.down) return
    const nowMs = this.deps.clock.nowMs()
    const seconds = Math.ceil((stoppedAfterMs(task) ?? 0) / 1e3)
    const news: Partial<TaskStatus> = isOver
      ? { state: TaskState.orphaned, message: 'its node has had the time to stop it', err: '', timestampMs: nowMs }
      : errorFields({
          kind: 'obstacle',
          detail: `its node is down, and gets ${seconds}s to stop it before another task starts (--stop-on-disconnect)`,
        })
    tx.update('task', { ...task, status: { ...task.status, ...news, appliedAtMs: nowMs } })
  }
}

/** The loop that ends tasks which their nodes stop when they are cut off. Start it while leading. */
export function cutOffTasksLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, CutOffTasks)
}
