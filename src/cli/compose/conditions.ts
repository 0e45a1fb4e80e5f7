import { anySignal } from '#base/abort.js'
import { StatusError } from '#base/errors.js'
import type { Context } from '../context.js'
import { isDryRun } from './root-flags.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'

/** The state of a container that others wait for, or `--wait`. */
export type Condition = 'service_started' | 'service_healthy' | 'service_completed_successfully' | 'running_or_healthy'

/** A service that others wait for has ended with an error. `outcome` begins with its name. */
export class FailedJobError extends StatusError {
  constructor(readonly outcome: string) {
    super('unavailable', `service ${outcome}`)
  }
}

/** Resolves when a container fulfils a condition. Throws if it never will. */
export async function waitForCondition(
  context: Context,
  container: { id: string; name: string; service: string },
  condition: Condition,
): Promise<void> {
  if (condition === 'service_started' || isDryRun(context)) return
  const { api, signal } = context
  const ended = new AbortController()
  // Listen first, so that no change between the look and the wait is missed.
  using until = anySignal(signal, ended.signal)
  const events = await api.system.events({ filters: { container: [container.id], type: ['container'] } }, until)
  try {
    if (isFulfilled(await api.containers.inspect(container.id), container, condition)) return
    for await (const _ of events)
      if (isFulfilled(await api.containers.inspect(container.id), container, condition)) return
    throw new StatusError('unavailable', `the daemon went away while ${container.name} was awaited`)
  } finally {
    ended.abort()
  }
}

function isFulfilled(
  { State: state = {} }: ContainerInspectResponse,
  { name, service }: { name: string; service: string },
  condition: Condition,
): boolean {
  const { Status: status, ExitCode: code = 0, Health: health } = state
  const ended = status === 'exited' || status === 'dead'
  const failure = (message: string): Error => new StatusError('unavailable', message)
  if (condition === 'service_completed_successfully') {
    if (ended && code !== 0)
      throw new FailedJobError(`${JSON.stringify(service)} didn't complete successfully: exit ${code}`)
    return ended
  }
  if (ended && !(condition === 'running_or_healthy' && code === 0)) throw failure(`container ${name} exited (${code})`)
  if (health?.Status === 'unhealthy') throw failure(`container ${name} is unhealthy`)
  if (!health || health.Status === 'none') {
    if (condition === 'service_healthy') throw failure(`container ${name} has no healthcheck configured`)
    return status === 'running' || ended
  }
  return health.Status === 'healthy'
}
