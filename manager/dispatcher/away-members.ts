import { deepEqual } from '#model/schema/equality.js'
import { isPrimary, trafficCheckOf, whyAway } from '#model/services/traffic.js'
import { TaskState } from '#model/task-state.js'
import type { Task, TaskStatus } from '#model/task.js'
import { listCandidates } from '../orchestrator/rules/primary-peers.js'
import { othersInSlot } from '../orchestrator/rules/slot-tasks.js'
import type { ReadTx, WriteTx } from '../store/store.js'

/** A status for the task, with the leader's judgement of whether it is away, and since when. */
export function withAbsence(tx: ReadTx, task: Task, reported: TaskStatus, nowMs: number): TaskStatus {
  const { isPassive: _, awaySinceMs: __, ...rest } = reported
  const status: TaskStatus = rest
  if (isSilent(status) && !mustAnswer(tx, { ...task, status })) status.isPassive = true
  if (whyAway({ ...task, status }) !== undefined) status.awaySinceMs = task.status.awaySinceMs ?? Math.floor(nowMs)
  return status
}

/** Judges the silent tasks of a service again, because another one has begun or ceased to answer as a replica. */
export function reviewSilentTasks(tx: WriteTx, serviceId: string, nowMs: number): void {
  for (const task of listCandidates(tx, serviceId)) {
    if (!isSilent(task.status)) continue
    const status = withAbsence(tx, task, task.status, nowMs)
    if (status.isPassive !== task.status.isPassive) tx.update('task', { ...task, status })
  }
}

const isSilent = ({ state, traffic }: TaskStatus): boolean => state === TaskState.running && traffic?.away === 'silent'

const hasAnswered = ({ status }: Task): boolean => status.traffic?.hasAnswered === true

/**
 * In some programs only the primary listens. So silence counts only if the check has the option `replica`, or a replica has
 * answered: this task, another one that runs, or the one that it has replaced. An answer to another check counts only if
 * a primary passes that check, since it may be a wrong one that is being undone.
 */
function mustAnswer(tx: ReadTx, task: Task): boolean {
  if (trafficCheckOf(task)?.replica || hasAnswered(task)) return true
  const running = listCandidates(tx, task.serviceId).filter(({ status }) => status.state === TaskState.running)
  const probes = [task, ...running.filter(isPrimary)].map((one) => trafficCheckOf(one)?.probe)
  const showsIt = (other: Task): boolean =>
    hasAnswered(other) && probes.some((probe) => deepEqual(probe, trafficCheckOf(other)?.probe))
  const former = othersInSlot(tx, task)
    .filter(({ meta }) => meta.createdAtMs <= task.meta.createdAtMs)
    .sort((a, b) => b.meta.createdAtMs - a.meta.createdAtMs)
    .slice(0, 1)
  return [...running, ...former].some((other) => other.id !== task.id && showsIt(other))
}
