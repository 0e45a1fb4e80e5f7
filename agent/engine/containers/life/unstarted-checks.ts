import { readLoad } from '../../runtime/cgroup/load.js'
import type { HealthRecord, HostFault } from '../container-record.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import type { CommandResult } from './check-command.js'
import { cgroupPath } from './set-up.js'

/* A health check that the host cannot start, for want of resources or of a runtime, says nothing about the container, so it is no failure. */

/** Marks such a check in the container's health log, at the start of its output. */
export const unstartedPrefix = 'The host could not start the check, so it does not count: '

/**
 * The errors of a start that mean a shortage of resources, as Node.js and strerror(3) word them. Other errors, such as a
 * missing program or user, are the container's own fault.
 */
const shortage =
  /\b(EAGAIN|ENOMEM|EMFILE|ENFILE|ENOSPC)\b|resource temporarily unavailable|cannot allocate memory|too many open files|no space left/i
/**
 * The errors of a runtime that does not work: those of ld.so(8), and the words of crun and runc for a state
 * that they cannot read.
 */
const runtimeFailure =
  /error while loading shared libraries|symbol lookup error|version `\S+' not found|error opening file \S+\/status|container (\S+ )?does not exist/
/** Matches the output of a health check that could not create a process or thread. */
const forkFailure = /fork|thread|resource temporarily unavailable/i
/**
 * A container this close to its own process limit counts as having reached it, because the check's processes have ended
 * by the time of the count.
 */
const ownPidsSlack = 4
/** After so many checks in a row that could not start, the host reports a problem. */
const unstartedInARow = 3

/** Undefined unless a check has failed because of the host. The container's own process limit does not count. */
export function findFaultOfHost(
  context: EngineContext,
  container: Container,
  result: CommandResult,
): HostFault | undefined {
  const { hasStarted, output, startFailure } = result
  const lacking = findShortage(context, result)
  if (lacking === undefined)
    return !hasStarted && (startFailure === 'runtime' || runtimeFailure.test(output)) ? { kind: 'runtime' } : undefined
  const own = readLoad(context.cgroups, cgroupPath(context, container))
  return !own || own.pids + ownPidsSlack < own.pidsMax ? { kind: 'shortage', detail: lacking } : undefined
}

/** The result goes into alerts, so it leaves out the rest of the output, which may have secrets. */
function findShortage(
  { pressure }: EngineContext,
  { hasStarted, output, startFailure }: CommandResult,
): string | undefined {
  const named = shortage.exec(output)?.[0]
  if (!hasStarted) return startFailure === 'timeout' ? 'timeout' : named
  return forkFailure.test(output) && pressure.isOutOfPids() ? (named ?? 'no free process id') : undefined
}

/** The fault that has kept the latest checks from starting. Undefined if one of them has started. */
export function whyChecksDoNotStart(health: HealthRecord | undefined): HostFault | undefined {
  return health?.unstarted && health.unstarted.count >= unstartedInARow ? health.unstarted.fault : undefined
}
