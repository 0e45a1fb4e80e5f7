/*
 * Under Compose, all containers of a project are on one host, and some rely on that. Their services form a group, whose
 * tasks are placed and moved as one. Shared data ties the tasks of any service. The other ties need the defaults of
 * `skep deploy`, because a file for Swarm does not expect one host.
 */
import { getOrCreate } from '#base/get-or-create.js'
import { looksLikeEngineSocket } from '../hosts/engine-socket.js'
import { sharedNamespacesOf } from '../containers/shared-namespaces.js'
import { boundPathsOf } from '../data/bound-paths.js'
import { listDefaultCopyMounts, listFailoverMounts } from '../data/failover.js'
import { localVolumesOf, slotCountOf, volumeUserOf } from '../data/local-volumes.js'
import { isSystemPath } from '../data/task-data.js'
import { volumePolicyOf } from '../data/volume-policy.js'
import { PublishMode, type Service, type ServiceSpec } from '../service.js'
import { clusterOf } from '../services/service-cluster.js'

type Member = Pick<Service, 'id' | 'spec'>

/** One reason why two services, or the replicas of one, have to be on the same node. */
export interface Tie<S extends Member = Service> {
  kind: 'namespace' | 'socket' | 'directory' | 'volume'
  /** The name of the volume or the path of the directory. Empty for the other kinds. */
  source: string
  /** The service that has the namespace, mounts the socket, or writes to the directory. */
  owner: S
  user: S
}

export interface TaskGroup<S extends Member = Service> {
  /** The owners of namespaces, sockets and directories come first, in that order. The others follow them. */
  services: S[]
  ties: Tie<S>[]
}

/** A local volume by its name, or a written directory by its path in the container. */
export type Storage = { volume: string } | { target: string }

/** Whether a service's storage is known not to be on a node's own disk. Its spec does not show that. */
type ShareTest<S> = (service: S, storage: Storage) => boolean

/** False for global services, clusters, and replicas that ask for a node each. */
export function mayJoinGroup(spec: ServiceSpec): boolean {
  const slots = slotCountOf(spec)
  if (slots === undefined || clusterOf(spec)) return false
  const hasHostPort = spec.endpoint?.ports.some((port) => port.publishMode === PublishMode.host && port.publishedPort)
  return slots <= 1 || !(spec.task.placement?.maxReplicas || hasHostPort)
}

/** Whether all replicas open one local volume of each name, and one directory at each path. */
export function replicasShareData(spec: ServiceSpec): boolean {
  return mayJoinGroup(spec) && volumePolicyOf(spec) !== 'fresh'
}

/** Whether the service has at most one task, which belongs on the node of its stack. */
export function isSingleOfProject(spec: ServiceSpec): boolean {
  return spec.defaults !== undefined && isSingle(spec)
}

/** Whether the service has at most one task, and nothing keeps that apart from other tasks. */
export const isSingle = (spec: ServiceSpec): boolean => mayJoinGroup(spec) && (slotCountOf(spec) ?? 0) <= 1

/**
 * The services of a stack whose volumes belong into one standby copy. A file for Swarm may write out the replicas of a cluster as
 * `etcd1`, `etcd2` and `etcd3`, and rely on their being spread. So only `x-failover` joins services that look like that.
 */
export function listCopiedServices<S extends Member>(stack: readonly S[]): S[] {
  const volumesByRole = new Map<string, Set<string>>()
  const rolesOf = ({ spec }: S): { role: string; source: string }[] =>
    listDefaultCopyMounts(spec).map(({ source, target }) => ({ role: `${programOf(spec)} ${target}`, source }))
  for (const { role, source } of stack.flatMap(rolesOf)) getOrCreate(volumesByRole, role, () => new Set()).add(source)
  return stack.filter((one) => {
    const roles = rolesOf(one)
    const isTwin = roles.some(({ role }) => (volumesByRole.get(role)?.size ?? 0) > 1)
    return listFailoverMounts(one.spec).length > 0 || (roles.length > 0 && !isTwin)
  })
}

/** The image without its digest, which depends on the client that has deployed the service. */
const programOf = ({ task }: ServiceSpec): string => task.container?.image.split('@')[0] ?? ''

/**
 * The groups among the services of one stack, by the id of each member. A service that is tied to nothing has none.
 */
