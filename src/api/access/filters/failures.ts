/* Each function makes the texts of an object again, from failures without their private output. */
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import { withoutOutput, type Failure } from '#model/monitoring/failure.js'
import { decodeFailure, type FailureJson } from '#model/monitoring/failure-json.js'
import { failureMessage, revisionMessage, rollbackCompletedMessage } from '#model/monitoring/failure-message.js'
import { deepEqual } from '#model/schema/equality.js'
import type { RevisionJson } from '#model/stacks/stack-history.js'

/** Replaces the text at `key`, unless the failure has nothing private. `filterTexts` removes the failure's own output. */
function withPublicText<T extends object>(
  object: T,
  key: keyof T,
  json: FailureJson | undefined,
  render: (failure: Failure) => string = failureMessage,
): T {
  const whole = json && decodeFailure(json)
  const failure = whole && withoutOutput(whole)
  return failure && !deepEqual(failure, whole) ? { ...object, [key]: render(failure) } : object
}

export function taskWithoutOutput<T extends Pick<SwarmTask, 'Status' | 'Skep'>>(task: T): T {
  return task.Status?.Err ? { ...task, Status: withPublicText(task.Status, 'Err', task.Skep?.Failure) } : task
}

export function revisionWithoutOutput<T extends Pick<RevisionJson, 'Message' | 'Failure'>>(revision: T): T {
  return withPublicText(revision, 'Message', revision.Failure, revisionMessage)
}

export function serviceWithoutOutput(service: SwarmService): SwarmService {
  const { UpdateStatus: status, Skep: extensions } = service
  if (!extensions) return service
  const { UpdateFailure: ofUpdate, Rollouts: rollouts, Decisions: decisions, Schedule: schedule } = extensions
  const render = status?.State === 'rollback_completed' ? rollbackCompletedMessage : failureMessage
  return {
    ...service,
    ...(status && { UpdateStatus: withPublicText(status, 'Message', ofUpdate, render) }),
    Skep: {
      ...extensions,
      ...(rollouts && { Rollouts: rollouts.map((one) => withPublicText(one, 'Message', one.Failure)) }),
      ...(decisions && { Decisions: decisions.map((one) => withPublicText(one, 'Reason', one.Failure)) }),
      ...(schedule && {
        Schedule: { ...schedule, Runs: schedule.Runs.map((one) => withPublicText(one, 'Error', one.Failure)) },
      }),
    },
  }
}
