/** Waits for services to become healthy: in skep by the leader's verdict and their tasks, in Docker by their tasks alone. */
import { conflict, kindOf } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import type { RolloutJson, SwarmTask } from '#model/engine-api/extensions.js'
import { isScheduleLabel } from '#model/jobs/job-schedule.js'
import { defaultMonitorMs, trialMsOf } from '#model/services/lasting.js'
import type { Side } from '#model/hosts/migration.js'
import { monitorMsOf } from '../progress/task-states.js'
import { waitUntil } from '../wait-until.js'
import { inTime, type Swarms } from './hosts.js'
import { findImage } from './images.js'
import { findPlaces, isGlobal, isJob, isUp, newestFirst, placesOf, type Place, type Service } from './services.js'
import { healthTimeoutMs, mergeHealthChecks, type HealthTiming } from './time-limits.js'
import { printObstacles, waitWithProgress } from './wait.js'

/** A task without a health check counts as running at once. This is how long Docker watches one in an update. */
export const stableMs = defaultMonitorMs
/** `--timeout` may be short to give up on skep early. Docker is the last resort, and gets this much longer. */
export const lastResortMs = 60_000
const portsTimeoutMs = 10_000

export interface Health {
  /** Since when the tasks are healthy, by the monotonic clock. */
  sinceMs: number
  /** Names the services that still lack healthy tasks after the timeout, but have as many as before the move. */
  trouble?: string
}

/**
 * Waits until the services have their verdicts and all their tasks, and these have lasted. Throws `deadline` if fewer are
 * healthy than at their `places` in the other swarm. Without `givenMs`, the health checks decide how long that may take.
 */
export async function waitUntilHealthy(
  swarms: Swarms,
  side: Side,
  services: readonly Service[],
  places: readonly Place[],
  givenMs: number | undefined,
): Promise<Health> {
  if (services.length === 0) return { sinceMs: 0 }
  const { context } = swarms
  const timeoutMs = healthTimeoutMs([...(await readHealthChecks(swarms, side, services)).values()], givenMs)
  const startMs = context.clock.monotonicMs()
  const upSinceMs = new Map<string | undefined, number>()
  const health: Health = { sinceMs: startMs }
  const shown = new Set<string>()
  let tasks: SwarmTask[] = []
  // The timeout is for tasks to start. Once all have, skep serves, and may watch them for as long as its rule asks.
  const isOnTrial = (): boolean => side === 'skep' && services.every((one) => findShortfall(one, tasks) === undefined)
  const listObstacles = async (): Promise<string[]> => {
    const verdicts = await readVerdicts(swarms, side, services)
    tasks = await swarms[side].tasks.list({ service: services.map(({ ID }) => ID) })
    const nowMs = context.clock.monotonicMs()
    for (const { ID } of tasks.filter(isWorking)) upSinceMs.set(ID, upSinceMs.get(ID) ?? nowMs)
    // A global service would seem complete before its swarm has created the tasks.
    if (nowMs - startMs < stableMs) return ['the services have only just started']
    let isAsBefore = true
    const obstacles = services.flatMap((service) => {
      const own = tasks.filter(({ ServiceID }) => ServiceID === service.ID)
      const before = countHealthyBefore(swarms, side, service, places)
      const wanted = Math.max(before, countWanted(service, own))
      const times = own.filter(isWorking).map(({ ID }) => upSinceMs.get(ID) ?? nowMs)
      const outcome = verdicts.get(service.ID)
      // Docker's swarm has no start order, so a service may fail until another has started, and then recover.
      const stable = times.filter((timeMs) => nowMs - timeMs >= trialMsOf(stableMs, outcome === 'failed'))
      if (before > 0) health.sinceMs = Math.max(health.sinceMs, ...stable)
      isAsBefore &&= stable.length >= before
      if (stable.length < wanted) return describeShortfall(service, stable.length, wanted, own)
      // A job has its verdict at its end, which may be hours away.
      return outcome === 'running' && wanted > 0 && !isJob(service) ? `${service.Spec.Name} has no verdict yet` : []
    })
    if (obstacles.length === 0 || !isAsBefore || isOnTrial() || nowMs - startMs < timeoutMs + stableMs) return obstacles
    health.trouble = obstacles.join('; ')
    return []
  }
  // Tasks that run and are only being watched are not worth a line.
  const onWait = (): void => {
    for (const line of services.flatMap((service) => findShortfall(service, tasks) ?? [])) {
      if (!shown.has(line)) printObstacles(swarms, line)
      shown.add(line)
    }
  }
  const wait = (limitMs: number): Promise<void> => waitUntil(context, limitMs, listObstacles, { onWait })
  await wait(timeoutMs + stableMs + (side === 'docker' ? lastResortMs : 0)).catch((thrown: unknown) => {
    if (kindOf(thrown) !== 'deadline' || !isOnTrial()) throw thrown
    return wait(Math.max(...services.map((service) => trialMsOf(monitorMsOf(service), true))) + stableMs)
  })
  return health
}

/** The outcome of each service's newest change, by its id. Docker gives no verdicts. */
async function readVerdicts(
  { skep }: Swarms,
  side: Side,
  services: readonly Service[],
): Promise<Map<string | undefined, RolloutJson['Outcome'] | undefined>> {
  if (side === 'docker') return new Map()
  const present = await skep.services.list({ filters: { id: services.map(({ ID }) => ID) } })
  return new Map(present.map(({ ID, Skep }) => [ID, Skep?.Rollouts?.at(-1)?.Outcome]))
}

