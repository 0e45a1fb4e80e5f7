/** Reads services and tasks, which both swarms describe alike. */
import { groupBy } from '#base/group.js'
import type { Mount } from '#model/engine-api/container.js'
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { chosenPortsLabel } from '#model/hosts/migration.js'
import type { Place } from '#model/hosts/migration-entry.js'
import { stackLabel } from '#model/stacks/stack.js'
import { fillIn } from '#model/services/task-template-values.js'

export type Service = SwarmService & { ID: string; Spec: ServiceSpec & { Name: string } }

export type { Place }

/** The name by which a service moves: that of its stack, or its own if it was made by hand. */
export const unitOf = ({ Spec }: Service): string => Spec.Labels?.[stackLabel] ?? Spec.Name
export const mountsOf = ({ Spec }: Service): Mount[] => Spec.TaskTemplate?.ContainerSpec?.Mounts ?? []
export const isJob = ({ Spec: { Mode } }: Service): boolean => Boolean(Mode?.ReplicatedJob ?? Mode?.GlobalJob)
export const isGlobal = ({ Spec: { Mode } }: Service): boolean => Boolean(Mode?.Global ?? Mode?.GlobalJob)
export const placesOf = (places: readonly Place[], { Spec }: Service): Place[] =>
  places.filter((place) => place.Service === Spec.Name)

export function networkIdsOf({ Spec }: Service): string[] {
  return [...(Spec.TaskTemplate?.Networks ?? []), ...(Spec.Networks ?? [])].map(({ Target = '' }) => Target)
}

/** The names of its volumes, which may be templates. */
export function volumeSourcesOf(service: Service): string[] {
  return mountsOf(service).flatMap(({ Type, Source }) => (Type === 'volume' && Source ? Source : []))
}

export function volumeNamesAt(service: Service, slot: number, hostname: string): string[] {
  const values = {
    Service: { ID: '', Name: service.Spec.Name, Labels: new Map(Object.entries(service.Spec.Labels ?? {})) },
    Task: { ID: '', Name: '', Slot: String(slot) },
    Node: { ID: '', Hostname: hostname, Platform: { OS: '', Architecture: '' } },
  }
  return volumeSourcesOf(service).map((source) => fillIn(source, values))
}

/** A copy of the spec that also names the ports of the routing mesh which the swarm has chosen. */
export function withChosenPorts(service: Service): Service['Spec'] {
  const spec = structuredClone(service.Spec)
  const ports = spec.EndpointSpec?.Ports ?? []
  for (const port of ports.filter((one) => !one.PublishedPort && one.PublishMode !== 'host')) {
    const chosen = service.Endpoint?.Ports?.find(
      ({ TargetPort, Protocol, PublishedPort }) =>
        TargetPort === port.TargetPort &&
        Protocol === port.Protocol &&
        !ports.some((one) => one.PublishedPort === PublishedPort),
    )
    if (!chosen?.PublishedPort) continue
    port.PublishedPort = chosen.PublishedPort
    const earlier = spec.Labels?.[chosenPortsLabel]?.split(',') ?? []
    spec.Labels = { ...spec.Labels, [chosenPortsLabel]: [...earlier, port.PublishedPort].join() }
  }
  return spec
}

/** Whether each slot has data of its own, and not all on one host. `places` are the service's. */
export function hasSpreadSlots(service: Service, places: readonly Place[]): boolean {
  const hasSlotData = mountsOf(service).some(({ Source }) => Source?.includes('.Task.Slot'))
  return hasSlotData && new Set(places.map(({ Host }) => Host)).size > 1
}

/** Whether its files or its clients are on the hosts of its tasks. */
export function needsItsHosts(service: Service): boolean {
  const hasHostPort = service.Spec.EndpointSpec?.Ports?.some(({ PublishMode }) => PublishMode === 'host') ?? false
  return hasHostPort || mountsOf(service).some(({ Source }) => Source)
}

