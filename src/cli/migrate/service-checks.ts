import { matches, parseConstraints, type ConstrainedNode } from '#model/services/constraint.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { GenericResources } from '#model/engine-api/swarm.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import { deepEqual } from '#model/schema/equality.js'
import { isSameSocket } from '#model/hosts/migration.js'
import { originalSpec } from './docker-services.js'
import { findShortfall } from './health.js'
import { movedLabelsOf, type Host } from './hosts.js'
import {
  hasSpreadSlots,
  isGlobal,
  isJob,
  isUp,
  mayRun,
  mountsOf,
  needsItsHosts,
  type Place,
  type Service,
} from './services.js'
import type { Remarks } from './volumes.js'
import { checkWorkload } from './workload-checks.js'

/** Checks a service as Docker has it. `places` are its own. */
export function checkService(
  service: Service,
  places: readonly Place[],
  tasks: readonly SwarmTask[],
  { faults, notes }: Remarks,
): void {
  const { Name: name, EndpointSpec: endpoint } = service.Spec
  const own = tasks.filter(({ ServiceID }) => ServiceID === service.ID)
  const isOpen = (task: SwarmTask): boolean =>
    mayRun(task) || (task.DesiredState === 'complete' && ['new', 'pending'].includes(task.Status?.State ?? ''))
  if (isJob(service) && own.some(isOpen)) faults.push(`the job ${name} has not ended: wait for it, or remove it`)
  else if (isJob(service) && places.some(({ State }) => State === 'down'))
    notes.push(`the job ${name} has failed, and runs again in skep`)
  if (!isJob(service) && hasSpreadSlots(service, places) && places.some(({ Slot }, at) => Slot !== at + 1))
    faults.push(
      `${name} has data for each slot and a gap in its slots, so it could not return: scale it up to fill the gap`,
    )
  for (const { Type: type, Source: source = '' } of mountsOf(service)) {
    if (type === 'cluster') faults.push(`${name} has the CSI volume ${source}, which cannot move: copy it by hand`)
    const hasId =
      /\{\{.*(\.ID|\.Task\.Name|\.Platform)/.test(source) || (isGlobal(service) && /\.Task\.Slot/.test(source))
    if (hasId)
      faults.push(`${name} mounts ${source}, which has another name in skep: use {{.Node.Hostname}}, or a fixed name`)
  }
  // Such a port belongs to one task. In the spec it would hold on all hosts, and allow only one task on each.
  for (const { PublishedPort: fixed, TargetPort: target, PublishMode: mode } of endpoint?.Ports ?? []) {
    if (fixed || mode !== 'host') continue
    const ports = own.filter(isUp).flatMap(({ Status }) => Status?.PortStatus?.Ports ?? [])
    const chosen = new Set(ports.filter((one) => one.TargetPort === target).map((one) => one.PublishedPort))
    notes.push(
      `${name} gets another host port for ${target}${chosen.size > 0 ? ` (now ${[...chosen].join(', ')})` : ''}, as with each new task: publish a fixed one if clients rely on it`,
    )
  }
  if (/portainer\/portainer/.test(service.Spec.TaskTemplate?.ContainerSpec?.Image ?? ''))
    notes.push(
      `${name} ties its stack files to the id of Docker's swarm: save them before the move, and deploy them with "skep stack deploy"`,
    )
}

/** Such a service would fail in skep too, and its stack would pause twice for nothing. */
export function findUnhealthy(service: Service, tasks: readonly SwarmTask[]): string[] {
  const shortfall = findShortfall(service, tasks)
  if (shortfall === undefined) return []
  return [
    `in Docker, ${shortfall}. Fix it, scale it down or remove it. If it is only starting, wait and repeat the command`,
  ]
}

/** The move would replace tasks that serve with a version that has failed, and the way back would not restore them. */
export function findUnfinishedUpdate({ ID, Spec, UpdateStatus }: Service, tasks: readonly SwarmTask[]): string[] {
  if (!['updating', 'paused', 'rollback_started', 'rollback_paused'].includes(UpdateStatus?.State ?? '')) return []
  const serving = tasks.filter((task) => task.ServiceID === ID && isUp(task))
  if (serving.every((task) => deepEqual(task.Spec?.ContainerSpec, Spec.TaskTemplate?.ContainerSpec))) return []
  return [`${Spec.Name} has an unfinished update in Docker (${UpdateStatus?.State}): finish it, or roll it back`]
}

/** Checks a translated service on a host where it has a task. Returns whether skep can start it there. */
export function checkOnHost(service: Service, host: Host, skep: SystemInfo, remarks: Remarks): boolean {
  const { faults } = remarks
  const { Name: name, TaskTemplate: task } = service.Spec
  const obstacle = findObstacle(service, host)
  if (obstacle && (needsItsHosts(service) || isGlobal(service)))
    faults.push(`${name} has to stay on ${host.name}, which in skep ${obstacle}: see "skep node update --help"`)
  const binds = mountsOf(service).flatMap(({ Type, Source = '' }) => (Type === 'bind' ? Source : []))
  const image = task?.ContainerSpec?.Image ?? ''
  checkWorkload({ name, image, binds, logDriver: task?.LogDriver?.Name }, host, skep, remarks)
  const hasSocket = binds.some((source) => isSameSocket(source, host.socket))
  if (hasSocket && host.dockerNode.ManagerStatus && host.node.Spec?.Role !== 'manager')
    faults.push(`${name} has the socket of a manager on ${host.name}: run "skep node promote ${host.name}"`)
  return !obstacle
}

/** Why skep cannot start a task of the service on the host, as the end of a sentence about the host. */
export function findObstacle({ Spec }: Service, host: Host): string | undefined {
  const unmet = Spec.TaskTemplate?.Placement?.Constraints?.find((one) => !isMet(one, host))
  if (unmet) return `does not meet ${unmet}`
  const availability = host.node.Spec?.Availability
  return availability === 'active' ? undefined : `is set to ${availability}`
}

/** Compares the hosts that a translated service may use in skep with its `places` in Docker. */
export function checkPlacement(
  service: Service,
  places: readonly Place[],
  hosts: readonly Host[],
  { faults, notes }: Remarks,
): void {
  const { Name: name, TaskTemplate: task } = service.Spec
  const constraints = task?.Placement?.Constraints ?? []
  const open = hosts.filter(
    (host) => host.node.Spec?.Availability === 'active' && constraints.every((one) => isMet(one, host)),
  )
  const runs = places.some(({ State }) => State === 'running')
  if (open.length === 0 && runs)
    faults.push(
      `no active node of skep meets the constraints of ${name}: give the hosts the roles and engine labels that they have in Docker`,
    )
  for (const kind of runs ? kindsOf(task?.Resources?.Reservations?.GenericResources) : [])
    for (const { id, name: host, node } of hosts)
      if (
        places.some(({ Host }) => Host === id) &&
        !kindsOf(node.Description?.Resources?.GenericResources).includes(kind)
      )
        faults.push(
          `${name} reserves ${kind}, which skepd does not offer on ${host}: set "node-generic-resources" there`,
        )
  for (const host of isGlobal(service) ? open : [])
    if (!places.some(({ Host }) => Host === host.id)) notes.push(`in skep, ${name} runs on ${host.name} too`)
}

function kindsOf(resources: GenericResources = []): string[] {
  return resources.flatMap((one) => (one.DiscreteResourceSpec ?? one.NamedResourceSpec)?.Kind ?? [])
}

/** The constraints that would keep a returning service from the host that has its data or ports. */
export function findUnmetInDocker({ Spec }: Service, host: Host): string[] {
  return (originalSpec(Spec).TaskTemplate?.Placement?.Constraints ?? [])
    .filter((one) => !isMet(one, host, host.dockerNode))
    .map(
      (one) =>
        `${Spec.Name} has to return on ${host.name}, which in Docker does not meet ${one}: change that with "docker service update --detach" or "docker node update"`,
    )
}

/** Whether a node of the host meets the constraint. The one in skep will have Docker's labels too. */
function isMet(constraint: string, host: Host, node: Host['node'] = host.node): boolean {
  const { id, name } = host
  const { Hostname: hostname = name, Platform: platform, Engine: engine } = node.Description ?? {}
  const future: ConstrainedNode = {
    id,
    spec: { role: node.Spec?.Role ?? 'worker', labels: { ...node.Spec?.Labels, ...movedLabelsOf(host) } },
    status: { address: node.Status?.Addr ?? '' },
    description: {
      hostname,
      platform: { os: platform?.OS ?? '', architecture: platform?.Architecture ?? '' },
      engineLabels: engine?.Labels ?? {},
    },
  }
  try {
    return matches(parseConstraints([constraint]), future)
  } catch {
    // The managers' plan names a malformed constraint.
    return true
  }
}