/** By the names of the services that have one. A host that does not answer must not keep the others from serving. */
export async function readHealthChecks(
  { context, hosts }: Swarms,
  side: Side,
  services: readonly Service[],
): Promise<Map<string, HealthTiming>> {
  const checks = new Map<string, HealthTiming>()
  const reads = services.map(async ({ Spec }) => {
    const { Image: name = '', Healthcheck: own } = Spec.TaskTemplate?.ContainerSpec ?? {}
    const images = await Promise.all(
      hosts.map((host) => inTime(context.clock, findImage(host[side], name)).catch(() => undefined)),
    )
    const check = mergeHealthChecks(images.find(Boolean)?.Config?.Healthcheck, own)
    if (check) checks.set(Spec.Name, check)
  })
  await Promise.all(reads)
  return checks
}

/** Waits for services that have moved earlier, if they lack healthy tasks. Throws `conflict` if they go on lacking them. */
export async function checkServing(
  swarms: Swarms,
  side: Side,
  services: readonly Service[],
  givenMs: number | undefined,
): Promise<void> {
  if (services.length === 0) return
  const tasks = await swarms[side].tasks.list({ service: services.map(({ ID }) => ID) })
  if (services.every((service) => findShortfall(service, tasks) === undefined)) return
  const { trouble } = await waitUntilHealthy(swarms, side, services, [], givenMs)
  if (trouble !== undefined) throw conflict(`in ${side === 'docker' ? 'Docker' : 'skep'}, ${trouble}`)
}

/** Says how many healthy tasks the service lacks at the moment, and why. */
export function findShortfall(service: Service, allTasks: readonly SwarmTask[]): string | undefined {
  const tasks = allTasks.filter(({ ServiceID }) => ServiceID === service.ID)
  const [healthy, wanted] = [tasks.filter(isWorking).length, countWanted(service, tasks)]
  return healthy < wanted ? describeShortfall(service, healthy, wanted, tasks) : undefined
}

/** A task of skep is healthy even if another program holds its port of the routing mesh. */
export async function checkPorts(swarms: Swarms, services: readonly Service[]): Promise<void> {
  const ports = services
    .flatMap(({ Spec }) => Spec.EndpointSpec?.Ports ?? [])
    .filter((one) => one.PublishMode !== 'host')
    .map(({ PublishedPort, Protocol = 'tcp' }) => `${PublishedPort}/${Protocol}`)
  if (ports.length === 0) return
  await waitWithProgress(swarms, portsTimeoutMs, async () =>
    (await swarms.skep.system.doctor()).Hosts.flatMap(({ Hostname, Findings }) =>
      Findings.filter(({ Code, Key = '' }) => Code === 'port-taken' && ports.includes(Key)).map(
        ({ Message }) => `${Hostname}: ${Message}`,
      ),
    ),
  )
}

/** The desired state of a job's task is `complete`. */
const isWorking = (task: SwarmTask): boolean =>
  isUp(task) || (task.Status?.State === 'running' && task.DesiredState === 'complete')

/** How many tasks should be running. Those that have done their work need not, and a job needs one until all have. */
function countWanted(service: Service, tasks: readonly SwarmTask[]): number {
  const { Labels: labels = {}, Mode: mode, TaskTemplate: template } = service.Spec
  if (Object.keys(labels).some(isScheduleLabel)) return 0
  const places = findPlaces(service, tasks, (nodeId) => nodeId)
  const complete = places.filter(({ State }) => State === 'complete').length
  if (isJob(service)) return tasks.length > 0 && complete < Math.max(1, places.length) ? 1 : 0
  if (!isGlobal(service)) return (mode?.Replicated?.Replicas ?? 0) - complete
  // Only the tasks tell on which nodes the swarm wants a global service.
  const { Condition: condition = 'any', MaxAttempts: attempts = 0 } = template?.RestartPolicy ?? {}
  const mayGiveUp = condition === 'none' || attempts > 0
  return [...groupBy(newestFirst(tasks), ({ NodeID }) => NodeID).values()].filter(
    ([last]) =>
      ['running', 'ready'].includes(last?.DesiredState ?? '') ||
      (mayGiveUp && ['failed', 'rejected'].includes(last?.Status?.State ?? '')),
  ).length
}

function countHealthyBefore({ hosts }: Swarms, side: Side, service: Service, places: readonly Place[]): number {
  const running = placesOf(places, service).filter(({ State }) => State === 'running')
  if (!isGlobal(service)) return Math.min(running.length, service.Spec.Mode?.Replicated?.Replicas ?? 0)
  const active = hosts.filter((host) => (side === 'skep' ? host.node : host.dockerNode).Spec?.Availability === 'active')
  return running.filter(({ Host }) => active.some(({ id }) => id === Host)).length
}

function describeShortfall(service: Service, healthy: number, wanted: number, tasks: readonly SwarmTask[]): string {
  const sorted = newestFirst(tasks)
  const { Err: error, State: state } = (sorted.find(({ Status }) => Status?.Err) ?? sorted[0])?.Status ?? {}
  const cause = state === undefined ? '' : `: ${error || `the newest is ${state}`}`
  return `${service.Spec.Name} has ${isJob(service) ? 'not completed' : `${healthy} of ${wanted} healthy tasks`}${cause}`
}
