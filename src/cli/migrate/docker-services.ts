/**
 * Stops and starts services in Docker's swarm. A constraint that no node meets stops them in any mode, outlasts reboots
 * and `docker service scale`, and leaves their containers with the logs.
 */
import { movedSuffix } from '#model/hosts/moved-containers.js'
import { deepEqual } from '#model/schema/equality.js'
import { stackLabel } from '#model/stacks/stack.js'
import { defined } from '../compose/defined.js'
import { retryUpdate } from '../retry-update.js'
import { listCarriedMounts, withCarriedMounts } from './carried-mounts.js'
import type { Swarms } from './hosts.js'
import {
  hasEnded,
  hasSpreadSlots,
  isGlobal,
  mayRun,
  needsItsHosts,
  placesOf,
  withChosenPorts,
  type Place,
  type Service,
} from './services.js'
import { findStoppingInDocker, stopTimeoutMs, waitWithProgress } from './wait.js'

type Spec = Service['Spec']

const nowhere = 'node.id==moved-to-skep'
/** On a service in Docker: how to undo what the migration has changed in its spec. */
export const undoLabel = 'skep.migration.undo'
/** A rolling update would wait for its first new task for ever. */
const allAtOnce = { Parallelism: 0, Order: 'stop-first', FailureAction: 'continue' } as const
/** On a node of Docker that is paused for a moment. */
const pausedLabel = 'skep.migration.paused'

interface Undo {
  added: string[]
  replaced: Pick<Spec, 'UpdateConfig' | 'Mode' | 'EndpointSpec'>
}

export const isStopped = ({ Spec }: Service): boolean =>
  Spec.TaskTemplate?.Placement?.Constraints?.includes(nowhere) ?? false

/** The services that a migration has to stop, and that are not stopped. */
export function listStarted(services: readonly Service[], places: readonly Place[]): Service[] {
  return services.filter((service) => !isStopped(service) && !hasEnded(service, places))
}

const isRestricted = ({ Spec }: Service): boolean => Spec.Labels?.[undoLabel] !== undefined

/** The spec with the real name of its stack. */
export function withOwnStack(spec: Spec): Spec {
  const stack = spec.Labels?.[stackLabel]
  if (!stack?.endsWith(movedSuffix) || spec.Labels?.[undoLabel] === undefined) return spec
  return { ...spec, Labels: { ...spec.Labels, [stackLabel]: stack.slice(0, -movedSuffix.length) } }
}

/** The spec as its owner has written it. */
export function originalSpec(given: Spec): Spec {
  const spec = withCarriedMounts(given, [])
  const { [undoLabel]: json, ...labels } = withOwnStack(spec).Labels ?? {}
  if (json === undefined) return spec
  const { added, replaced } = JSON.parse(json) as Undo
  const { UpdateConfig: _, ...rest } = spec
  const constraints = [...(spec.TaskTemplate?.Placement?.Constraints ?? [])]
  for (const one of added) if (constraints.includes(one)) constraints.splice(constraints.lastIndexOf(one), 1)
  return withConstraints({ ...rest, ...replaced, Labels: labels }, constraints)
}

function withConstraints(spec: Spec, constraints: string[]): Spec {
  const { Constraints: _, ...placement } = spec.TaskTemplate?.Placement ?? {}
  const Placement = { ...placement, ...(constraints.length > 0 && { Constraints: constraints }) }
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement } }
}

function restrict(spec: Spec, added: string[], replicas?: number): Spec {
  const { UpdateConfig, Mode, EndpointSpec } = spec
  // The routing mesh must not take a port from skep, also after a reboot.
  const closesPorts = added.includes(nowhere) && EndpointSpec?.Ports !== undefined
  const replaced = defined({
    UpdateConfig,
    Mode: replicas === undefined ? undefined : Mode,
    EndpointSpec: closesPorts ? EndpointSpec : undefined,
  })
  const undo: Undo = { added, replaced }
  // `docker stack deploy` would replace the spec with its constraint. In another stack it does not find the service, and
  // fails to create a second of that name. `docker stack rm` spares it.
  const stack = added.includes(nowhere) ? spec.Labels?.[stackLabel] : undefined
  return {
    ...withConstraints(spec, [...(spec.TaskTemplate?.Placement?.Constraints ?? []), ...added]),
    Labels: {
      ...spec.Labels,
      ...(stack !== undefined && { [stackLabel]: stack + movedSuffix }),
      [undoLabel]: JSON.stringify(undo),
    },
    UpdateConfig: allAtOnce,
    ...(closesPorts && { EndpointSpec: defined({ Mode: EndpointSpec.Mode }) }),
    ...(replicas !== undefined && { Mode: { Replicated: { Replicas: replicas } } }),
  }
}

/** `change` gets the original spec, with the carried volumes that the given service has. */
async function update(
  { docker }: Swarms,
  { ID: id, Spec: given }: Service,
  change: (spec: Spec) => Spec,
): Promise<void> {
  // Docker itself writes the status of an update into the service.
  await retryUpdate(async () => {
    const service = (await docker.services.inspect(id)) as Service
    const { Spec: present, Version: version } = service
    const next = change(withCarriedMounts(originalSpec(withChosenPorts(service)), listCarriedMounts(given)))
    if (!deepEqual(next, present)) await docker.services.update(id, version?.Index ?? 0, next)
  })
}

/** Waits for every request, so that none arrives after what the caller does about an error. */
async function forAll(services: readonly Service[], work: (service: Service) => Promise<void>): Promise<void> {
  for (const result of await Promise.allSettled(services.map(work)))
    if (result.status === 'rejected') throw result.reason
}

