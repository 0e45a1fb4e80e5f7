import type { Failure } from '../monitoring/failure.js'

/** A step that the leader took for a service by itself, or left out. */
export interface Decision {
  timeMs: number
  /** A word or two for filters: `run`, `run-skipped`. */
  kind: string
  /** A sentence for users, which says what was done and why. */
  reason: string
  /** Why a wake has failed. Read it with `failureOfDecision`. */
  failure?: Failure
}

/** The latest decisions about a service. They are outside its spec, so neither an update nor a rollback changes them. */
export interface Decisions {
  /** The number of all decisions so far, including the forgotten ones. */
  count: number
  /** Oldest first, at most `decisionsMax`. */
  recent: Decision[]
}

export const decisionsMax = 10

/** The decisions that were added between two versions of a service, oldest first. */
export function decisionsSince(old: Decisions | undefined, next: Decisions | undefined): Decision[] {
  const added = (next?.count ?? 0) - (old?.count ?? 0)
  return next && added > 0 ? next.recent.slice(-added) : []
}
