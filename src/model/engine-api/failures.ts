/** The failures in the answers of the API. skepd sends each as a field beside its text, and Docker's engine only the text. */
import { chainOf, failureKinds, type Failure } from '../monitoring/failure.js'
import { decodeFailure, type FailureJson } from '../monitoring/failure-json.js'
import { describeRevisionFailure } from '../monitoring/failure-text.js'
import type { RevisionJson } from '../stacks/stack-history.js'
import { TaskState, type TaskStateName } from '../task-state.js'
import type { RolloutJson, SwarmService, SwarmTask } from './extensions.js'

/** Undefined also for a kind that only the next release knows, so that the caller shows the text. */
function decodeKnown(json: FailureJson | undefined): Failure | undefined {
  const failure = json && decodeFailure(json)
  return chainOf(failure).every(({ kind }) => failureKinds.includes(kind)) ? failure : undefined
}

/** Undefined for a task without an error. */
export function failureOfTaskJson({
  Status: status,
  Skep: skep,
}: Pick<SwarmTask, 'Status' | 'Skep'>): Failure | undefined {
  const { State: state = 'new', Err: error = '' } = status ?? {}
  if (error === '') return undefined
  return decodeKnown(skep?.Failure) ?? parseDockerError(error, TaskState[state as TaskStateName] > TaskState.running)
}

function parseDockerError(error: string, hasEnded: boolean): Failure {
  const [, code, detail] = /^task: non-zero exit \((-?\d+)\)(?:: (.*))?$/s.exec(error) ?? []
  if (code !== undefined) return { kind: 'exited', exitCode: Number(code), ...(detail && { detail }) }
  const [, reasons] = /^no suitable node \((.*)\)$/s.exec(error) ?? []
  if (reasons !== undefined) return { kind: 'unschedulable', detail: reasons }
  return { kind: hasEnded ? 'error' : 'obstacle', detail: error }
}

/** Why the last update is paused, or was rolled back automatically. */
export function failureOfUpdateJson({ UpdateStatus: status, Skep: skep }: SwarmService): Failure | undefined {
  return decodeKnown(skep?.UpdateFailure) ?? parseDockerUpdate(status?.Message ?? '')
}

function parseDockerUpdate(message: string): Failure | undefined {
  const [, what, outcome, taskId] =
    /^(update|rollback) (paused|rolled back) due to failure or early termination of task (\w+)/.exec(message) ?? []
  if (taskId === undefined) return undefined
  const kind = outcome === 'rolled back' ? 'rolled-back' : what === 'update' ? 'update-paused' : 'rollback-paused'
  return { kind, cause: { kind: 'stopped', taskId } }
}

type Judged = Pick<RolloutJson | RevisionJson, 'Outcome' | 'Failure'> & { Message?: string }

/** The failure of a service's change or a stack's revision. Undefined unless it has failed or was rolled back. */
export function failureOfVerdictJson({ Outcome: outcome, Message: detail = '', Failure }: Judged): Failure | undefined {
  if (outcome !== 'failed' && outcome !== 'rolled_back') return undefined
  return decodeKnown(Failure) ?? { kind: 'error', detail }
}

/** The message of a revision with any outcome, for users. */
export function describeRevisionMessage(revision: Judged): string {
  const failure = decodeKnown(revision.Failure)
  return failure ? describeRevisionFailure(failure) : (revision.Message ?? '')
}