export function stopInDocker(swarms: Swarms, services: readonly Service[]): Promise<void> {
  return forAll(services, (service) => update(swarms, service, (spec) => restrict(spec, [nowhere])))
}

/**
 * Writes the spec of each stopped service again, so that it is the previous one too. Otherwise `docker service rollback`,
 * which scripts run after a failed deployment, would start the service.
 */
export function preventRollback({ docker }: Swarms, services: readonly Service[]): Promise<void> {
  return forAll(services, ({ ID: id }) =>
    retryUpdate(async () => {
      const service = (await docker.services.inspect(id)) as Service
      if (isStopped(service)) await docker.services.update(id, service.Version?.Index ?? 0, service.Spec)
    }),
  )
}

/** Scales up the services that have served in skep, and that somebody has scaled to zero in Docker. They stay stopped. */
export function restoreReplicas(swarms: Swarms, services: readonly Service[], places: readonly Place[]): Promise<void> {
  return forAll(services, async (service) => {
    const Replicas = placesOf(places, service).filter(({ State }) => State === 'running').length
    if (Replicas > 0 && originalSpec(service.Spec).Mode?.Replicated?.Replicas === 0)
      await update(swarms, service, (spec) => restrict({ ...spec, Mode: { Replicated: { Replicas } } }, [nowhere]))
  })
}

/** Docker does not place tasks by their data, so constraints lead them there until `releaseInDocker`. */
export async function startInDocker(swarms: Swarms, all: readonly Service[], places: readonly Place[]): Promise<void> {
  const services = all.filter(isRestricted)
  const spread = services.filter((service) => hasSpreadSlots(service, placesOf(places, service)))
  try {
    for (const service of spread) await fillSlots(swarms, service, placesOf(places, service))
  } finally {
    await pauseOnly(swarms, [])
  }
  await forAll(services, async (service) => {
    const isTied = needsItsHosts(service) && !isGlobal(service)
    const constraints = isTied ? await onlyOn(swarms, placesOf(places, service)) : []
    await update(swarms, service, (spec) => restrict(spec, constraints))
  })
}

/** Docker keeps a task whose node meets the new constraints. */
export function releaseInDocker(swarms: Swarms, services: readonly Service[]): Promise<void> {
  return forAll(services.filter(isRestricted), (service) => update(swarms, service, (spec) => spec))
}

/** Pauses the nodes of these hosts, and resumes all others that it has paused, also in an earlier command. */
export async function pauseOnly({ docker, hosts, isLocal }: Swarms, hostIds: readonly string[]): Promise<void> {
  if (isLocal) return
  for (const { ID: id = '', Spec: present } of await docker.nodes.list()) {
    const pauses = hosts.some((host) => host.dockerNode.ID === id && hostIds.includes(host.id))
    const { [pausedLabel]: mark, ...labels } = present?.Labels ?? {}
    if (pauses ? present?.Availability !== 'active' : mark === undefined) continue
    await docker.nodes.change(id, (spec) => {
      spec.Availability = pauses ? 'pause' : 'active'
      spec.Labels = pauses ? { ...labels, [pausedLabel]: 'true' } : labels
    })
  }
}

/** No constraint applies to one slot alone. So the slots are added one by one, while only the right host takes tasks. */
async function fillSlots(swarms: Swarms, service: Service, places: readonly Place[]): Promise<void> {
  const constraints = await onlyOn(swarms, places)
  const slots = Math.min(places.length, originalSpec(service.Spec).Mode?.Replicated?.Replicas ?? 0)
  for (let count = 0; count <= slots; count++) {
    await pauseOnly(
      swarms,
      places.map(({ Host }) => Host).filter((host) => host !== places[count - 1]?.Host),
    )
    await update(swarms, service, (spec) => restrict(spec, constraints, count))
    await waitWithProgress(swarms, 60_000, async () => {
      const tasks = await swarms.docker.tasks.list({ service: [service.ID], 'desired-state': ['running', 'ready'] })
      if (tasks.length > count) {
        // Docker skips a surplus task that its scheduler writes at the same time, and tries again only after an update.
        const { Spec = {}, Version } = await swarms.docker.services.inspect(service.ID)
        await swarms.docker.services.update(service.ID, Version?.Index ?? 0, Spec)
      }
      return tasks.length === count && tasks.every(mayRun)
        ? []
        : [`Docker does not scale ${service.Spec.Name} to ${count}: see "docker service ps ${service.Spec.Name}"`]
    })
    // The service may have run until now. Docker would start a slot's new task beside the old one, on the same volume.
    if (count === 0)
      await waitWithProgress(swarms, stopTimeoutMs([service]), () => findStoppingInDocker(swarms, [service]))
  }
}

/** Constraints have no "or", so they exclude the other nodes. */
async function onlyOn({ docker, hosts }: Swarms, places: readonly Place[]): Promise<string[]> {
  if (places.length === 0) return []
  const others = hosts.filter(({ id }) => !places.some(({ Host }) => Host === id)).map((host) => host.dockerNode.ID)
  const wanted = hosts.map((host) => host.dockerNode.ID).filter((id) => !others.includes(id))
  // The node of a host that is out of reach is not known, so all such nodes stay allowed.
  const isKnown = places.every(({ Host }) => hosts.some(({ id }) => id === Host))
  const excluded = isKnown
    ? (await docker.nodes.list()).map(({ ID }) => ID).filter((id) => !wanted.includes(id))
    : others
  return excluded.map((id) => `node.id!=${id}`)
}
