/* The failures in the answers of the API. A manager of 0.4.0 sends only their texts. */
import type { RolloutJson, SwarmService, SwarmTask } from '../engine-api/extensions.js'
import type { RevisionJson } from '../stacks/stack-history.js'
import { TaskState, type TaskStateName } from '../task-state.js'
import type { Failure } from './failure.js'
import { decodeFailure, type FailureJson } from './failure-json.js'
import { failureOfRevision, failureOfRollout, failureOfStatus } from './failure-of.js'
import { describeRevisionFailure } from './failure-text.js'
import { ifKnown, parseUpdateMessage } from './stored-failure.js'

const decoded = (json: FailureJson | undefined): { failure?: Failure } => (json ? { failure: decodeFailure(json) } : {})

/** Undefined for a task without an error. */
export function failureOfTaskJson({
  Status: status,
  Skep: skep,
}: Pick<SwarmTask, 'Status' | 'Skep'>): Failure | undefined {
  const { State: state = 'new', Message: message = '', Err: err = '' } = status ?? {}
  return failureOfStatus({ state: TaskState[state as TaskStateName], message, err, ...decoded(skep?.Failure) })
}

/** Why the last update is paused, or was rolled back automatically. */
export function failureOfUpdateJson({
  Spec: spec,
  UpdateStatus: status,
  Skep: skep,
}: SwarmService): Failure | undefined {
  if (skep?.Canary?.State === 'waiting') return undefined
  const rollsBack = spec?.UpdateConfig?.FailureAction === 'rollback'
  return ifKnown(decoded(skep?.UpdateFailure).failure) ?? parseUpdateMessage(status?.Message ?? '', rollsBack)
}

export function failureOfRolloutJson({
  Outcome: outcome,
  Message: message = '',
  Failure: json,
}: RolloutJson): Failure | undefined {
  return failureOfRollout({ outcome, message, ...decoded(json) })
}

type JudgedRevision = Pick<RevisionJson, 'Outcome' | 'Message' | 'Failure'>

export function failureOfRevisionJson({
  Outcome: outcome,
  Message: message,
  Failure: json,
}: JudgedRevision): Failure | undefined {
  return failureOfRevision({ outcome, message, ...decoded(json) })
}

/** The message of a revision with any outcome, for users. */
export function describeRevisionMessage(revision: JudgedRevision): string {
  const failure = failureOfRevisionJson(revision)
  return failure ? describeRevisionFailure(failure) : revision.Message
}
