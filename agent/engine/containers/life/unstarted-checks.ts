import type { HealthcheckResult } from '#model/engine-api/container.js'
import { readLoad } from '../../runtime/cgroup/load.js'
import { brokenRuntimePrefix } from '../../runtime/runtime-error.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { cgroupPath } from './set-up.js'

/* A health check that the host cannot start, for want of resources or of a runtime, says nothing about the container, so it is no failure. */

/** Marks such a check in the container's health log, at the start of its output. */
export const unstartedPrefix = 'The host could not start the check, so it does not count: '
export const startTimeoutText = 'timed out starting health check'

/**
 * The errors of a start that mean a shortage of resources, as Node.js and strerror(3) word them. Other errors, such as a
 * missing program or user, are the container's own fault.
 */
const shortage =
  /\b(EAGAIN|ENOMEM|EMFILE|ENFILE|ENOSPC)\b|resource temporarily unavailable|cannot allocate memory|too many open files|no space left/i
/**
 * The errors of a runtime that does not work: those of ld.so(8), its silence, and the words of crun and runc for a state
 * that they cannot read.
 */
const runtimeFailure =
  /error while loading shared libraries|symbol lookup error|version `\S+' not found|the runtime does not say why|error opening file \S+\/status|container (\S+ )?does not exist/
const isRuntimeBroken = (output: string): boolean =>
  output.startsWith(brokenRuntimePrefix) || runtimeFailure.test(output)
/** The result of `whyChecksDoNotStart` if the cause is no shortage. */
export const brokenRuntimeReason = 'their OCI runtime does not work'
/** Matches the output of a health check that could not create a process or thread. */
const forkFailure = /fork|thread|resource temporarily unavailable/i
/**
 * A container this close to its own process limit counts as having reached it, because the check's processes have ended
 * by the time of the count.
 */
const ownPidsSlack = 4
/** After so many checks in a row that could not start, the host reports a problem. */
const unstartedInARow = 3

/** Whether a check has failed because of the host. The container's own process limit does not count. */
export function isFaultOfHost(
  context: EngineContext,
  container: Container,
  { hasStarted, output }: { hasStarted: boolean; output: string },
): boolean {
  const isShort = hasStarted
    ? forkFailure.test(output) && context.pressure.isOutOfPids()
    : shortage.test(output) || output.startsWith(startTimeoutText)
  if (!isShort) return !hasStarted && isRuntimeBroken(output)
  const own = readLoad(context.cgroups, cgroupPath(context, container))
  return !own || own.pids + ownPidsSlack < own.pidsMax
}

/** The cause that has kept the latest checks in a health log from starting. Undefined if one of them has started. */
export function whyChecksDoNotStart(log: readonly HealthcheckResult[]): string | undefined {
  const latest = log.slice(-unstartedInARow)
  const isUnstarted = ({ ExitCode, Output = '' }: HealthcheckResult): boolean =>
    ExitCode === -1 && Output.startsWith(unstartedPrefix)
  if (latest.length < unstartedInARow || !latest.every(isUnstarted)) return undefined
  const output = latest.at(-1)?.Output?.slice(unstartedPrefix.length) ?? ''
  // This goes into alerts, so it leaves out the rest of the output, which may have secrets.
  if (output.startsWith(startTimeoutText)) return 'timeout'
  return shortage.exec(output)?.[0] ?? (isRuntimeBroken(output) ? brokenRuntimeReason : 'no free process id')
}
