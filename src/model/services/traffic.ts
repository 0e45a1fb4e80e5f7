import type { Failure } from '../monitoring/failure.js'
import { containerSettings } from '../settings/container-settings.js'
import { valueOf } from '../settings/setting.js'
import { TaskState } from '../task-state.js'
import type { Task } from '../task.js'
import type { TrafficCheck } from './traffic-check.js'

/* What a task's traffic check means for the swarm. None of these functions knows whether the task's node is down. */

type Checked = Pick<Task, 'spec' | 'status' | 'desiredState' | 'jobIteration'>

/** Undefined without a check. Jobs have none, although `pre_start` and `service run` copy the labels of a service. */
export function trafficCheckOf({ spec, jobIteration }: Pick<Task, 'spec' | 'jobIteration'>): TrafficCheck | undefined {
  return jobIteration === undefined ? valueOf(containerSettings.trafficCheck, spec.container?.labels) : undefined
}

/** Whether the task has no check, or has passed the last one. A node that does not run the check never reports a pass. */
export function passesTrafficCheck(task: Checked): boolean {
  return task.status.traffic?.passes ?? trafficCheckOf(task) === undefined
}

/** Whether the task runs, is not to stop, and passes its check. Of several primaries, only `choosePrimary` gets any. */
export function getsTraffic(task: Checked): boolean {
  return isUp(task) && passesTrafficCheck(task)
}

/** Whether the task runs, and its check says that it is the primary. */
export function isPrimary(task: Checked): boolean {
  const { state, traffic } = task.status
  return state === TaskState.running && traffic?.passes === true && trafficCheckOf(task)?.selectsPrimary === true
}

/** Whether the task passes its check, or has a result that says that it is not the primary. Until then it may be. */
export function passesOrIsReplica(task: Checked): boolean {
  if (!isUp(task)) return false
  return (
    passesTrafficCheck(task) || (task.status.traffic !== undefined && trafficCheckOf(task)?.selectsPrimary === true)
  )
}

/** Whether the task does its part, so that another one may stop: it gets traffic, or it is a replica that works. */
export function isBack(task: Checked): boolean {
  return passesOrIsReplica(task) && whyAway(task) === undefined
}

/** Why a member that runs does not do its part. Undefined for all other tasks. */
export function whyAway(task: Checked): string | undefined {
  if (!isUp(task)) return undefined
  const { traffic, container, isPassive } = task.status
  if (traffic?.away === 'silent' && !isPassive) return `its traffic check gets no answer (${traffic.reason})`
  if (traffic?.away === 'behind') return `it fails the check for replicas (${traffic.reason})`
  return container?.failsHealthCheck ? 'its health check keeps failing' : undefined
}

/** Why a task that runs is not back. Undefined for all other tasks. */
export function failureOfChecks(task: Checked & Pick<Task, 'id' | 'nodeId'>): Failure | undefined {
  if (!isUp(task) || isBack(task)) return undefined
  const away = whyAway(task)
  const detail = away ?? whyNoTraffic(task) ?? ''
  return { kind: away === undefined ? 'no-traffic' : 'away', taskId: task.id, nodeId: task.nodeId, detail }
}

/** The one of a service's tasks that counts as its primary: rather one that stays, then the highest claim, then the earliest. */
export function choosePrimary<T extends Checked>(tasks: readonly T[]): T | undefined {
  const claimOf = ({ status }: T): number => status.primaryClaim ?? 0
  const sinceMsOf = ({ status }: T): number => status.appliedAtMs ?? 0
  return tasks
    .filter(isPrimary)
    .sort((a, b) => Number(isUp(b)) - Number(isUp(a)) || claimOf(b) - claimOf(a) || sinceMsOf(a) - sinceMsOf(b))[0]
}

/** Whether these tasks of a service wait for one of them to become the primary. */
export function lacksPrimary(tasks: readonly Checked[]): boolean {
  return !tasks.some(getsTraffic) && tasks.some((task) => isUp(task) && trafficCheckOf(task)?.selectsPrimary)
}

/** Why a task that runs does not pass its check. Undefined for all other tasks. */
export function whyNoTraffic(task: Checked): string | undefined {
  if (!isUp(task) || passesTrafficCheck(task)) return undefined
  return task.status.traffic?.reason ?? 'its node has reported no result'
}

function isUp({ status, desiredState }: Checked): boolean {
  return status.state === TaskState.running && desiredState < TaskState.shutdown
}
