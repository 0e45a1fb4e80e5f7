import { NodeState, restartGraceMs, type Node } from '#model/node.js'
import { firstContactMs, isFenced, stopOnDisconnectMs } from '#model/services/stop-on-disconnect.js'
import { failoverLease, leaseMarginMs, leaseOf, stopMaxMsOf } from '#model/services/task-lease.js'
import { TaskState } from '#model/task-state.js'
import { isPlaced, type Task, type TaskStatus } from '#model/task.js'
import { errorFields } from '#model/monitoring/failure-message.js'
import { batch } from '../store/batch.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import type { Loop } from '../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'

/** For a daemon that starts at the last moment, for its attempt to take the task out of load balancing, and for load. */
const marginMs = firstContactMs + 10_000

type FencedTask = Pick<Task, 'spec' | 'fence'>

/** For how long a node has at least been down, and has got no lease. */
export interface Absence {
  downForMs: number
  silentForMs: number
}

export interface LeaseDeps {
  /** For how long the node can have got no lease, on this leader's monotonic clock. */
  silentForMs: (nodeId: string) => number
}

/**
 * How long after it was found down a node has stopped the task by itself, unless its daemon has said goodbye. Undefined
 * if it does not. `stopsInMs` knows when a lease has ended sooner.
 */
export function stoppedAfterMs(task: FencedTask): number | undefined {
  return labelWaitMs(task) ?? (isFenced(task) ? failoverLease.durationMs + leaseMarginMs : undefined)
}

/** The time until a node that is down has stopped a fenced task. It is over at 0 or less. */
export function stopsInMs(task: FencedTask, node: Node, past: Absence): number {
  const lease = leaseOf(task)
  const leaseMs = lease && Math.max(lease.durationMs, node.status.hasSaidGoodbye ? restartGraceMs : 0)
  if (leaseMs === undefined) return (stoppedAfterMs(task) ?? Infinity) - past.downForMs
  return Math.max((labelWaitMs(task) ?? 0) - past.downForMs, leaseMs + leaseMarginMs - past.silentForMs)
}

function labelWaitMs(task: FencedTask): number | undefined {
  const afterMs = stopOnDisconnectMs(task.spec)
  return afterMs === undefined ? undefined : afterMs + stopMaxMsOf(task) + marginMs
}

/**
 * Ends the fenced tasks of nodes that are down, once the nodes must have stopped them. Until then their replacements wait.
 * A new leader waits the whole time again, because it cannot trust the clock of the last one.
 */
class CutOffTasks implements LoopHandler {
  readonly name = 'tasks of nodes that are cut off'
  readonly ignoresTasks = true
  /** The ids of the tasks that have a timer, by node that is down. */
  private readonly awaited = new Map<string, string[]>()
  /** By task: the time that its node gets, which is 0 once it is over. */
  private readonly due = new Map<string, number>()

  constructor(
    private readonly deps: LoopDeps & LeaseDeps,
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
    await batch(this.deps.store, due, (tx, [id, waitMs]) => this.write(tx, id, waitMs))
  }

  private noteNode(tx: ReadTx, node: Node): void {
    const { id: nodeId, status } = node
    if (status.state !== NodeState.down) return this.forget(nodeId)
    if (this.awaited.has(nodeId)) return
    const taskIds = tx.tasksByNode(nodeId).flatMap((task) => {
      if (!isPlaced(task) || !isFenced(task)) return []
      const past = { downForMs: 0, silentForMs: this.deps.silentForMs(nodeId) }
      const afterMs = Math.max(1, Math.ceil(stopsInMs(task, node, past)))
      this.due.set(task.id, afterMs)
      this.loop.wakeAfter(task.id, afterMs, () => this.due.set(task.id, 0))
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

  private write(tx: WriteTx, taskId: string, waitMs: number): void {
    const task = tx.get('task', taskId)
    const node = task && isPlaced(task) ? tx.get('node', task.nodeId) : undefined
    if (!task || node?.status.state !== NodeState.down) return
    // The node may have asked for a session meanwhile, and have been lost again before the store said so.
    const leftMs = stopsInMs(task, node, { downForMs: Infinity, silentForMs: this.deps.silentForMs(node.id) })
    if (waitMs === 0 && leftMs > 0) return this.loop.wakeAfter(taskId, Math.ceil(leftMs), () => this.due.set(taskId, 0))
    const nowMs = this.deps.clock.nowMs()
    const seconds = Math.ceil(waitMs / 1e3)
    const setting = task.fence ? 'x-failover' : '--stop-on-disconnect'
    const news: Partial<TaskStatus> =
      waitMs === 0
        ? { state: TaskState.orphaned, message: 'its node has had the time to stop it', err: '', timestampMs: nowMs }
        : errorFields({
            kind: 'obstacle',
            detail: `its node is down, and gets ${seconds}s to stop it before another task starts (${setting})`,
          })
    tx.update('task', { ...task, status: { ...task.status, ...news, appliedAtMs: nowMs } })
  }
}

/** The loop that ends tasks which their nodes stop when they are cut off. Start it while leading. */
export function cutOffTasksLoop(deps: LoopDeps & LeaseDeps): StoreLoop {
  return new StoreLoop(deps, CutOffTasks)
}