/** Whether a node has the task, and has not reported its end. */
export function mayRun({ Status }: SwarmTask): boolean {
  return ['assigned', 'accepted', 'preparing', 'ready', 'starting', 'running'].includes(Status?.State ?? '')
}

export const isUp = (task: SwarmTask): boolean => task.Status?.State === 'running' && task.DesiredState === 'running'

export const newestFirst = (tasks: readonly SwarmTask[]): SwarmTask[] =>
  tasks.toSorted((a, b) => Date.parse(b.CreatedAt ?? '') - Date.parse(a.CreatedAt ?? ''))

/** `hostOf` turns the id of a node into that of its host. Tasks on nodes that it does not know are left out. */
export function findPlaces(
  service: Service,
  allTasks: readonly SwarmTask[],
  hostOf: (nodeId: string) => string | undefined,
): Place[] {
  const { Name: name, Mode: mode, TaskTemplate: template } = service.Spec
  const mayEnd = isJob(service) || (template?.RestartPolicy?.Condition ?? 'any') !== 'any'
  const tasks = newestFirst(allTasks)
    .filter((task) => task.ServiceID === service.ID && task.DesiredState !== 'remove')
    .filter((task) => (task.JobIteration?.Index ?? 0) === (service.JobStatus?.JobIteration?.Index ?? 0))
  const slots = groupBy(tasks, (task) => (isGlobal(service) ? task.NodeID : (task.Slot ?? 0)))
  const places = [...slots.values()].flatMap((same): Place[] => {
    const last = same.find(isUp) ?? same.find(hasStarted)
    const host = last && hostOf(last.NodeID ?? '')
    if (!last || host === undefined) return []
    const isComplete = mayEnd && last === same[0] && last.Status?.State === 'complete'
    const state = isComplete ? 'complete' : isUp(last) ? 'running' : 'down'
    return [{ Service: name, Slot: last.Slot ?? 0, Host: host, State: state }]
  })
  return places
    .sort((a, b) => Number(a.State === 'down') - Number(b.State === 'down') || a.Slot - b.Slot)
    .slice(0, Math.max(1, mode?.Replicated?.Replicas ?? Infinity))
    .sort((a, b) => a.Slot - b.Slot || a.Host.localeCompare(b.Host))
}

function hasStarted({ Status }: SwarmTask): boolean {
  const { State: state = '', ContainerStatus: container } = Status ?? {}
  if (state === 'shutdown') return Boolean(container?.ContainerID)
  return ['starting', 'running', 'complete', 'failed'].includes(state)
}

/** Whether the service has done its work. Any update would make Docker run it again. */
export function hasEnded(service: Service, places: readonly Place[]): boolean {
  const own = placesOf(places, service)
  return isJob(service) || (own.length > 0 && own.every(({ State }) => State === 'complete'))
}

/** Stacks, projects, and standalone services and containers that have to move together, with what they share. */
export interface Group {
  names: string[]
  shared: string[]
}

/** `sharedBy` names what a service can share only within one swarm, and `things` does so for a container. */
export function findGroups(
  services: readonly Service[],
  sharedBy: (service: Service) => string[],
  containers: readonly { unit: string; things: string[] }[] = [],
): Group[] {
  const members = [...services.map((service) => ({ unit: unitOf(service), things: sharedBy(service) })), ...containers]
  let groups = [...new Set(members.map(({ unit }) => unit))].map((name): Group => ({ names: [name], shared: [] }))
  const uses = members.flatMap(({ unit, things }) => things.map((thing) => ({ thing, unit })))
  for (const [thing, users] of groupBy(uses, (use) => use.thing)) {
    const joined = groups.filter(({ names }) => users.some(({ unit }) => names.includes(unit)))
    if (joined.length < 2) continue
    const names = joined.flatMap((group) => group.names).sort()
    const shared = [...joined.flatMap((group) => group.shared), thing]
    groups = [...groups.filter((group) => !joined.includes(group)), { names, shared }]
  }
  return groups.sort((a, b) => a.names.join().localeCompare(b.names.join()))
}
