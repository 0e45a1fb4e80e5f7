/* These functions return the failure that a record has stored. One of an unknown kind is replaced by the record's text. */
import { hasRestoreEnded, type StackRestore } from '../backups/stack-restore.js'
import type { JobRun } from '../jobs/job-runs.js'
import { UpdateState, type Service, type StartOrder } from '../service.js'
import type { Decision } from '../services/decision.js'
import type { RolloutRecord } from '../services/rollout-record.js'
import type { Revision } from '../stacks/stack-history.js'
import type { Task, TaskStatus } from '../task.js'
import { TaskState } from '../task-state.js'
import { shortened, withoutOutput, type Failure } from './failure.js'
import { failureMessage } from './failure-message.js'
import { plainFailure, readFailure } from './plain-failure.js'
import type { Restart } from './problem.js'

/** Returns undefined if the task has no error. */
export function failureOfStatus(status: Pick<TaskStatus, 'state' | 'err' | 'failure'>): Failure | undefined {
  if (status.err === '') return undefined
  const kind = status.state > TaskState.running ? 'error' : 'obstacle'
  return readFailure(status.failure, status.err, kind) ?? plainFailure(status.err, kind)
}

/** Returns why the task waits or has ended, even if it has no error. The result is short enough to store with its service. */
export function failureOfTask({ id, nodeId, status }: Task): Failure {
  const plain: Failure = status.state === TaskState.complete ? { kind: 'exited', exitCode: 0 } : { kind: 'stopped' }
  return { ...shortened(failureOfStatus(status) ?? plain), taskId: id, ...(nodeId !== '' && { nodeId }) }
}

/** Returns the task's error without its private output, so that anybody may read it. It is empty if the task has no error. */
export function publicErrorOf({ status }: Pick<Task, 'status'>): string {
  const failure = failureOfStatus(status)
  return failure ? failureMessage(withoutOutput(failure)) : ''
}

/** Whether something else has to happen before the task may get a node. */
export const awaitsTurn = ({ status }: Pick<Task, 'status'>): boolean =>
  status.state === TaskState.pending && failureOfStatus(status)?.awaits === 'turn'

/** Whether the task can get a node only after the task that it replaces has stopped. */
export const awaitsPredecessor = ({ status }: Pick<Task, 'status'>): boolean =>
  status.state === TaskState.pending && failureOfStatus(status)?.awaits === 'predecessor'

/** Whether the task has ended because its host was shut down or cut off, or with the task whose namespace it joined. */
export function isLostWithHost(failure: Failure | undefined): boolean {
  return failure?.kind === 'host-shut-down' || failure?.kind === 'cut-off' || failure?.kind === 'namespace-ended'
}

export function failureOfRestart({ error, failure }: Restart): Failure {
  return readFailure(failure, error) ?? { kind: 'exited', exitCode: 0 }
}

/** Returns what the tasks of a service's new version wait for, or undefined if that is not known yet. */
export function failureOfStartOrder(order: StartOrder | undefined): Failure | undefined {
  if (!order?.waitsFor) return undefined
  return readFailure(order.failure, order.waitsFor, 'obstacle')
}

/** Returns why the last update is paused, or was rolled back automatically. A canary that waits for a decision has not failed. */
export function failureOfUpdate({ updateStatus: status, canary }: Service): Failure | undefined {
  const isPaused = status?.state === UpdateState.paused || status?.state === UpdateState.rollbackPaused
  const text = isPaused ? status.message : status?.rollbackReason
  return text === undefined || canary?.isWaiting ? undefined : readFailure(status?.failure, text)
}

const hasFailed = (outcome: string): boolean => outcome === 'failed' || outcome === 'rolled_back'

export function failureOfRollout({ outcome, message, failure }: Omit<RolloutRecord, 'id'>): Failure | undefined {
  return hasFailed(outcome) ? readFailure(failure, message) : undefined
}

export function failureOfRevision(revision: Pick<Revision, 'outcome' | 'message' | 'failure'>): Failure | undefined {
  return hasFailed(revision.outcome) ? readFailure(revision.failure, revision.message) : undefined
}

/** Returns why the restore has failed, or what it waits for. */
export function failureOfRestore({
  phase,
  error,
  failure,
}: Pick<StackRestore, 'phase' | 'error' | 'failure'>): Failure | undefined {
  return error === '' ? undefined : readFailure(failure, error, hasRestoreEnded(phase) ? 'error' : 'obstacle')
}

export function failureOfDecision({ reason, failure }: Omit<Decision, 'timeMs'>): Failure | undefined {
  return readFailure(failure, reason)
}

/** Returns undefined unless the run has failed because one of its tasks has. */
export function failureOfRun({ error, failure }: Pick<JobRun, 'error' | 'failure'>): Failure | undefined {
  return readFailure(failure, error)
}