export function findGroups<S extends Member>(stack: readonly S[], isShare: ShareTest<S>): Map<string, TaskGroup<S>> {
  const services = stack.filter(({ spec }) => mayJoinGroup(spec)).sort((a, b) => (a.spec.name < b.spec.name ? -1 : 1))
  const sharing = services.filter(({ spec }) => spec.task.container?.mounts.length && replicasShareData(spec))
  const ofProject = services.filter(({ spec }) => spec.defaults)
  const ties = [
    ...tieByNamespaces(ofProject),
    ...tieBySockets(ofProject),
    ...tieByDirectories(sharing, isShare),
    ...tieByVolumes(sharing, isShare),
  ]
  const sets = new Map<S, Set<S>>()
  for (const { owner, user } of ties) {
    const [ours, theirs] = [sets.get(owner) ?? new Set([owner]), sets.get(user) ?? new Set([user])]
    const [larger, smaller] = ours.size >= theirs.size ? [ours, theirs] : [theirs, ours]
    if (larger !== smaller) for (const one of smaller) sets.set(one, larger.add(one))
    for (const one of [owner, user]) sets.set(one, larger)
  }
  const groups = new Map<string, TaskGroup<S>>()
  for (const set of new Set(sets.values())) {
    const own = ties.filter(({ owner }) => set.has(owner))
    const group = { services: [...new Set([...own.map(({ owner }) => owner), ...set])], ties: own }
    for (const { id } of set) groups.set(id, group)
  }
  return groups
}

/** Such as `the volume uploads`, as the object of "share". */
export function describeTie({ kind, source }: Pick<Tie, 'kind' | 'source'>): string {
  if (kind === 'namespace') return 'a namespace'
  return kind === 'socket' ? "the engine's socket" : `the ${kind} ${source}`
}

/** Whether the service watches the containers of its own node. A proxy that is set up for Swarm sees all nodes. */
export function watchesContainers({ task: { container } }: ServiceSpec): boolean {
  if (
    !container?.mounts.some(
      ({ type, source, target }) => type === 'bind' && [source, target].some(looksLikeEngineSocket),
    )
  )
    return false
  const settings = [...container.command, ...container.args, ...container.env]
  return !settings.some((setting) => /providers[._](docker[._])?swarm(?!\w*=false)/i.test(setting))
}

/** Whether the service's containers have a message for such a watcher: a label, or the variable of nginx-proxy. */
export function addressesWatcher({ task: { container } }: ServiceSpec): boolean {
  return (
    Object.keys(container?.labels ?? {}).some((label) => !/^(com\.docker|skep)\./.test(label)) ||
    container?.env.some((variable) => variable.startsWith('VIRTUAL_HOST=')) === true
  )
}

function tieByNamespaces<S extends Member>(services: readonly S[]): Tie<S>[] {
  return services.flatMap((user) =>
    sharedNamespacesOf(user.spec).flatMap((name): Tie<S>[] => {
      const owner = services.find(({ spec }) => spec.name === name)
      return owner ? [{ kind: 'namespace', source: '', owner, user }] : []
    }),
  )
}

/** Labels do not say which watcher they are meant for, so all watchers are tied. */
function tieBySockets<S extends Member>(services: readonly S[]): Tie<S>[] {
  const [owner, ...watchers] = services.filter(({ spec }) => watchesContainers(spec))
  const watched = owner ? services.filter((one) => one !== owner && addressesWatcher(one.spec)) : []
  if (!owner || (watched.length === 0 && !addressesWatcher(owner.spec))) return []
  return [...new Set([...watchers, ...watched])].map((user) => ({ kind: 'socket', source: '', owner, user }))
}

function tieByDirectories<S extends Member>(services: readonly S[], isShare: ShareTest<S>): Tie<S>[] {
  const binds = services.flatMap((service) =>
    boundPathsOf(volumeUserOf(service, 1))
      .filter(({ path, isPerSlot }) => path !== '/' && !isPerSlot && !isSystemPath(path))
      .map((bind) => ({ ...bind, service })),
  )
  const isInside = (path: string, directory: string): boolean => `${path}/`.startsWith(`${directory}/`)
  const tiedPaths = new Set<string>()
  return binds
    .filter(({ service, target, readOnly }) => !readOnly && !isShare(service, { target }))
    .flatMap(({ service: owner, path }) => {
      // The first writer of a path has tied all the others.
      const others = tiedPaths.has(path) ? [] : binds
      tiedPaths.add(path)
      const overlapping = others.filter((other) => isInside(other.path, path) || isInside(path, other.path))
      const users = new Set([owner, ...overlapping.map(({ service }) => service)])
      if (!hasReplicas(owner)) users.delete(owner)
      return [...users].map((user): Tie<S> => ({ kind: 'directory', source: path, owner, user }))
    })
}

function tieByVolumes<S extends Member>(services: readonly S[], isShare: ShareTest<S>): Tie<S>[] {
  const firstUsers = new Map<string, S>()
  return services.flatMap((user) =>
    localVolumesOf(volumeUserOf(user, 1)).flatMap(({ name, isPerSlot }): Tie<S>[] => {
      if (isPerSlot && hasReplicas(user)) return []
      const owner = firstUsers.get(name) ?? user
      firstUsers.set(name, owner)
      const isTie = (owner !== user || hasReplicas(user)) && !isShare(user, { volume: name })
      return isTie ? [{ kind: 'volume', source: name, owner, user }] : []
    }),
  )
}

const hasReplicas = ({ spec }: Member): boolean => (slotCountOf(spec) ?? 0) > 1
