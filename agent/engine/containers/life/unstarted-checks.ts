import type { HealthcheckResult } from '#model/engine-api/container.js'
import { readLoad } from '../../runtime/cgroup/load.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { cgroupPath } from './set-up.js'

/** Begins the output of a check that says nothing about its container. */
export const unstartedPrefix = 'The host could not start the check, so it does not count: '
export const startTimeoutText = 'timed out starting health check'

/** A shortage, in the words of Node.js and of strerror(3). A missing program or user is the container's own fault. */
const shortage =
  /\b(EAGAIN|ENOMEM|EMFILE|ENFILE|ENOSPC)\b|resource temporarily unavailable|cannot allocate memory|too many open files|no space left/i
/** What shells and the runtimes of languages print when they get no process or thread. */
const forkFailure = /fork|thread|resource temporarily unavailable/i
/** Some processes of the check have ended by the time that they are counted. */
const ownPidsSlack = 4
const unstartedInARow = 3

/** Whether a failed check has failed for want of the host's resources, and not at the container's own limit. */
export function isFaultOfHost(
  context: EngineContext,
  container: Container,
  { hasStarted, output }: { hasStarted: boolean; output: string },
): boolean {
  const isShort = hasStarted
    ? forkFailure.test(output) && context.pressure.isOutOfPids()
    : shortage.test(output) || output.startsWith(startTimeoutText)
  if (!isShort) return false
  const own = readLoad(context.cgroups, cgroupPath(context, container))
  return !own || own.pids + ownPidsSlack < own.pidsMax
}

/** Why the latest checks in a container's log could not start. Undefined if one of them did. */
export function whyChecksDoNotStart(log: readonly HealthcheckResult[]): string | undefined {
  const latest = log.slice(-unstartedInARow)
  const isUnstarted = ({ ExitCode, Output = '' }: HealthcheckResult): boolean =>
    ExitCode === -1 && Output.startsWith(unstartedPrefix)
  if (latest.length < unstartedInARow || !latest.every(isUnstarted)) return undefined
  const output = latest.at(-1)?.Output?.slice(unstartedPrefix.length) ?? ''
  // The rest of the output may be private.
  return shortage.exec(output)?.[0] ?? (output.startsWith(startTimeoutText) ? 'timeout' : 'no free process id')
}
