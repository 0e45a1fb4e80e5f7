/** Changes of a source's list of builds. Each function returns the new source. */
import { runningBuildOf, type SourceBuild } from '#model/stacks/source-build.js'
import type { StackSource } from '#model/stacks/stack-source.js'

/** How many builds are listed for each stack. An older build is dropped, and its log is deleted. */
const buildsMax = 20

export function addBuild(source: StackSource, build: SourceBuild): StackSource {
  return { ...source, builds: [...(source.builds ?? []), build].slice(-buildsMax) }
}

/**
 * Takes the head away from a commit that is not applied yet, so that it no longer can be. The source loop then stops the
 * build's processes. A commit that has reached the services stays as it is.
 */
export function cancelBuild(source: StackSource, reason: string): StackSource {
  const { head, ...rest } = source
  if (head?.state !== 'deploying') return source
  const running = runningBuildOf(source)
  return running ? replaceBuild(rest, { ...running, result: 'cancelled', reason }) : rest
}

/** Ends the build that has not ended, if there is one. A build that was cancelled stays so. */
export function endBuild(source: StackSource, end: Pick<SourceBuild, 'result' | 'reason'>, nowMs: number): StackSource {
  const open = openBuildOf(source)
  return open ? replaceBuild(source, { ...open, ...(open.result === 'running' && end), endedAtMs: nowMs }) : source
}

/** Ends a build whose job is gone without a result. */
export function endAbandonedBuild(source: StackSource, nowMs: number): StackSource {
  const { head } = source
  if (head?.state === 'applied') return endBuild(source, { result: 'succeeded', reason: '' }, nowMs)
  const reason = head ? 'the leader changed or restarted' : "the stack's settings or variables changed"
  return endBuild(source, { result: 'cancelled', reason }, nowMs)
}

export function openBuildOf({ builds }: StackSource): SourceBuild | undefined {
  return builds?.find(({ endedAtMs }) => endedAtMs === undefined)
}

function replaceBuild(source: StackSource, build: SourceBuild): StackSource {
  return { ...source, builds: (source.builds ?? []).map((one) => (one.id === build.id ? build : one)) }
}
