/* A leader of 0.5.0 asks no site for its verdicts, and only remarks on services that a deployment has not changed. */
import { delay } from '#base/clock.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { Site } from '#model/monitoring/site.js'
import type { StackVerdictJson } from '#model/stacks/proof.js'
import type { Context } from '../../context.js'
import { isJob } from '../../progress/task-states.js'

const startMaxMs = 30_000
const pollMs = 250

/** A daemon of 0.5.0 also lists a spare port as failing. Its service works if it answers elsewhere. */
export function isBroken(site: Site, all: readonly Site[]): boolean {
  if (site.State !== 'fails') return false
  if (site.Kind === 'route' || site.Status !== undefined) return true
  return !all.some(({ Service, State }) => Service === site.Service && ['answers', 'maintenance'].includes(State))
}

/** The least that keeps `skep deploy` truthful. `services` must have been listed with their `ServiceStatus`. */
export async function judgeForOldLeader(
  { api, clock, signal }: Context,
  stack: string,
  services: readonly SwarmService[],
  isPatient: boolean,
): Promise<StackVerdictJson> {
  const down = services.find(isDown)?.Spec?.Name
  const untilMs = clock.monotonicMs() + (isPatient && down === undefined ? startMaxMs : 0)
  for (; ; await delay(clock, pollMs, signal)) {
    // Containers that a project of this name has left are not the stack's.
    const Sites = (await api.system.sites({ stack }, signal)).filter(({ ServiceID }) => ServiceID !== undefined)
    const broken = Sites.find((site) => isBroken(site, Sites))
    if ((broken || Sites.some(({ State }) => State === 'pending')) && clock.monotonicMs() < untilMs) continue
    const Message = down ? `${down} is down.` : broken ? `${broken.Service} does not answer.` : ''
    return { Outcome: Message === '' ? 'completed' : 'failed', Message, Sites }
  }
}

function isDown(service: SwarmService): boolean {
  const { RunningTasks: running = 0, DesiredTasks: desired = 0 } = service.ServiceStatus ?? {}
  const mayEnd = (service.Spec?.TaskTemplate?.RestartPolicy?.Condition ?? 'any') !== 'any'
  return desired > 0 && running === 0 && !mayEnd && !isJob(service) && !service.Skep?.Schedule
}
