/** The commit that a followed stack runs now, and the services that differ from it. */
export interface RunningCommit {
  /** Empty if a user has deployed this version without a commit. */
  commit: string
  subject: string
  differences: ServiceDifference[]
}

/** Restarts, autoscaling, sleep and new digests of a followed image make no difference. */
export interface ServiceDifference {
  service: string
  kind: 'changed' | 'removed' | 'added'
  /** For a changed service, in the words of a plan. They have no values. */
  details: string[]
  /** The other commit that has the service like this, if the history has one. */
  commit?: string
}

/** A `RunningCommit` in the API's JSON. */
export interface RunningCommitJson {
  Commit: string
  Subject: string
  Differences: { Service: string; Kind: ServiceDifference['kind']; Details: string[]; Commit?: string }[]
}

export function encodeRunningCommit({ commit, subject, differences }: RunningCommit): RunningCommitJson {
  return {
    Commit: commit,
    Subject: subject,
    Differences: differences.map((one) => ({
      Service: one.service,
      Kind: one.kind,
      Details: one.details,
      ...(one.commit !== undefined && { Commit: one.commit }),
    })),
  }
}
