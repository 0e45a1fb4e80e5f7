import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import type { AnonymousVolume } from '#model/hosts/migration-entry.js'
import { describeFilled, findAnonymous, nameAnonymous } from './anonymous-volumes.js'
import { findRecord, isUp, networkNamesOf, type Container } from './containers/containers.js'
import { planContainers, recordContainers, withContainerVolumes } from './containers/plan.js'
import { isStopped, originalSpec } from './docker-services.js'
import { onEach, type Host, type Swarms } from './hosts.js'
import { findImageFaults, findImages, type ImageCopy } from './images.js'
import type { Entry } from './journal.js'
import { checkObjects } from './objects.js'
import { findObjects, translateSpec, type Objects } from './requests.js'
import { findRestarted, findUnrecorded } from './selection.js'
import {
  checkOnHost,
  checkPlacement,
  checkService,
  findObstacle,
  findUnfinishedUpdate,
  findUnhealthy,
} from './service-checks.js'
import { findPlaces, networkIdsOf, placesOf, unitOf, type Group, type Place, type Service } from './services.js'
import { withoutContainers, type Survey, type Surveys } from './survey.js'
import {
  asHostVolumes,
  checkSources,
  findVolumes,
  isPlain,
  listCopied,
  type HostVolume,
  type Remarks,
} from './volumes.js'
import { hasPlugin } from './workload-checks.js'

/** How a group moves to skep. */
export interface Plan extends Group, Remarks {
  entry: Entry
  /** As their owners have written them for Docker, and as skep gets them. */
  services: Service[]
  translated: Service[]
  /** Docker's containers of the projects, and the plain ones. */
  containers: Container[]
  /** The places on which skep can start the tasks. It chooses nodes for the others. */
  firstPlaces: Place[]
  /** False if an interrupted command has stopped the services or containers. */
  isServing: boolean
  objects: Objects
  images: ImageCopy[]
  volumes: (HostVolume & { bytes?: number })[]
}

export interface PlanOptions {
  skipsAnonymousVolumes: boolean
}

export function findDockerPlaces({ hosts }: Swarms, service: Service, tasks: readonly SwarmTask[]): Place[] {
  return findPlaces(service, tasks, (nodeId) => hosts.find(({ dockerNode }) => dockerNode.ID === nodeId)?.id)
}

/** Changes nothing. `begun` is the journal's entry if an earlier command was interrupted. */
export async function planMove(
  swarms: Swarms,
  surveys: Surveys,
  group: Group,
  begun: Entry | undefined,
  options: PlanOptions,
): Promise<Plan> {
  const { docker } = surveys
  const hasSwitched = begun?.Phase === 'starting-in-skep'
  const present = docker.services.filter((service) => group.names.includes(unitOf(service)))
  const services = present.map((service) => ({ ...service, Spec: originalSpec(service.Spec) }))
  const places = present.flatMap((service) =>
    begun && (hasSwitched || isStopped(service))
      ? placesOf(begun.Places, service)
      : findDockerPlaces(swarms, service, docker.tasks),
  )
  const remarks: Remarks = { faults: [], notes: [] }
  const stopped = present.filter(isStopped).map(({ Spec }) => Spec.Name)
  const serving = hasSwitched ? [] : services.filter(({ Spec }) => !stopped.includes(Spec.Name))
  const anonymous = [
    ...(options.skipsAnonymousVolumes ? [] : resumeAnonymous(begun, stopped)),
    ...(await planAnonymous(swarms, docker, serving, places, options, remarks)),
  ]
  const containers = docker.standalone.filter(({ unit }) => group.names.includes(unit))
  const ofServices = [...findVolumes(swarms.hosts, docker, services, places), ...asHostVolumes(swarms.hosts, anonymous)]
  const volumes = withContainerVolumes(ofServices, containers, docker)
  const names = services.map(({ Spec }) => Spec.Name)
  const fresh = {
    Names: group.names,
    Services: names,
    Places: places,
    ...(containers.length > 0 && { Containers: recordContainers(containers, begun) }),
    ...(swarms.isLocal && { IsLocal: true }),
    Volumes: listCopied(volumes),
    Anonymous: anonymous,
    Sites: begun?.Sites ?? [],
  }
  const plan: Plan = {
    ...group,
    entry: hasSwitched
      ? begun
      : { ...fresh, Phase: begun?.Phase ?? 'in-docker', TakenAtMs: {}, Digests: {}, Removed: [] },
    services,
    translated: services.map((one) => ({ ...one, Spec: translateSpec(one, docker.networks) })),
    containers,
    firstPlaces: [],
    isServing:
      !present.some(isStopped) && !containers.some((one) => begun && findRecord(begun, one)?.IsRunning && !isUp(one)),
    objects: findObjects(docker, services, group.names, containers.flatMap(networkNamesOf)),
    images: await findImages(swarms, services, places, docker.containers),
    volumes,
    ...remarks,
  }
  await onEach(swarms.hosts, async (host) => {
    const info = await host.skep.system.info()
    for (const service of plan.translated)
      for (const place of placesOf(places, service).filter(({ Host }) => Host === host.id))
        if (place.State === 'complete' || checkOnHost(service, host, info, plan)) plan.firstPlaces.push(place)
    if (hasSwitched) return
    checkNetworkDrivers(host, info, plan)
    await checkVolumes(host, info, surveys, plan, begun)
    await planContainers(swarms, host, info, docker, plan, begun)
  })
  if (hasSwitched) plan.faults.push(...findRestarted(present, containers, begun))
  else {
    for (const service of services) checkService(service, placesOf(places, service), docker.tasks, plan)
    if (!begun && plan.isServing)
      plan.faults.push(...services.flatMap((service) => findUnhealthy(service, docker.tasks)))
    if (!begun)
      plan.faults.push(...findUnrecorded(present), ...present.flatMap((one) => findUnfinishedUpdate(one, docker.tasks)))
    for (const service of plan.translated) checkPlacement(service, placesOf(places, service), swarms.hosts, plan)
    plan.faults.push(...(await findImageFaults(plan.images)))
    await checkWithManagers(swarms, surveys, plan)
  }
  return { ...plan, faults: [...new Set(plan.faults)].sort(), notes: [...new Set(plan.notes)].sort() }
}

