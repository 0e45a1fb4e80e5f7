/* The failure of each record, from its data or, without any, from its text. */
import type { JobRun } from '../jobs/job-runs.js'
import { FailureAction, UpdateState, type Service, type StartOrder } from '../service.js'
import type { Decision } from '../services/decision.js'
import type { RolloutRecord } from '../services/rollout-record.js'
import type { Revision } from '../stacks/stack-history.js'
import type { Task, TaskStatus } from '../task.js'
import { TaskState } from '../task-state.js'
import { shortened, withoutOutput, type Failure } from './failure.js'
import { failureMessage } from './failure-message.js'
import type { Restart } from './problem.js'
import * as stored from './stored-failure.js'

/** Undefined for a task without an error. */
export function failureOfStatus(
  status: Pick<TaskStatus, 'state' | 'message' | 'err' | 'failure'>,
): Failure | undefined {
  if (status.err === '') return undefined
  return (
    stored.ifKnown(status.failure) ??
    stored.parseTaskStatus(status.err, status.message, status.state > TaskState.running)
  )
}

/** Why the task waits or has ended, also without an error, for a record of its service. */
export function failureOfTask({ id, nodeId, status }: Task): Failure {
  const plain: Failure = status.state === TaskState.complete ? { kind: 'exited', exitCode: 0 } : { kind: 'stopped' }
  return { ...shortened(failureOfStatus(status) ?? plain), taskId: id, ...(nodeId !== '' && { nodeId }) }
}

/** The task's error without private output, for a text that anybody may read. Empty without one. */
export function publicErrorOf({ status }: Pick<Task, 'status'>): string {
  const failure = failureOfStatus(status)
  return failure ? failureMessage(withoutOutput(failure)) : ''
}

/** Whether something else has to happen before the task may get a node. */
export const awaitsTurn = ({ status }: Pick<Task, 'status'>): boolean =>
  status.state === TaskState.pending && failureOfStatus(status)?.awaits === 'turn'

/** Whether it can get a node only once the task that it is to replace has stopped. */
export const awaitsPredecessor = ({ status }: Pick<Task, 'status'>): boolean =>
  status.state === TaskState.pending && failureOfStatus(status)?.awaits === 'predecessor'

/** Whether the task has ended because of the fate of its host. */
export function isLostWithHost(failure: Failure | undefined): boolean {
  return failure?.kind === 'host-shut-down' || failure?.kind === 'cut-off'
}

export function failureOfRestart({ error, failure }: Restart): Failure {
  return stored.ifKnown(failure) ?? (error === '' ? { kind: 'exited', exitCode: 0 } : stored.parseTaskError(error))
}

/** What the tasks of a newer version wait for. Undefined if that is not known yet. */
export function failureOfStartOrder(order: StartOrder | undefined): Failure | undefined {
  if (!order?.waitsFor) return undefined
  return stored.ifKnown(order.failure) ?? stored.parseTaskError(order.waitsFor, false)
}

/** Why the last update is paused, or was rolled back automatically. A canary that waits for a decision has not failed. */
export function failureOfUpdate({ spec, updateStatus: status, canary }: Service): Failure | undefined {
  const isPaused = status?.state === UpdateState.paused || status?.state === UpdateState.rollbackPaused
  const text = isPaused ? status.message : status?.rollbackReason
  if (!status || text === undefined || canary?.isWaiting) return undefined
  const rollsBack = spec.update?.failureAction === FailureAction.rollback
  const failure = stored.ifKnown(status.failure)
  if (failure) return failure
  const parsed = stored.parseUpdateMessage(text, rollsBack) ?? stored.parseTaskError(text)
  const warning = isPaused ? undefined : stored.parseRollbackWarning(status.message, text)
  return { ...parsed, ...(warning && { warning }) }
}

const hasFailed = (outcome: string): boolean => outcome === 'failed' || outcome === 'rolled_back'

export function failureOfRollout({ outcome, message, failure }: Omit<RolloutRecord, 'id'>): Failure | undefined {
  return hasFailed(outcome) ? (stored.ifKnown(failure) ?? stored.parseVerdict(message)) : undefined
}

export function failureOfRevision(revision: Pick<Revision, 'outcome' | 'message' | 'failure'>): Failure | undefined {
  if (!hasFailed(revision.outcome)) return undefined
  return stored.ifKnown(revision.failure) ?? stored.parseRevisionMessage(revision.message)
}

export function failureOfDecision({ kind, reason, failure }: Omit<Decision, 'timeMs'>): Failure | undefined {
  return kind === 'wake-failed' ? (stored.ifKnown(failure) ?? stored.parseWakeFailure(reason)) : undefined
}

/** Undefined unless a task has failed the run. */
export function failureOfRun({ error, failure }: Pick<JobRun, 'error' | 'failure'>): Failure | undefined {
  return stored.ifKnown(failure) ?? stored.parseRunError(error)
}
