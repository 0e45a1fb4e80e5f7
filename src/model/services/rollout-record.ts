import { boundText } from '#base/bounded-text.js'
import type { RolloutJson } from '../engine-api/extensions.js'
import type { RevisionOutcome } from '../stacks/stack-history.js'
import { taskIdOf, type Failure } from '../monitoring/failure.js'
import { failureField } from '../monitoring/failure-json.js'
import { failureOfRollout } from '../monitoring/failure-of.js'

/** A change of a service, with the leader's verdict on it. Its outcome changes once, from `running`. */
export interface RolloutRecord {
  /** Higher than that of any earlier change of the service. */
  id: number
  outcome: RevisionOutcome
  /** Why it has failed or was rolled back. For a completed one, what it has left out, if anything. */
  message: string
  /** The task that shows the failure, which may belong to a dependency or a `pre_start`. */
  taskId?: string
  /** Read it with `failureOfRollout`. */
  failure?: Failure
}

export interface Rollouts {
  /** Oldest first, and at least one. Only the last one can be `running`. An automatic rollback has a record of its own. */
  recent: RolloutRecord[]
}

export const verdictLengthMax = 500

/** The newest change, if it has no verdict yet. */
export function openRolloutOf({ rollouts }: { rollouts?: Rollouts }): RolloutRecord | undefined {
  const last = rollouts?.recent.at(-1)
  return last?.outcome === 'running' ? last : undefined
}

/** The records with a verdict on the newest one, unless that has one already. */
export function withRolloutVerdict(rollouts: Rollouts, verdict: Omit<RolloutRecord, 'id' | 'taskId'>): Rollouts {
  const open = openRolloutOf({ rollouts })
  if (!open) return rollouts
  const { outcome, message, failure } = verdict
  const taskId = taskIdOf(failure)
  const ended = {
    id: open.id,
    outcome,
    message: boundText(message, verdictLengthMax),
    ...(taskId && { taskId }),
    ...(failure && { failure }),
  }
  return { recent: rollouts.recent.with(-1, ended) }
}

export function encodeRollout(record: RolloutRecord): RolloutJson {
  const { id, outcome, message, taskId } = record
  return {
    ID: id,
    Outcome: outcome,
    ...(message !== '' && { Message: message }),
    ...(taskId && { TaskID: taskId }),
    ...failureField(failureOfRollout(record)),
  }
}
