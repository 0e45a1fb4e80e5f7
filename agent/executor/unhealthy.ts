import { keepsFailing } from '#engine/containers/life/health.js'
import type { ContainerInspectResponse, Health } from '#model/engine-api/container.js'
import type { Failure } from '#model/monitoring/failure.js'

/** Managers store the error with the task, and a slot keeps several tasks. */
const outputLengthMax = 500

/**
 * The failure of a task whose health check fails, with what the check printed last, on one line. Of a long
 * output the end is kept, where programs say why they give up.
 */
export function unhealthyFailure(health: Health): Failure {
  const last = health.Log?.at(-1)
  if (!last) return { kind: 'unhealthy' }
  const output = (last.Output ?? '').replaceAll(/[\s\p{Cc}]+/gu, ' ').trim()
  if (output === '')
    return { kind: 'unhealthy', output: `the health check ended with ${last.ExitCode ?? 0} and printed nothing` }
  const characters = [...output]
  const shown = characters.length > outputLengthMax ? `…${characters.slice(1 - outputLengthMax).join('')}` : output
  return { kind: 'unhealthy', output: shown }
}

export function failsHealthCheck({ State: state }: ContainerInspectResponse): boolean {
  return keepsFailing(state?.Health?.Status, state?.Health?.FailingStreak)
}
