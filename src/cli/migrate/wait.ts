import { delay } from '#base/clock.js'
import { messageOf, StatusError } from '#base/errors.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import { serviceNameLabel, type Side } from '#model/migration.js'
import { inTime, onEach, type Swarms } from './hosts.js'
import { isGlobal, isUp, mayRun, placesOf, type Place, type Service } from './services.js'

const pollMs = 150
/** A task without a health check counts as running at once. This is how long Docker watches one in an update. */
const stableMs = 5_000
const stopMarginMs = 60_000

/** Polls until `findObstacles` has none, and throws the last ones after the time. An error counts as one. */
export async function waitUntil(
  { context: { clock, signal } }: Pick<Swarms, 'context'>,
  timeoutMs: number,
  findObstacles: () => Promise<string[]>,
): Promise<void> {
  const startMs = clock.monotonicMs()
  for (;;) {
    const obstacles = await inTime(clock, findObstacles()).catch((thrown: unknown) => [messageOf(thrown)])
    if (obstacles.length === 0) return
    const waitedMs = clock.monotonicMs() - startMs
    if (waitedMs >= timeoutMs) throw new StatusError('deadline', obstacles.join('\n'))
    await delay(clock, Math.max(pollMs, waitedMs / 50), signal)
  }
}

/** Asks the managers for tasks that may yet start, and then each host, which knows best what it runs. */
export async function findRunning(swarms: Swarms, side: Side, ids: string[], names: string[]): Promise<string[]> {
  const tasks = (await swarms[side].tasks.list()).filter((task) => ids.includes(task.ServiceID ?? '') && mayRun(task))
  if (tasks.length > 0) return tasks.map(({ ID }) => `the task ${ID} has not stopped: see "${side} inspect ${ID}"`)
  const found = await onEach(side === 'docker' ? swarms.hosts : swarms.members, async (host) => {
    // skep gives a volume free when it removes the container.
    const containers = await host[side].containers.list({ all: side === 'skep' })
    const services = containers.map(({ Labels }) => Labels?.[serviceNameLabel])
    return names.filter((name) => services.includes(name)).map((name) => `${name} has not stopped on ${host.name}`)
  })
  return found.flat()
}

export function stopTimeoutMs(services: readonly Service[]): number {
  const periods = services.map(({ Spec }) => (Spec.TaskTemplate?.ContainerSpec?.StopGracePeriod ?? 0) / 1e6)
  return stopMarginMs + Math.max(0, ...periods)
}

/**
 * Waits until as many tasks are healthy as were in the other swarm, and stay so. Returns since when they are, by the
 * monotonic clock. Throws `deadline` with what is wrong.
 */
export async function waitUntilHealthy(
  swarms: Swarms,
  side: Side,
  services: readonly Service[],
  places: readonly Place[],
  timeoutMs: number,
): Promise<number> {
  const { clock } = swarms.context
  const upSinceMs = new Map<string | undefined, number>()
  let healthyAtMs = clock.monotonicMs()
  await waitUntil(swarms, timeoutMs + stableMs, async () => {
    const tasks = await swarms[side].tasks.list({ service: services.map(({ ID }) => ID) })
    const nowMs = clock.monotonicMs()
    for (const { ID } of tasks.filter(isUp)) upSinceMs.set(ID, upSinceMs.get(ID) ?? nowMs)
    return services.flatMap((service) => {
      const own = tasks.filter(({ ServiceID }) => ServiceID === service.ID)
      const wanted = countWanted(swarms, side, service, places)
      const times = own.filter(isUp).map(({ ID }) => upSinceMs.get(ID) ?? nowMs)
      const stable = times.filter((sinceMs) => nowMs - sinceMs >= stableMs)
      if (wanted > 0) healthyAtMs = Math.max(healthyAtMs, ...stable)
      if (stable.length >= wanted) return []
      return `${service.Spec.Name} has ${stable.length} of ${wanted} healthy tasks${describeTrouble(own)}`
    })
  })
  return healthyAtMs
}

function countWanted({ hosts }: Swarms, side: Side, service: Service, places: readonly Place[]): number {
  const running = placesOf(places, service).filter(({ State }) => State === 'running')
  if (!isGlobal(service)) return Math.min(running.length, service.Spec.Mode?.Replicated?.Replicas ?? 0)
  const active = hosts.filter((host) => (side === 'skep' ? host.node : host.dockerNode).Spec?.Availability === 'active')
  return running.filter(({ Host }) => active.some(({ id }) => id === Host)).length
}

function describeTrouble(tasks: readonly SwarmTask[]): string {
  const newestFirst = tasks.toSorted((a, b) => Date.parse(b.CreatedAt ?? '') - Date.parse(a.CreatedAt ?? ''))
  const { Err: error, State: state } = (newestFirst.find(({ Status }) => Status?.Err) ?? newestFirst[0])?.Status ?? {}
  return state === undefined ? '' : `: ${error || `the newest is ${state}`}`
}
