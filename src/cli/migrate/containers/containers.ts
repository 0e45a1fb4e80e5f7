/** Reads the containers that are no tasks: those of Compose projects, and plain ones. Both engines describe them alike. */
import { kindOf } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import type { ContainerInspectResponse, ContainerSummary } from '#model/engine-api/container.js'
import { isRunning, nameOfContainer } from '#model/hosts/docker-contents.js'
import { holderLabel, serviceNameLabel, type Side } from '#model/hosts/migration.js'
import type { Entry, MovedContainer } from '#model/hosts/migration-entry.js'
import { ownNameOf, projectOfContainer, unitOfContainer } from '#model/hosts/moved-containers.js'
import { stackLabel } from '#model/stacks/stack.js'
import { labelOf } from '../../compose/names.js'
import { parseDependencies } from '../../compose/observed.js'
import { onEach, type Host, type Swarms } from '../hosts.js'

const inspectionsAtOnce = 4

export interface Container {
  host: Host
  id: string
  /** As its owner has given it, also after the move has renamed it. */
  name: string
  /** The name that selects it for a move: its project's name, or its own. */
  unit: string
  details: ContainerInspectResponse
}

export const isUp = ({ details }: Container): boolean => details.State?.Running === true
export const labelsOf = ({ details }: Container): Record<string, string> => details.Config?.Labels ?? {}
export const isOneOff = (one: Container): boolean => labelsOf(one)[labelOf.oneOff] === 'True'
export const isInProject = (one: Container): boolean => projectOfContainer(labelsOf(one)) !== undefined
export const isRenamed = ({ name, details }: Container): boolean => details.Name !== `/${name}`

export function networkNamesOf({ details }: Container): string[] {
  const names = Object.keys(details.NetworkSettings?.Networks ?? {})
  return names.filter((name) => !['bridge', 'host', 'none'].includes(name))
}

export function volumeNamesOf({ details }: Container): string[] {
  return (details.Mounts ?? []).flatMap(({ Type, Name }) => (Type === 'volume' && Name ? Name : []))
}

/** Without `units`, all of them. What `compose run` has left behind belongs to no project. */
export async function listContainers(host: Host, side: Side, units?: readonly string[]): Promise<Container[]> {
  const { containers } = host[side]
  const slots = new Semaphore(inspectionsAtOnce)
  const { signal } = new AbortController()
  const inspect = async (summary: ContainerSummary): Promise<Container[]> => {
    const { Id: id = '', Labels: labels } = summary
    const name = ownNameOf(nameOfContainer(summary))
    const unit = unitOfContainer(name, labels)
    if (units?.includes(unit) === false) return []
    try {
      return [{ host, id, name, unit, details: await slots.run(() => containers.inspect(id), signal) }]
    } catch (thrown) {
      if (kindOf(thrown) !== 'notFound') throw thrown
      return []
    }
  }
  const found = await Promise.all((await containers.list({ all: true })).filter(canMove).map(inspect))
  return found.flat().sort((a, b) => a.name.localeCompare(b.name))
}

function canMove(summary: ContainerSummary): boolean {
  const { Labels: labels = {}, State: state } = summary
  if (serviceNameLabel in labels || holderLabel in labels || state === 'dead' || state === 'removing') return false
  return labels[labelOf.oneOff] !== 'True' || isRunning(summary)
}

/** Works on each host that has containers of the migration, with those that one engine has of its projects there. */
export async function onEachHost<T>(
  { hosts }: Swarms,
  side: Side,
  { Names, Containers = [] }: Entry,
  work: (containers: Container[], host: Host) => Promise<T>,
): Promise<T[]> {
  const lost = Containers.find(({ Host: id }) => !hosts.some((host) => host.id === id))
  if (lost) throw new Error(`the node ${lost.Host} has the container ${lost.Name}, and is unreachable. Bring it back`)
  return onEach(
    hosts.filter(({ id }) => Containers.some(({ Host }) => Host === id)),
    async (host) => work(await listContainers(host, side, Names), host),
  )
}

/** The containers that one engine has of a migration's projects. */
export async function listOwnContainers(swarms: Swarms, side: Side, entry: Entry): Promise<Container[]> {
  return (await onEachHost(swarms, side, entry, (containers) => Promise.resolve(containers))).flat()
}

/** The stacks that have taken the place of a host's projects in skep. Their tasks may be on any node, or on none. */
export async function listSuccessors({ skep }: Swarms, { IsLocal, Names }: Entry): Promise<string[]> {
  if (!IsLocal || !(await skep.system.info()).Swarm?.ControlAvailable) return []
  const stacks = (await skep.services.list()).map(({ Spec }) => Spec?.Labels?.[stackLabel])
  return Names.filter((name) => stacks.includes(name))
}

/** By the name, so that it also finds the record of a container in skep, and of one that Docker has created again. */
export function findRecord({ Containers = [] }: Entry, { host, name }: Container): MovedContainer | undefined {
  return Containers.find(({ Host, Name }) => Host === host.id && Name === name)
}

/** Names the containers that have to run again on a host, and that Docker has lost. */
export function findLost(
  { id }: Host,
  { Containers = [], Networks = [] }: Entry,
  inDocker: readonly Container[],
): string[] {
  const networks = Networks.flatMap(({ Host, Network }) => (Host === id ? (Network.Name ?? []) : []))
  const first =
    networks.length === 0 ? '' : `. If that refuses a network, run "docker network rm ${networks.join(' ')}" first`
  return Containers.filter(
    ({ Host, Name, IsRunning }) => Host === id && IsRunning && !inDocker.some(({ name }) => name === Name),
  ).map(
    ({ Name }) =>
      `Docker no longer has the container ${Name}: create it there without starting it, as "docker compose create" does${first}`,
  )
}

/** The container that a setting names, by its name or its id. */
export function findReferred(all: readonly Container[], { host }: Container, ref: string): Container | undefined {
  const here = all.filter((one) => one.host === host)
  return here.find(({ name }) => name === ownNameOf(ref)) ?? here.find(({ id }) => id.startsWith(ref))
}

/** The names or ids of the containers whose namespaces this one joins. */
export function listJoined({ details: { HostConfig: config = {} } }: Container): string[] {
  return [config.NetworkMode, config.PidMode, config.IpcMode].flatMap(
    (mode = '') => /^container:(.+)$/.exec(mode)?.[1] ?? [],
  )
}

/** The containers without which this one cannot start: those whose namespaces it joins, and those that it links to. */
export function listNeeded(all: readonly Container[], one: Container): Container[] {
  const links = (one.details.HostConfig?.Links ?? []).map((link) => link.split(':')[0] ?? '')
  return [...listJoined(one), ...links].flatMap((ref) => findReferred(all, one, ref) ?? [])
}

/** The containers that start before this one. Compose has written `depends_on` into a label since version 2. */
export function listEarlier(all: readonly Container[], one: Container): { other: Container; mustBeHealthy: boolean }[] {
  const dependencies = new Map(Object.entries(parseDependencies(labelsOf(one))))
  const named = all.flatMap((other) => {
    const dependency = other.unit === one.unit && dependencies.get(labelsOf(other)[labelOf.service] ?? '')
    return dependency ? { other, mustBeHealthy: dependency.condition === 'service_healthy' } : []
  })
  return [...named, ...listNeeded(all, one).map((other) => ({ other, mustBeHealthy: false }))]
}
