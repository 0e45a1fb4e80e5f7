import { conflict, messageOf } from '#base/errors.js'
import { sentAuth } from '#client/service-images.js'
import type { Changes } from '#client/plans.js'
import { withoutOldHash } from '#model/hosts/moved-containers.js'
import { deepEqual } from '#model/schema/equality.js'
import { defined } from '../compose/defined.js'
import { holdAnonymous, nameInDocker, removeHolders, warnOfUnused } from './anonymous-handover.js'
import { listCarriedMounts } from './carried-mounts.js'
import { checkContainersUnchanged, createContainersInSkep, removeNetworksFromDocker } from './containers/handover.js'
import { startContainers } from './containers/health.js'
import { copyContainerImages } from './containers/images.js'
import { createPlaceholders } from './containers/networks.js'
import { isStopped, originalSpec, stopInDocker } from './docker-services.js'
import { checkPorts, waitUntilHealthy } from './health.js'
import type { Swarms } from './hosts.js'
import { copyImages } from './images.js'
import type { Journal } from './journal.js'
import { copyObjects } from './objects.js'
import { findDockerPlaces, type Plan } from './plan.js'
import { digestOf, serviceRequests } from './requests.js'
import { planReturn } from './return-plan.js'
import {
  hasEnded,
  isGlobal,
  mayRun,
  needsItsHosts,
  placesOf,
  unitOf,
  withChosenPorts,
  type Service,
} from './services.js'
import { findSites, waitForSites } from './sites.js'
import { listOwn, listServices, type Survey } from './survey.js'
import { describePause, ensureStoppedInDocker, moveToDocker } from './to-docker.js'
import { copyVolumes, isPlain } from './volumes.js'
import { waitForBoth } from './wait.js'

export interface MoveOptions {
  /** If undefined, the timeout is derived from the health checks. */
  timeoutMs: number | undefined
  skipsAnonymousVolumes: boolean
  withRegistryAuth: boolean
}

/** Takes a group from its present phase to `in-skep`. Returns false if that has failed, and it is back in Docker. */
export async function moveToSkep(
  swarms: Swarms,
  journal: Journal,
  plan: Plan,
  skep: Survey,
  options: MoveOptions,
): Promise<boolean> {
  const { stdout, stderr, clock, signal } = swarms.context
  const { entry } = plan
  const title = plan.names.join(', ')
  let pausedAtMs: number | undefined
  let healthyAtMs: number
  try {
    const requests = await buildRequests(swarms, plan, skep, options)
    if (entry.Phase !== 'starting-in-skep') {
      await copyAhead(swarms, plan, skep)
      // Sites that an interrupted command has taken down are in the entry.
      if (plan.isServing) entry.Sites = await findSites(swarms, 'docker', [], entry.Names)
      await checkUnchanged(swarms, plan)
      await holdAnonymous(swarms, entry, 'docker')
      await journal.write(entry, 'leaving-docker')
      if (plan.isServing) pausedAtMs = clock.monotonicMs()
      stdout.write(`Stopping ${title} in Docker\n`)
      await ensureStoppedInDocker(swarms, entry, plan.services)
      // With these mounts, Docker's services can start on their own data whatever becomes of skep.
      const named = entry.Anonymous?.length ? await nameInDocker(swarms, entry) : []
      await stopInDocker(
        swarms,
        named.filter(({ Spec }) => listCarriedMounts(Spec).length > 0),
      )
      stdout.write('Copying the last changes\n')
      const lastPass = copyVolumes(swarms, entry, 'skep', true)
      entry.TakenAtMs = (await waitForBoth(lastPass, removeNetworksFromDocker(swarms, entry)))[0]
      await checkUnchanged(swarms, plan, { mustBeStopped: true })
      await journal.write(entry, 'starting-in-skep')
    } else await ensureStoppedInDocker(swarms, entry, await listOwn(swarms, 'docker', entry))
    stdout.write(`Starting ${title} in skep\n`)
    for (const request of requests) await swarms.skep.plans.apply(request)
    await createContainersInSkep(swarms, entry)
    const started = await listServices(swarms, 'skep', entry.Services)
    entry.Digests = Object.fromEntries(started.map((service) => [service.Spec.Name, digestOf(service)]))
    stdout.write('Waiting until the services are healthy\n')
    const [{ sinceMs, trouble }, containersSinceMs] = await waitForBoth(
      waitUntilHealthy(swarms, 'skep', started, entry.Places, options.timeoutMs),
      startContainers(swarms, 'skep', entry, options.timeoutMs),
    )
    if (trouble !== undefined) throw conflict(trouble)
    healthyAtMs = Math.max(sinceMs, containersSinceMs)
    await checkPorts(swarms, started)
    const down = await waitForSites(swarms, entry.Sites, options.timeoutMs)
    if (down !== undefined) throw conflict(down)
  } catch (thrown) {
    if (signal.aborted || entry.Phase === 'in-docker') throw thrown
    stderr.write(`${messageOf(thrown)}\nThe move has failed, so ${title} returns to Docker\n`)
    const way = await planReturn(swarms, entry, { ...options, discardsChanges: true })
    if (way.faults.length > 0) throw conflict(way.faults.join('\n'))
    await moveToDocker(swarms, journal, way, options.timeoutMs)
    return false
  }
  // None of these is a reason to take a healthy stack back.
  for (const step of [warnOfUnused, removeHolders, createPlaceholders])
    await step(swarms, entry).catch((thrown: unknown) => stderr.write(`Warning: ${messageOf(thrown)}\n`))
  entry.Sites = []
  await journal.write(entry, 'in-skep')
  stdout.write(`Moved ${title} to skep${describePause(pausedAtMs, healthyAtMs)}\n`)
  return true
}

