import { monitorMsOf } from '#model/services/lasting.js'
import type { NodeId } from '#model/ids.js'
import { nodeName, NodeState } from '#model/node.js'
import { TaskMoveDecision, type TaskMove } from '#model/services/rebalance.js'
import type { Service, TaskSpec } from '#model/service.js'
import type { Task } from '#model/task.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import { isBack, whyAway, whyNoTraffic } from '#model/services/traffic.js'
import { publicErrorOf } from '#model/monitoring/failure-of.js'
import { findLastingObstacle, isUpdating, restMsAfter } from './obstacles.js'
import { raiseDesired } from '../../orchestrator/plan.js'
import { wantedBeside } from '../../orchestrator/rules/slot-tasks.js'
import { isInvalidNode, isWanted } from '../../orchestrator/slots.js'
import { newTask, type TaskFactory } from '../../orchestrator/task-factory.js'
import { isUnplaced } from '../../orchestrator/update/rollout.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { recordDecision } from '../rules/decisions.js'

/** The time for a new task to get its node. After an election, the node needs a moment to connect again. */
const placeTimeoutMs = 30_000
/** The time for a new task to pull its image, start and become healthy, beyond the start period of its health check. */
const startTimeoutMs = 5 * 60_000

export const startLimitMsOf = ({ container }: TaskSpec): number =>
  startTimeoutMs + (container?.healthCheck?.startPeriodNs ?? 0) / 1e6

/** Creates the new task beside the old one. The orchestrator leaves it alone while the service names it in `move`. */
export function startTaskMove(
  tx: WriteTx,
  factory: TaskFactory,
  { service, task: old, reason }: { service: Service; task: Task; reason: string },
  toId: NodeId,
): void {
  const task = { ...newTask(factory, tx.list('cluster')[0], service, { slot: old.slot }), nodeId: toId }
  // A move is no restart, but a new leader would count it as one without this.
  if (task.spec.restart?.maxAttempts) task.attempts = old.attempts ?? 0
  tx.create('task', task)
  tx.update('service', { ...service, move: { oldTaskId: old.id, newTaskId: task.id } })
  recordStart(tx, service, old, toId, reason, factory.nowMs())
}

export function recordStart(
  tx: WriteTx,
  service: Service,
  old: Task,
  toId: string,
  reason: string,
  timeMs: number,
): void {
  recordDecision(tx, service.id, {
    timeMs,
    kind: TaskMoveDecision.started,
    reason: `Moving ${service.spec.name}.${old.slot} from ${nameOf(tx, old.nodeId)} to ${nameOf(tx, toId)}: ${reason}.`,
  })
}

/** How long this leader has watched a move, and how long its new task has run in that time. */
export interface TaskMoveTimes {
  watchedMs: number
  runningMs: number
}

export type TaskMoveEnd = { kind: 'completed' } | { kind: 'failed' | 'cancelled'; why: string }
export type TaskMoveVerdict = TaskMoveEnd | { kind: 'waiting'; forMs: number }

