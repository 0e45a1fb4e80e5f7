import { messageOf } from '#base/errors.js'
import { TemplateError } from '#base/template/parse.js'
import { findMissingProgram } from '#engine/containers/missing-program.js'
import type { Failure } from '#model/monitoring/failure.js'
import { failureMessage } from '#model/monitoring/failure-message.js'
import type { Task, TaskStatus } from '#model/task.js'

/** An error that becomes the failure of a task. */
class FailureError extends Error {
  constructor(readonly failure: Failure) {
    super(failureMessage(failure))
  }
}

/** The task cannot continue. It is rejected before its container started, and failed afterwards. */
export class TaskError extends FailureError {
  override readonly name: string = 'TaskError'
  constructor(failure: Failure | string) {
    super(typeof failure === 'string' ? { kind: 'error', detail: failure } : failure)
  }
}

/** The container ended with a code other than 0. */
export class ExitError extends TaskError {
  override readonly name = 'ExitError'
  constructor(
    readonly exitCode: number,
    /** The reason, if the engine knows more than the code. */
    detail = '',
    isOutOfMemory = false,
  ) {
    super({ kind: isOutOfMemory ? 'out-of-memory' : 'exited', exitCode, ...(detail !== '' && { detail }) })
  }
}

/** The step should be retried. The message says what it waits for. */
export class TemporaryError extends FailureError {
  override readonly name = 'TemporaryError'
  constructor(failure: Failure | string) {
    super(typeof failure === 'string' ? { kind: 'obstacle', detail: failure } : failure)
  }
}

/** `kind` is for an error that has no failure of its own. */
export function failureOfThrown(thrown: unknown, kind: 'error' | 'obstacle'): Failure {
  if (thrown instanceof FailureError) return thrown.failure
  // The error quotes the template, which may be the value of a variable or the content of a secret.
  if (thrown instanceof Error && thrown.cause instanceof TemplateError)
    return { kind: 'error', detail: 'invalid template', output: thrown.message }
  const name = findMissingProgram(thrown)
  return name ? { kind: 'no-program', name, detail: messageOf(thrown) } : { kind, detail: messageOf(thrown) }
}

/** The observed state of a task's container. */
export type Observed = Pick<
  TaskStatus,
  'container' | 'ports' | 'restarts' | 'traffic' | 'message' | 'err' | 'failure' | 'mark'
>

/**
 * Carries out one task. Each method is one step. Repeating it, even after a restart of the daemon, continues where it
 * was. Steps reject with `TemporaryError` if they should be retried, with `ExitError` or any other error if the task
 * has ended, and with the signal's reason if it is aborted.
 */
export interface Controller {
  /** The task's container, once `prepare` has created it. */
  readonly containerId?: string | undefined
  /** The manager changed the task (its desired state, its networks). */
  update(task: Task): void
  /** Finds or pulls the image, and creates the container. `changed` is called when `observe` has something new. */
  prepare(signal: AbortSignal, changed?: () => void): Promise<void>
  /**
   * Starts it. Resolves when it runs, is healthy if it has a check, and accepts connections if it has routes. `changed`
   * is called when `observe` has something new before that.
   */
  start(signal: AbortSignal, changed: () => void): Promise<void>
  /** Resolves when the container has exited with code 0. `changed` is called when `observe` has something new. */
  wait(signal: AbortSignal, changed: () => void): Promise<void>
  /** Starts the container again after its end, to be followed by `start`. False if only a new task can go on. */
  restart(signal: AbortSignal): Promise<boolean>
  /** Stops it with the task's signal and grace period, if it runs. */
  shutdown(signal: AbortSignal): Promise<void>
  /** Removes the container and everything created for the task, if there is anything. */
  remove(): Promise<void>
  /** The current state of the container. Empty until it has run. */
  observe(): Promise<Partial<Observed>>
}

/** Creates controllers, and finds remains of tasks. */
export interface Executor {
  controller(task: Task): Controller
  /** Removes containers and files of unknown tasks. */
  removeStrays(isKnown: (taskId: string) => boolean): Promise<void>
}
