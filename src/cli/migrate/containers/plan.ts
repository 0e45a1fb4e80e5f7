/** The containers' part in the plan of a move to skep. */
import { humanSize } from '#base/byte-size.js'
import { kindOf, messageOf } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import type { Network } from '#model/engine-api/network.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import { nameOfContainer } from '#model/hosts/docker-contents.js'
import { serviceNameLabel } from '#model/hosts/migration.js'
import type { Entry, MovedContainer } from '#model/hosts/migration-entry.js'
import { movedSuffix, unitOfContainer } from '#model/hosts/moved-containers.js'
import { labelOf } from '../../compose/names.js'
import type { Host, Swarms } from '../hosts.js'
import { findImage } from '../images.js'
import type { Plan } from '../plan.js'
import { findOverlap } from '../requests.js'
import type { Survey } from '../survey.js'
import type { HostVolume, Remarks } from '../volumes.js'
import { checkWorkload, hasPlugin } from '../workload-checks.js'
import {
  findReferred,
  isOneOff,
  isRenamed,
  isUp,
  listJoined,
  networkNamesOf,
  volumeNamesOf,
  type Container,
} from './containers.js'
import { findOwnFiles } from './files.js'
import { describeTrouble } from './health.js'
import { imageNameOf } from './images.js'
import { definitionOf, isPlaceholder } from './networks.js'
import { containerRequest } from './request.js'

/** No image has this id. */
const noImage = `sha256:${'0'.repeat(64)}`
/** A container that crashes in a loop runs now and then. Docker ends its backoff after this long. */
const recoveredAfterMs = 10_000
/** Beyond these, a container's own files are worth a note, because they lengthen the pause. */
const [quickPathsMax, quickBytesMax] = [20, 50e6]

/** An interrupted command has recorded what it has changed since: the restart policy, and whether the container runs. */
export function recordContainers(containers: readonly Container[], begun: Entry | undefined): MovedContainer[] {
  return containers.map(
    (one) =>
      begun?.Containers?.find(({ Host, Id }) => Host === one.host.id && Id === one.id) ?? {
        Host: one.host.id,
        Id: one.id,
        Name: one.name,
        Unit: one.unit,
        RestartPolicy: one.details.HostConfig?.RestartPolicy ?? {},
        IsRunning: isUp(one),
      },
  )
}

/** Adds the volumes of containers to those of services. */
export function withContainerVolumes(
  ofServices: readonly HostVolume[],
  containers: readonly Container[],
  { volumes }: Survey,
): HostVolume[] {
  const own = [...new Set(containers.map(({ host }) => host))].flatMap((host) => {
    const names = containers.filter((one) => one.host === host).flatMap(volumeNamesOf)
    const used = (volumes.get(host.id) ?? []).filter(({ Name = '' }) => names.includes(Name))
    return used.map((volume) => ({ name: volume.Name ?? '', volume, host, isCurrent: true }))
  })
  return [...ofServices.filter(({ volume }) => !own.some((one) => one.volume === volume)), ...own]
}

/** Checks the plan's containers on one host, and records the networks that skep takes over there. */
export async function planContainers(
  swarms: Swarms,
  host: Host,
  info: SystemInfo,
  docker: Survey,
  plan: Plan,
  begun: Entry | undefined,
): Promise<void> {
  const containers = plan.containers.filter((one) => one.host === host)
  if (containers.length === 0) return
  const inSkep = await host.skep.containers.list({ all: true })
  for (const one of containers) {
    const { Mounts: mounts = [], HostConfig: config } = one.details
    const binds = mounts.flatMap(({ Type, Source = '' }) => (Type === 'bind' ? Source : []))
    checkWorkload(
      { name: one.name, image: imageNameOf(one), binds, logDriver: config?.LogConfig?.Type },
      host,
      info,
      plan,
    )
    checkContainer(containers, one, docker, plan)
    if (!begun) plan.faults.push(...findUnfit(one))
    await checkWithEngines(containers, one, plan)
  }
  for (const summary of inSkep) {
    const name = nameOfContainer(summary)
    if (plan.names.includes(unitOfContainer(name, summary.Labels)) || containers.some((one) => one.name === name))
      plan.faults.push(`${host.name}: skep has a container ${name} already: remove it with "skep rm"`)
  }
  const networks = (await host.docker.networks.list()).filter((one) => !isPlaceholder(one))
  if (swarms.isLocal) plan.faults.push(...findTiesToSwarm(containers, networks, docker.containers.get(host.id) ?? []))
  const own = await planNetworks(host, info, networks, docker, plan)
  const gone = begun?.Networks?.filter(
    ({ Host, Network }) => Host === host.id && !networks.some(({ Name }) => Name === Network.Name),
  )
  plan.entry.Networks = [
    ...(plan.entry.Networks ?? []),
    ...own.map((network) => ({ Host: host.id, Network: definitionOf(network) })),
    ...(gone ?? []),
  ]
}

/** Such a container would fail in skep too, and its project would pause twice for nothing. */
function findUnfit(one: Container): string[] {
  const { name, details, host } = one
  const upMs = Date.parse(host.dockerInfo.SystemTime ?? '') - Date.parse(details.State?.StartedAt ?? '')
  const hasJustRestarted = (details.RestartCount ?? 0) > 0 && upMs < recoveredAfterMs
  const trouble = hasJustRestarted ? 'keeps restarting' : describeTrouble(details.State)
  if (!isUp(one) || trouble === undefined) return []
  return [`in Docker, ${name} ${trouble}. Fix it or stop it. If it is only starting, wait and repeat the command`]
}

