import { monitorMsOf } from '#model/services/lasting.js'
import { Availability } from '#model/node.js'
import { UpdateState, type Service } from '#model/service.js'
import { hasActivity } from '#model/services/activity.js'
import { isBack, isPrimary } from '#model/services/traffic.js'
import type { Task } from '#model/task.js'
import { rolloutConfigOf } from './order.js'
import type { ReadTx } from '../../store/store.js'
import { mayBeAtWork, membersOf, stateOfTask, type Member } from '../rules/members.js'
import { budgetOf, findStopWait, type StopWait } from '../rules/stop-budget.js'
import { isGlobal, statusTimeMs } from '../slots.js'
import { isTaskDirty } from '../task-factory.js'

/** After this time, a member that fails its traffic check is broken, and not just in an election. */
const brokenAfterMs = 30_000

/** Why a rollout may not stop members yet. */
export interface UpdateWait extends Pick<StopWait, 'waitsFor' | 'reason'> {
  /** When time alone may end the wait. */
  retryInMs: number
}

/**
 * Asks the budget for an update, a rollback or a canary. A member that has just started does not count as back yet:
 * a version that fails within its monitoring period must not have taken a second one. A broken member does not wait for
 * others that are broken too, so that such a cluster is mended one process at a time. In a rollback it waits for none.
 */
export function findUpdateWait(tx: ReadTx, tasks: readonly Task[], nowMs: number): UpdateWait | undefined {
  const working = tasks.filter((task) => mayBeAtWork(stateOfTask(tx, task)))
  const isFailing = working.every((task) => stateOfTask(tx, task) === 'failing')
  const brokenInMs = isFailing ? Math.max(0, ...working.map((task) => leftMs(task, brokenAfterMs, nowMs))) : Infinity
  const isRollback = (task: Task): boolean =>
    tx.get('service', task.serviceId)?.updateStatus?.state === UpdateState.rollbackStarted
  if (brokenInMs === 0 && working.every(isRollback)) return undefined
  const isThere = ({ state }: Member): boolean => state === 'back' || (state === 'failing' && brokenInMs === 0)
  const wait = findStopWait(tx, tasks, 'update', (member) => !isThere(member) || trialLeftMs(member, nowMs) > 0)
  if (!wait) return findWaitOfPrimary(tx, working)
  const timesMs = [brokenInMs, ...wait.waitsFor.map((member) => trialLeftMs(member, nowMs))]
  return { ...wait, retryInMs: Math.min(...timesMs.filter((timeMs) => timeMs > 0)) }
}

/** How long a member's task still has to run until its monitoring period is over. */
export function trialLeftMs({ service, state, task }: Member, nowMs: number): number {
  const monitorMs = monitorMsOf(rolloutConfigOf(service))
  return task && mayBeAtWork(state) ? leftMs(task, monitorMs, nowMs) : 0
}

/** The time until the task has had its status for `durationMs`. */
function leftMs(task: Task, durationMs: number, nowMs: number): number {
  const ageMs = nowMs - statusTimeMs(task)
  // The clock of an earlier leader may have been far ahead.
  return Math.abs(ageMs) < durationMs ? Math.ceil(durationMs - ageMs) : 0
}

/**
 * A primary waits for the updates of the cluster's other services. Within its own service, the rollout keeps the order.
 * A service that has a primary too is not waited for, because the two would wait for each other.
 */
function findWaitOfPrimary(tx: ReadTx, tasks: readonly Task[]): UpdateWait | undefined {
  const primary = tasks.find((task) => isPrimary(task) && isBack(task))
  const service = primary && tx.get('service', primary.serviceId)
  const others = (service && budgetOf(tx, service)?.services.filter(({ id }) => id !== service.id)) ?? []
  const [next] = others.flatMap((other) => {
    const outdated = hasActivity(other, 'update') ? outdatedMembersOf(tx, other) : []
    return outdated.some(({ task }) => task && isPrimary(task)) ? [] : outdated
  })
  return next && { waitsFor: [], reason: `waits for ${next.name}, because the primary goes last`, retryInMs: Infinity }
}

/** The members that run, and that a rollout has yet to replace. It leaves out the paused nodes of a global service. */
export function outdatedMembersOf(tx: ReadTx, service: Service): Member[] {
  return membersOf(tx, service).filter(({ state, task, nodeId }) => {
    const node = tx.get('node', nodeId)
    if (isGlobal(service) && node?.spec.availability === Availability.pause) return false
    return task !== undefined && mayBeAtWork(state) && isTaskDirty(service, task, node)
  })
}
