import type { Container } from '#engine/containers/container.js'
import { isInCrashLoop } from '#engine/containers/life/crash-loop.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import { problem, withCode } from './finding.js'
import { startFailuresMax, startFindings, type StartFailure } from './host-findings.js'

type Examined = Pick<Container, 'name' | 'status' | 'isUp' | 'startRefusal' | 'record' | 'crashes' | 'upSinceMs'>

/** The containers that their restart policy wants to run, and that cannot start or keep crashing. Tasks have no policy. */
export function containerFindings(containers: readonly Examined[], monotonicMs: number): Finding[] {
  const wanted = containers.filter(
    ({ record: { hostConfig, state, retired } }) =>
      (hostConfig.RestartPolicy?.Name || 'no') !== 'no' && !state.stoppedByHand && retired === undefined,
  )
  const unstarted = wanted.filter(
    ({ status, record }) => ['created', 'exited', 'restarting'].includes(status) && record.state.error !== '',
  )
  const crashing = wanted.filter((one) => !unstarted.includes(one) && isInCrashLoop(one, monotonicMs))
  return [...startFindings('container', unstarted.map(failureOf)), ...crashFindings(crashing)]
}

function failureOf({ name, status, startRefusal, record }: Examined): StartFailure {
  const reason = startRefusal ?? record.state.error
  // As in Docker, a start that a user has asked for is tried only once.
  if (status === 'restarting') return { name, reason }
  return { name, reason, remedy: `Fix the cause, and run "skep start ${name}" on that host, or remove the container.` }
}

/** The output stays out of the message, because alerts carry that to third parties. */
function crashFindings(crashing: readonly Examined[]): Finding[] {
  const { check, remedy } = problemCodes['container-restarting']
  const findings = crashing.slice(0, startFailuresMax).map(({ name, crashes }) => {
    const last = crashes.at(-1)
    const cause = last?.isOutOfMemory ? 'It ran out of memory.' : `It exited with code ${last?.exitCode}.`
    const finding = problem(check, `${name} keeps restarting. ${cause}`, `See "skep logs ${name}" on that host.`)
    return withCode('container-restarting', finding, name)
  })
  const rest = crashing.length - findings.length
  if (rest === 0) return findings
  return [
    ...findings,
    withCode('container-restarting', problem(check, `${rest} more containers keep restarting.`, remedy)),
  ]
}
