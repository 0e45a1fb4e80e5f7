import { kindOf } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import type { Network } from '#model/engine-api/network.js'
import { isRunning } from '#model/hosts/docker-contents.js'
import { serviceNameLabel } from '#model/hosts/migration.js'
import { isWebPort } from '#model/http/own-proxy.js'
import { containersOf, type ProjectContainer } from '../../compose/observed.js'
import type { StackFile } from '../load.js'
import { nodeNetworks, ofStack } from '../names.js'
import { networksOf } from '../networks-and-data.js'

/** A project on the daemon's host, whose place a new stack of the same name takes. */
export interface ReplacedProject {
  name: string
  nodeId: string
  /** Whether the swarm has other nodes. */
  hasOtherNodes: boolean
  /** The containers of the file's services. */
  containers: ProjectContainer[]
  /** The containers of `compose run`, and of services that the stack does not have. */
  leftOver: ProjectContainer[]
  /** The host's bridges with names that the stack uses. Tasks can join only networks of the swarm. */
  bridges: Network[]
  /** The running containers that stay, and share a network with the project. */
  neighbours: ContainerSummary[]
}

/** Undefined if there is no such project, if the stack exists already, or if the daemon or the user cannot replace one. */
export async function findProject(api: EngineApi, name: string, file: StackFile): Promise<ReplacedProject | undefined> {
  const all = (await containersOf(api, name, { oneOff: true }).catch(unlessRefused)) ?? []
  const containers = all.filter(({ oneOff, service }) => !oneOff && Object.hasOwn(file.services, service))
  if (containers.length === 0 || (await api.services.list({ filters: ofStack(name) })).length > 0) return undefined
  // This route has the same role as those of a takeover, and changes nothing.
  if (!(await api.system.readDocker().catch(unlessRefused))) return undefined
  const [{ Swarm: swarm }, networks, running] = await Promise.all([
    api.system.info(),
    api.networks.list(),
    api.containers.list(),
  ])
  const used = [...networksOf(file, name).nameOf.values()].filter((one) => !nodeNetworks.includes(one))
  const isNeighbour = (one: ContainerSummary): boolean =>
    isRunning(one) &&
    one.Labels?.[serviceNameLabel] === undefined &&
    !containers.some(({ id }) => id === one.Id) &&
    used.some((network) => isOn(one, network))
  return {
    name,
    nodeId: swarm?.NodeID ?? '',
    hasOtherNodes: (swarm?.Nodes ?? 1) > 1,
    containers,
    leftOver: all.filter((one) => !containers.includes(one)),
    bridges: networks.filter(
      ({ Name = '', Driver, Scope }) => used.includes(Name) && Driver === 'bridge' && Scope !== 'swarm',
    ),
    neighbours: running.filter(isNeighbour),
  }
}

export function isOn({ NetworkSettings: settings }: ContainerSummary, network = ''): boolean {
  return Object.hasOwn(settings?.Networks ?? {}, network)
}

/**
 * The neighbours that serve HTTP without the engine's socket to tell them of new addresses. Such a proxy may have resolved
 * its backends only once, as nginx does.
 */
export function proxiesOf({ neighbours }: ReplacedProject): ContainerSummary[] {
  return neighbours.filter(
    ({ Ports = [], Mounts = [] }) =>
      Ports.some(({ PrivatePort, PublicPort }) => PublicPort && [PrivatePort, PublicPort].some(isWebPort)) &&
      !Mounts.some(({ Source = '' }) => Source.endsWith('.sock')),
  )
}

function unlessRefused(thrown: unknown): undefined {
  if (kindOf(thrown) === 'forbidden' || kindOf(thrown) === 'unsupported') return undefined
  throw thrown
}
