/** The words for the state of a followed stack that the command line, problems and the dashboard share. */
import { listSome } from '#base/list-some.js'
import { shortCommit } from './revision-text.js'
import type { RunningCommitJson } from './running-commit.js'
import type { SourceSummaryJson } from './stack-source.js'

/** `3f2a9c1 (Add the shop)` */
export function describeCommit(commit: string, subject = ''): string {
  return `${shortCommit({ Commit: commit })}${subject && ` (${subject})`}`
}

/** Whether the newest commit has worked, and somebody has changed the services since. */
export function hasDrifted({ State: state, Running: running }: SourceSummaryJson): boolean {
  return state === 'up to date' && running !== undefined && running.Differences.length > 0
}

/** The state for people. `State` itself is only about the newest commit. */
export function describeSourceState(source: SourceSummaryJson): string {
  if (source.BuildingSince !== undefined) return 'building'
  if (source.IsRollingBack) return 'rolling back'
  return hasDrifted(source) ? 'differs from its commit' : source.State
}

export function describeRunning({ Commit: commit, Subject: subject }: RunningCommitJson): string {
  return commit === '' ? 'a deployment without a commit' : describeCommit(commit, subject)
}

/** A sentence for each service that differs from the running commit. */
export function describeDifferences({ Differences: differences }: RunningCommitJson): string[] {
  return differences.map(({ Service: service, Kind: kind, Details: details, Commit: commit }) => {
    if (commit === undefined) return `${service} was ${kind}${details.length > 0 ? ` (${listSome(details)})` : ''}.`
    return `${service} was ${kind} by commit ${describeCommit(commit)}.`
  })
}

/** What to do about a stack that has drifted. */
export function restoreRemedy(stack: string, isHeld: boolean): string {
  return `To restore the commit, run ${forceCommand(stack, isHeld)}.`
}

/** What to do about a commit that has failed or was rolled back. */
export function retryRemedy(stack: string, isHeld: boolean): string {
  return isHeld
    ? `Push a fix and run "skep stack resume ${stack}". To try this commit again, run ${forceCommand(stack, true)}.`
    : `Push a fix, or try it again with ${forceCommand(stack, false)}.`
}

/** How a person takes back what the swarm has left of a failed commit. Empty if nothing is left. */
export function rollbackRemedy(stack: string, source: SourceSummaryJson, failed: string): string {
  const { State: state, Running: running } = source
  // A later commit that changes nothing shares the failure of the one that has changed the services.
  const isLeft = running?.Differences.some(({ Commit: commit }) => (state === 'failed' ? commit : commit === failed))
  return isLeft && !source.IsRollingBack && (state === 'failed' || state === 'rolled back')
    ? `To roll back anyway, run "skep stack rollback ${stack}". That undoes no changes to data, and holds the stack until "skep stack resume ${stack}".`
    : ''
}

function forceCommand(stack: string, isHeld: boolean): string {
  return `${isHeld ? `"skep stack resume ${stack}" and then ` : ''}"skep stack sync --force ${stack}"`
}
