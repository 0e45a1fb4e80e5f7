import { onAbort } from '#base/abort.js'
import type { ProbeRequest } from '#model/services/traffic-check.js'
import type { TrafficStatus } from '#model/task.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { allowedTimeMs, CheckCommand } from './check-command.js'
import { healthPlan } from './health.js'
import { probePort } from './port-probe.js'
import { findFaultOfHost } from './unstarted-checks.js'

/** A timeout, and the codes of a shell that cannot run or find a program (POSIX, Shell Command Language, 2.8.2). */
const noAnswerCodes = [-1, 126, 127]

/**
 * Runs a traffic check once. `address` is one of the container's own. Undefined if the result says nothing about the
 * container: it was frozen for a snapshot, or the host could not start the command.
 */
export async function probeTraffic(
  context: EngineContext,
  container: Container,
  { probe, timeoutMs }: ProbeRequest,
  address: string,
  signal: AbortSignal,
): Promise<TrafficStatus | undefined> {
  const { freezes, thawed, status, record } = container
  const pid = record.state.process?.pid
  if (thawed) return undefined
  if (status !== 'running' || pid === undefined)
    return { passes: false, reason: `its container is ${status}`, away: 'silent' }
  const result =
    probe.kind === 'command'
      ? await probeByCommand(context, container, probe.test, timeoutMs, signal)
      : await probePort(context.clock, probe, {
          netns: `/proc/${pid}/ns/net`,
          address,
          timeoutMs: allowedTimeMs(context, timeoutMs),
        })
  return result?.passes || container.freezes === freezes ? result : undefined
}

/** The output stays on the node: it may be private, and may differ each time. */
async function probeByCommand(
  context: EngineContext,
  container: Container,
  test: string[],
  timeoutMs: number,
  signal: AbortSignal,
): Promise<TrafficStatus | undefined> {
  const words = healthPlan({ Test: test }, container.record.config.Shell)?.command ?? []
  const command = new CheckCommand(context, container, words)
  using _stop = onAbort(signal, () => command.killIfStarted())
  const result = await command.run(timeoutMs)
  const { exitCode, hasStarted } = result
  if (exitCode === 0) return { passes: true, reason: '' }
  if (findFaultOfHost(context, container, result)) return undefined
  const end = exitCode === -1 ? 'exceeds its timeout' : `exits with code ${exitCode}`
  const reason = `the command ${hasStarted ? end : 'cannot start'}`
  return { passes: false, reason, ...((!hasStarted || noAnswerCodes.includes(exitCode)) && { away: 'silent' }) }
}
