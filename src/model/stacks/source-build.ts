/** The builds of a followed stack. The store lists them, and the manager that ran one keeps its log. */

/** One attempt to build a commit and to apply it. The verdict on its tasks belongs to its revision. */
export interface SourceBuild {
  id: string
  /** The manager that has the log. */
  nodeId: string
  commit: string
  subject: string
  startedAtMs: number
  /** Set once its processes are gone and its log is complete. */
  endedAtMs?: number
  result: 'running' | 'succeeded' | 'failed' | 'cancelled'
  /** Why it was cancelled. It continues the words "cancelled, because". */
  reason: string
}

/** A `SourceBuild` in the API's JSON. */
export interface BuildJson {
  ID: string
  NodeID: string
  Commit: string
  Subject: string
  StartedAt: string
  EndedAt?: string
  Result: SourceBuild['result']
  Reason: string
}

/** The whole lines that a log has after an offset. */
export interface BuildLogPart {
  output: string
  /** Where the next part begins. */
  offset: number
  /** The error, the plan that waits, or the warnings. Empty while the build runs. */
  message: string
}

/** The answer of `GET /skep/v1/stacks/{name}/source/log`. The log is complete if the build has `EndedAt`. */
export interface BuildLogJson {
  Build: BuildJson
  Output: string
  Offset: number
  Message: string
}

export function runningBuildOf({ builds }: { builds?: readonly SourceBuild[] }): SourceBuild | undefined {
  return builds?.find(({ result }) => result === 'running')
}

export function encodeBuild(build: SourceBuild): BuildJson {
  return {
    ID: build.id,
    NodeID: build.nodeId,
    Commit: build.commit,
    Subject: build.subject,
    StartedAt: new Date(build.startedAtMs).toISOString(),
    ...(build.endedAtMs !== undefined && { EndedAt: new Date(build.endedAtMs).toISOString() }),
    Result: build.result,
    Reason: build.reason,
  }
}

export function describeBuildResult({ Commit, Result, Reason }: BuildJson): string {
  const results = {
    running: 'is running',
    succeeded: 'succeeded',
    failed: 'failed',
    cancelled: `was cancelled, because ${Reason}`,
  }
  return `The build of commit ${Commit.slice(0, 7)} ${results[Result]}.`
}