/** The anonymous volumes of the services that an interrupted command has stopped. After a return, Docker has their copies. */
function resumeAnonymous(begun: Entry | undefined, stopped: readonly string[]): AnonymousVolume[] {
  return (begun?.Anonymous ?? [])
    .filter(({ Service }) => stopped.includes(Service))
    .map((one) => (one.Side === 'docker' ? one : { ...one, Side: 'docker', From: one.Name }))
}

async function planAnonymous(
  { hosts }: Swarms,
  docker: Survey,
  services: readonly Service[],
  places: readonly Place[],
  { skipsAnonymousVolumes: skips }: PlanOptions,
  { faults, notes }: Remarks,
): Promise<AnonymousVolume[]> {
  const moving: AnonymousVolume[] = []
  for (const service of services) {
    const found = findAnonymous('docker', docker, service, places)
    const unfit = hosts.find((host) => found.some(({ Host }) => Host === host.id) && findObstacle(service, host))
    const obstacle = unfit && `in skep, ${unfit.name} ${findObstacle(service, unfit)}`
    if (skips) notes.push(...(await describeFilled(hosts, found)))
    else if (obstacle === undefined) moving.push(...nameAnonymous(service, found, places, places))
    else
      for (const text of await describeFilled(hosts, found))
        faults.push(`${text}, because ${obstacle}. Change that, or use --skip-anonymous-volumes if the files may go`)
  }
  return moving
}

async function checkWithManagers(swarms: Swarms, { skep }: Surveys, plan: Plan): Promise<void> {
  for (const { Spec } of skep.services.filter(
    (one) => plan.names.includes(unitOf(one)) || plan.entry.Services.includes(one.Spec.Name),
  ))
    plan.faults.push(`skep has a service ${Spec.Name} already: remove it with "skep service rm"`)
  const specs = plan.translated.map(({ Spec }) => Spec)
  await checkObjects(swarms, plan.objects, specs, skep, plan)
}

function checkNetworkDrivers(host: Host, info: SystemInfo, { services, objects, entry, faults }: Plan): void {
  const here = services.filter((service) => placesOf(entry.Places, service).some(({ Host }) => Host === host.id))
  for (const { Id: id = '', Name: name, Driver: driver = '' } of objects.networks)
    if (here.flatMap(networkIdsOf).includes(id) && !hasPlugin(info.Plugins?.Network, driver))
      faults.push(`${host.name}: skep lacks the driver ${driver} of ${name}: install it with "skep plugin install"`)
}

async function checkVolumes(
  host: Host,
  info: SystemInfo,
  { docker, skep }: Surveys,
  plan: Plan,
  begun?: Entry,
): Promise<void> {
  const { faults, notes } = plan
  const measured = await checkSources(host, 'docker', withoutContainers(docker, plan.containers), plan.entry, plan)
  const isRemapped = ({ SecurityOptions }: SystemInfo): boolean => /userns|rootless/.test(SecurityOptions?.join() ?? '')
  for (const one of plan.volumes.filter((volume) => volume.host === host)) {
    const { name, volume } = one
    const taken = skep.volumes.get(host.id)?.find(({ Name }) => Name === name)
    one.bytes = measured.find(({ Name }) => Name === name)?.Bytes ?? 0
    if (!one.isCurrent) {
      notes.push(`the volume ${name} on ${host.name} stays in Docker: its task uses the one on another host`)
      continue
    }
    if (!hasPlugin(info.Plugins?.Volume, volume.Driver ?? ''))
      faults.push(
        `${host.name}: skep lacks the driver ${volume.Driver} of ${name}: install it with "skep plugin install"`,
      )
    if (isRemapped(info) !== isRemapped(host.dockerInfo))
      faults.push(
        `${host.name}: only one engine remaps users, so files would change owners: give both the same userns-remap`,
      )
    const isSameShare =
      taken && !isPlain(taken) && !isPlain(volume) && taken.Options?.['device'] === volume.Options?.['device']
    if (taken && !isSameShare && !begun?.Volumes[host.id]?.includes(name))
      faults.push(
        `${host.name}: skep has a volume ${name} already. If Docker's has the current data, run "skep ${plan.entry.IsLocal ? '' : `--node ${host.name} `}volume rm ${name}"`,
      )
  }
}