function checkContainer(all: readonly Container[], one: Container, docker: Survey, { faults, notes }: Remarks): void {
  const { name, details, host } = one
  if (isOneOff(one)) faults.push(`${name} is a command of "docker compose run": wait for its end, or stop it`)
  else if (details.HostConfig?.AutoRemove)
    faults.push(`${name} was started with --rm, so Docker would delete it when it stops: start it again without that`)
  for (const ref of listJoined(one).filter((other) => !findReferred(all, one, other)))
    faults.push(
      `${name} shares a namespace with ${ref.slice(0, 12)}, which is a task or is gone: create ${name} again, or remove it`,
    )
  if (docker.standalone.some((other) => other !== one && other.host === host && other.name === name))
    faults.push(`Docker has both ${name} and ${name}${movedSuffix}: remove one`)
  const bindings = Object.values(details.HostConfig?.PortBindings ?? {}).flatMap((list) => list ?? [])
  if (details.HostConfig?.PublishAllPorts || bindings.some(({ HostPort }) => !HostPort))
    notes.push(`${name} gets another host port, as with each start: publish a fixed one if clients rely on it`)
}

async function checkWithEngines(all: readonly Container[], one: Container, { faults, notes }: Remarks): Promise<void> {
  const { name, id, details, host } = one
  // With containerd's image store, a build deletes the earlier image of its tag even while containers run it.
  if (!(await findImage(host.docker, details.Image ?? '')))
    faults.push(
      `${name} runs an earlier ${imageNameOf(one)}, which Docker no longer has: create the container again there`,
    )
  // skep checks the settings before it looks for the image, so this creates nothing.
  await host.skep.containers.create({ ...containerRequest(all, one), Image: noImage }).catch((thrown: unknown) => {
    if (kindOf(thrown) !== 'notFound') faults.push(`skep refuses a setting of ${name}: ${messageOf(thrown)}`)
  })
  const { copied, deleted } = await findOwnFiles(host.docker, one)
  if (deleted.length > 0)
    notes.push(`${name} has deleted ${listSome(deleted)} from its image, and has them again in skep`)
  if (copied.length === 0) return
  const { SizeRw: bytes } = await host.docker.containers.inspect(id, { size: true })
  if (copied.length > quickPathsMax || (bytes ?? 0) > quickBytesMax)
    notes.push(
      `${name} has ${humanSize(bytes ?? 0)} outside its volumes, in ${listSome(copied.map(({ path }) => path))}. Copying that lengthens the pause`,
    )
}

/** A local session sees the swarm only by its networks and tasks on this host. */
function findTiesToSwarm(
  containers: readonly Container[],
  networks: readonly Network[],
  running: readonly ContainerSummary[],
): string[] {
  const tasks = running.filter(({ Labels }) => Labels?.[serviceNameLabel])
  const volumes = tasks.flatMap(({ Mounts = [] }) => Mounts.map(({ Name }) => Name))
  return containers.flatMap((one) =>
    [
      ...networkNamesOf(one)
        .filter((name) => networks.some(({ Name, Scope }) => Name === name && Scope === 'swarm'))
        .map((name) => `the network ${name}`),
      ...volumeNamesOf(one)
        .filter((name) => volumes.includes(name))
        .map((name) => `the volume ${name}`),
    ].map(
      (thing) => `${one.name} shares ${thing} with Docker's swarm: run "skep migrate stack ${one.unit}" on a manager`,
    ),
  )
}

/** Returns those of Docker's networks on the host that go to skep. */
async function planNetworks(
  host: Host,
  info: SystemInfo,
  networks: readonly Network[],
  docker: Survey,
  { names, containers, faults, notes }: Plan,
): Promise<Network[]> {
  const inSkep = await host.skep.networks.list()
  const taken: Network[] = []
  for (const network of networks.filter(({ Scope }) => Scope === 'local')) {
    const { Name: name = '', Driver: driver = '', Labels: labels } = network
    const attached = docker.standalone.filter((one) => one.host === host && networkNamesOf(one).includes(name))
    const [own, others] = [
      attached.filter((one) => containers.includes(one)),
      attached.filter((one) => !containers.includes(one)),
    ]
    // Only stopped containers can move without the running ones on their network.
    if ((own.length === 0 && !names.includes(labels?.[labelOf.project] ?? '')) || others.some(isUp)) continue
    const other = inSkep.find(({ Name }) => Name === name) ?? findOverlap(network, inSkep)
    if (other) {
      const cause =
        other.Name === name ? 'skep has a network of that name' : `skep's network ${other.Name} has its addresses`
      const fixed = own.find(({ details }) => details.NetworkSettings?.Networks?.[name]?.IPAMConfig?.IPv4Address)
      if (fixed)
        faults.push(
          `${fixed.name} has a fixed address on the network ${name}, but ${cause}: remove that with "skep network rm"`,
        )
      else notes.push(`the network ${name} gets another subnet, because ${cause}`)
      if (other.Name === name) continue
    }
    if (!hasPlugin(info.Plugins?.Network, driver))
      faults.push(
        `${host.name}: skep lacks the driver ${driver} of the network ${name}: install it with "skep plugin install"`,
      )
    for (const one of others.filter((stopped) => !isRenamed(stopped)))
      notes.push(`${one.name} is stopped, and cannot start in Docker without the network ${name}: move it too`)
    taken.push(network)
  }
  return taken
}
