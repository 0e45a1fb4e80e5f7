import type { RolloutJson } from '../engine-api/extensions.js'
import type { RevisionOutcome } from '../stacks/stack-history.js'

/** A change of a service, with the leader's verdict on it. Its outcome changes once, from `running`. */
export interface RolloutRecord {
  /** Higher than that of any earlier change of the service. */
  id: number
  outcome: RevisionOutcome
  /** Why it has failed or was rolled back. For a completed one, what it has left out, if anything. */
  message: string
  /** The task that shows the failure, which may belong to a dependency or a `pre_start`. */
  taskId?: string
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
export function withRolloutVerdict(rollouts: Rollouts, verdict: Omit<RolloutRecord, 'id'>): Rollouts {
  const open = openRolloutOf({ rollouts })
  if (!open) return rollouts
  const { outcome, message, taskId } = verdict
  const ended = { id: open.id, outcome, message: message.slice(0, verdictLengthMax), ...(taskId && { taskId }) }
  return { recent: rollouts.recent.with(-1, ended) }
}

export function encodeRollout({ id, outcome, message, taskId }: RolloutRecord): RolloutJson {
  return { ID: id, Outcome: outcome, ...(message !== '' && { Message: message }), ...(taskId && { TaskID: taskId }) }
}

/** The task that the message of an update names. */
export function taskIdIn(message: string): string | undefined {
  return /\btask ([a-z0-9]{25})\b/.exec(message)?.[1]
}