async function copyAhead(swarms: Swarms, plan: Plan, skep: Survey): Promise<void> {
  const { stdout } = swarms.context
  // An interrupted command has done this part before it stopped anything.
  if (plan.isServing) {
    if (!swarms.isLocal) {
      stdout.write('Copying networks, configs, secrets and node labels\n')
      await copyObjects(swarms, plan.objects, skep)
    }
    stdout.write('Copying images\n')
    await copyImages(swarms, plan.images)
  }
  await copyContainerImages(swarms, plan.entry)
  stdout.write('Copying volumes\n')
  for (const { host, volume } of plan.volumes.filter((one) => !isPlain(one.volume))) {
    const { Name, Driver, Options: DriverOpts, Labels } = volume
    await host.skep.volumes.create(defined({ Name, Driver, DriverOpts, Labels: withoutOldHash(Labels) }))
  }
  await copyVolumes(swarms, plan.entry, 'skep', false)
}

/** Leaves out the services that an interrupted command has created. */
async function buildRequests(swarms: Swarms, plan: Plan, skep: Survey, options: MoveOptions): Promise<Changes[]> {
  const missing = plan.translated.filter(({ Spec }) => !skep.services.some((one) => one.Spec.Name === Spec.Name))
  const logins: Record<string, string> = {}
  for (const { Spec } of missing) {
    const { auth } = await sentAuth(swarms.context, Spec, options.withRegistryAuth)
    if (auth !== undefined) logins[Spec.Name] = auth
  }
  return serviceRequests(missing, plan.firstPlaces).map((request) => ({ ...request, RegistryAuth: logins }))
}

/** Copying may take hours, in which somebody can deploy to Docker, or a task can go on with the volume of another host. */
async function checkUnchanged(swarms: Swarms, plan: Plan, { mustBeStopped = false } = {}): Promise<void> {
  await checkContainersUnchanged(swarms, plan.entry, mustBeStopped)
  if (swarms.isLocal) return
  const [services, tasks] = await Promise.all([listServices(swarms, 'docker'), swarms.docker.tasks.list()])
  const present = services.filter((service) => plan.names.includes(unitOf(service)))
  const essenceOf = (spec: Service['Spec']): unknown[] => [
    spec.TaskTemplate?.ContainerSpec,
    spec.Mode,
    spec.EndpointSpec,
    spec.Labels,
  ]
  const isSame = (service: Service): boolean => {
    const planned = plan.services.find(({ ID }) => ID === service.ID)
    const places = placesOf(plan.entry.Places, service)
    if (!planned || !deepEqual(essenceOf(withChosenPorts(planned)), essenceOf(originalSpec(withChosenPorts(service)))))
      return false
    if (hasEnded(service, places)) return !tasks.some((task) => task.ServiceID === service.ID && mayRun(task))
    if (mustBeStopped && !isStopped(service)) return false
    // A task that has done its work during the copy must not run again.
    if (!isStopped(service) && hasEnded(service, findDockerPlaces(swarms, service, tasks))) return false
    if (isGlobal(service) || !needsItsHosts(service)) return true
    return findDockerPlaces(swarms, service, tasks).every(({ Slot, Host }) =>
      places.every((place) => place.Slot !== Slot || place.Host === Host),
    )
  }
  const changed =
    present.find((service) => !isSame(service)) ?? plan.services.find(({ ID }) => !present.some((one) => one.ID === ID))
  if (changed) throw conflict(`${changed.Spec.Name} has changed in Docker during the copy: repeat the command`)
}