/** Pure: how a move ends, or after what time to ask again if nothing changes. */
export function judgeTaskMove(
  tx: ReadTx,
  service: Service,
  move: TaskMove,
  { watchedMs, runningMs }: TaskMoveTimes,
): TaskMoveVerdict {
  const task = tx.get('task', move.newTaskId)
  if (!task || !isWanted(task)) return { kind: 'cancelled', why: 'the new task was stopped' }
  const node = tx.get('node', task.nodeId)
  if (isInvalidNode(node)) return { kind: 'cancelled', why: `${nameOf(tx, task.nodeId)} is down or drained` }
  const { state } = task.status
  if (state > TaskState.running || task.rejection)
    return {
      kind: 'failed',
      why: task.rejection?.err || publicErrorOf(task) || `the new task ended as ${taskStateName(state)}`,
    }

  const old = tx.get('task', move.oldTaskId)
  const others = wantedBeside(tx, task)
  if (old?.desiredState === TaskState.remove) return { kind: 'cancelled', why: 'the service was scaled down' }
  const isChanged = findLastingObstacle(service) !== undefined || isUpdating(tx, service, [task, ...others])
  const isServed = others.some(({ status }) => status.state === TaskState.running)
  // Without the old task, the new one is the slot's best, unless a replacement runs already.
  if (!old || !isWanted(old)) {
    if (isServed) return { kind: 'cancelled', why: 'the old task was replaced' }
    if (!isUnplaced(task)) return { kind: 'completed' }
  }
  if (isChanged) return { kind: 'cancelled', why: 'the service was changed' }

  const monitorMs = monitorMsOf(service.spec.update)
  if (isBack(task) && node?.status.state === NodeState.ready)
    return runningMs >= monitorMs ? { kind: 'completed' } : { kind: 'waiting', forMs: monitorMs - runningMs }
  const limitMs = isUnplaced(task) ? placeTimeoutMs : startLimitMsOf(task.spec)
  if (watchedMs < limitMs) return { kind: 'waiting', forMs: limitMs - watchedMs }
  const [away, withheld] = [whyAway(task), whyNoTraffic(task)]
  if (away !== undefined) return { kind: 'failed', why: `the new task runs, but ${away}` }
  if (withheld !== undefined) return { kind: 'failed', why: `the new task fails its traffic check (${withheld})` }
  return {
    kind: 'failed',
    why: publicErrorOf(task) || `the new task did not run within ${Math.round(limitMs / 1000)} s`,
  }
}

/** Stops one of the two tasks, and gives the slot back to the orchestrator. */
export function endTaskMove(tx: WriteTx, service: Service, move: TaskMove, end: TaskMoveEnd, nowMs: number): void {
  const [old, task] = [tx.get('task', move.oldTaskId), tx.get('task', move.newTaskId)]
  const known = task ?? old
  const name = known ? `${service.spec.name}.${known.slot}` : `a task of ${service.spec.name}`
  const subject = task ? `${name} to ${nameOf(tx, task.nodeId)}` : name
  if (end.kind === 'completed') {
    // A task of a newer spec belongs to an update.
    for (const other of task ? wantedBeside(tx, task) : [])
      if (other.id === move.oldTaskId || !task || !isUpdating(tx, service, [task]))
        raiseDesired(tx, other.id, TaskState.shutdown)
  } else
    raiseDesired(tx, move.newTaskId, old?.desiredState === TaskState.remove ? TaskState.remove : TaskState.shutdown)
  recordEnd(tx, service, subject, end, nowMs)
}

/** Takes the move from the service. `subject` is the task and its target. */
export function recordEnd(tx: WriteTx, service: Service, subject: string, end: TaskMoveEnd, nowMs: number): void {
  const { move: _, moveFailures: earlier, ...rest } = service
  const record = (reason: string): void =>
    recordDecision(tx, service.id, { timeMs: nowMs, kind: TaskMoveDecision[end.kind], reason })
  if (end.kind === 'completed') {
    tx.update('service', rest)
    return record(`Moved ${subject}.`)
  }
  if (end.kind === 'cancelled') {
    tx.update('service', { ...rest, ...(earlier && { moveFailures: earlier }) })
    return record(`Cancelled the move of ${subject}: ${end.why}.`)
  }
  const request = tx.list('cluster')[0]?.rebalanceRequest?.number ?? 0
  const moveFailures = { count: (earlier?.count ?? 0) + 1, lastAtMs: nowMs, request }
  tx.update('service', { ...rest, moveFailures })
  record(
    `Could not move ${subject}: ${end.why}. No automatic move follows for ${restMsAfter(moveFailures) / 60_000} min.`,
  )
}

export function nameOf(tx: ReadTx, nodeId: string): string {
  const node = tx.get('node', nodeId)
  return node ? nodeName(node) : nodeId
}
