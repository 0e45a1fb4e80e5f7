import { assert } from '#base/assert.js'
import { isTerminal, TaskState } from '#model/task-state.js'
import type { TaskStatus } from '#model/task.js'
import { errorFields } from '#model/monitoring/failure-message.js'
import { ExitError, failureOfThrown, type Observed } from './controller.js'

/** The actions of a controller. */
export type Action = 'prepare' | 'start' | 'wait' | 'shutdown'

/** The next step for a task. */
export type Step =
  /** Nothing, until the manager changes the desired state. */
  | { kind: 'rest' }
  /** Only a change of the status. */
  | { kind: 'move'; to: TaskState; message: string }
  /** An action, and the state after it succeeds. */
  | { kind: 'act'; action: Action; to: TaskState; message: string }

const rest: Step = { kind: 'rest' }

/**
 * The step that takes a task from its state towards the desired one: accepted, preparing, ready, starting, running,
 * complete; or shutdown from any of them. Pure.
 */
export function nextStep(desired: TaskState, state: TaskState): Step {
  if (isTerminal(state)) return rest
  if (desired >= TaskState.shutdown)
    return { kind: 'act', action: 'shutdown', to: TaskState.shutdown, message: 'shutdown' }
  // A running task is watched until it ends, whatever its desired state.
  if (state >= desired && state !== TaskState.running) return rest
  switch (state) {
    case TaskState.new:
    case TaskState.pending:
    case TaskState.assigned:
      return { kind: 'move', to: TaskState.accepted, message: 'accepted' }
    case TaskState.accepted:
      return { kind: 'move', to: TaskState.preparing, message: 'preparing' }
    case TaskState.preparing:
      return { kind: 'act', action: 'prepare', to: TaskState.ready, message: 'prepared' }
    case TaskState.ready:
      return { kind: 'move', to: TaskState.starting, message: 'starting' }
    case TaskState.starting:
      return { kind: 'act', action: 'start', to: TaskState.running, message: 'started' }
    case TaskState.running:
      return { kind: 'act', action: 'wait', to: TaskState.complete, message: 'finished' }
    default:
      return rest
  }
}

/** The status after a step. A task never goes back. */
export function statusAfterStep(
  status: TaskStatus,
  to: TaskState,
  message: string,
  atMs: number,
  observed: Partial<Observed> = {},
): TaskStatus {
  assert(to >= status.state, `a task never goes back (from ${status.state} to ${to})`)
  const { failure: _, ...seen } = { ...status, ...observed }
  return { ...seen, state: to, message, err: '', timestampMs: atMs }
}

/** The status after a permanent failure: rejected before the container started, otherwise failed. */
export function statusAfterFailure(
  status: TaskStatus,
  thrown: unknown,
  atMs: number,
  observed: Partial<Observed> = {},
): TaskStatus {
  assert(!isTerminal(status.state), 'a task that ended cannot fail')
  const started = status.state >= TaskState.starting
  const after: TaskStatus = {
    ...status,
    ...observed,
    state: started ? TaskState.failed : TaskState.rejected,
    message: started ? 'started' : 'preparing',
    ...errorFields(failureOfThrown(thrown, 'error')),
    timestampMs: atMs,
  }
  if (thrown instanceof ExitError && after.container)
    after.container = { ...after.container, exitCode: thrown.exitCode }
  return after
}

/** The status while a step waits for a retry, with the reason. */
export function statusWhileRetrying(status: TaskStatus, thrown: unknown, atMs: number): TaskStatus {
  const error = errorFields(failureOfThrown(thrown, 'obstacle'))
  return status.err === error.err ? status : { ...status, ...error, timestampMs: atMs }
}
