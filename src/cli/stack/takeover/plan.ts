import { listSome } from '#base/list-some.js'
import type { NetworkCreate } from '#client/networks.js'
import type { Changes } from '#client/plans.js'
import { adviseVolume } from '#model/data/path-gap.js'
import { bridgedLabel } from '#model/networks/bridged.js'
import { isSystemPath } from '#model/data/task-data.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import type { Network } from '#model/engine-api/network.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { nameOfContainer } from '#model/hosts/docker-contents.js'
import type { ChangePlanJson } from '#model/stacks/change-plan.js'
import { filledTargetOf } from '#model/images/shipped-volume.js'
import { shortName, stackLabel } from '#model/stacks/stack.js'
import { isAnonymousName } from '#model/stacks/takeover.js'
import { labelOf } from '../../compose/names.js'
import type { ProjectContainer } from '../../compose/observed.js'
import { portsOfSpec } from '../../options/private-ports.js'
import type { StackFile } from '../load.js'
import type { PreparedStack } from '../prepare.js'
import { cleanPath, inheritNames, inheritVolume } from './inherited.js'
import { isOn, proxiesOf, type ReplacedProject } from './project.js'

/** How a stack takes a project's place. */
export interface TakeoverPlan {
  /** The networks of the swarm that replace the project's bridges. */
  networks: NetworkCreate[]
  /** The stack's first tasks, which start on the project's host. */
  firstTasks: NonNullable<Changes['FirstTasks']>
  /** The volumes that become the stack's own. */
  volumes: string[]
  /** Notes for the user about the steps of the takeover, and how the stack differs from the project. */
  notes: string[]
  errors: string[]
}

/** Adds to the prepared specs what they inherit from the project. */
export function planTakeover(project: ReplacedProject, prepared: PreparedStack, file: StackFile): TakeoverPlan {
  const { name, containers, leftOver } = project
  const specs = prepared.targets.map(({ spec }) => spec)
  const data = specs.map((spec) => {
    const own = containers.filter(({ service }) => service === shortName(name, spec.Name ?? ''))
    inheritNames(
      spec,
      own.map((one) => one.name),
    )
    return inheritData(name, spec, own)
  })
  const networks = project.bridges.map((bridge) => replacementOf(bridge, project, prepared))
  const mounts = specs.flatMap(({ TaskTemplate }) => TaskTemplate?.ContainerSpec?.Mounts ?? [])
  const ownMounts = mounts.filter(({ VolumeOptions }) => VolumeOptions?.Labels?.[stackLabel] === name)
  const commands = leftOver.filter(({ oneOff, running }) => oneOff && running)
  return {
    networks,
    firstTasks: specs.flatMap(({ Name: Service = '', Mode: mode }) => {
      const isOfProject = containers.some(({ service }) => service === shortName(name, Service))
      const length = mode?.Replicated?.Replicas ?? mode?.ReplicatedJob?.TotalCompletions ?? 0
      const slots = mode?.Global ? [0] : Array.from({ length }, (_, at) => at + 1)
      return isOfProject ? slots.map((Slot) => ({ Service, Slot, NodeID: project.nodeId, IsComplete: false })) : []
    }),
    volumes: [...new Set(ownMounts.flatMap(({ Source }) => Source ?? []))],
    notes: [
      `The stack replaces the project ${name}, on the same data. The project stops first, and runs again if the stack fails`,
      'Then its containers are removed, with their logs and the files that they have written outside volumes and bind mounts',
      ...data.flatMap(({ notes }) => notes),
      ...describeNeighbours(project, networks),
      ...describeDifferences(project, specs, file),
    ],
    errors: [
      ...data.flatMap(({ errors }) => errors),
      ...commands.map((one) => `${one.name} still runs a command in the project: wait for its end, or stop it`),
    ],
  }
}

type Change = ChangePlanJson['Changes'][number]

/** To the managers each service is new, and its first tasks are there already. To the user, its containers restart. */
export function withRestarts(
  change: Change,
  { name, containers }: Pick<ReplacedProject, 'name' | 'containers'>,
  firstTasks: TakeoverPlan['firstTasks'],
): Change {
  if (change.Kind !== 'service') return change
  const key = shortName(name, change.Name)
  const old = containers.filter(({ service, running }) => service === key && running).length
  const own = firstTasks.filter(({ Service }) => Service === change.Name)
  // A global service starts tasks on the other nodes too.
  const tasks = own[0]?.Slot === 0 ? change.Started + 1 : Math.max(change.Started, own.length)
  const Replaced = Math.min(old, tasks)
  const counts = { Replaced, Started: tasks - Replaced, Stopped: old - Replaced }
  return { ...change, ...counts, Parallelism: 0, StartFirst: false, HasVolumes: true }
}

/** Each volume and directory that the containers write to must be the tasks' too. */
function inheritData(
  stack: string,
  spec: ServiceSpec,
  containers: readonly ProjectContainer[],
): Pick<TakeoverPlan, 'notes' | 'errors'> {
  const [notes, errors]: [string[], string[]] = [[], []]
  const key = shortName(stack, spec.Name ?? '')
  const isSingle = containers.length === 1 && (spec.Mode?.Replicated?.Replicas ?? 1) <= 1
  for (const { name: container, summary } of containers)
    for (const { Type: type, Name: volume = '', Source: path = '', Destination: target = '', RW } of summary.Mounts ??
      []) {
      if (type !== 'volume' && !(type === 'bind' && RW && !isSystemPath(path))) continue
      const source = type === 'volume' ? volume : cleanPath(path)
      const isMounted = spec.TaskTemplate?.ContainerSpec?.Mounts?.some(
        ({ Type, Source = '', Target = '' }) =>
          cleanPath(filledTargetOf({ source: Source, target: Target }) ?? Target) === cleanPath(target) &&
          // The files of a shipped path stay on the host, and the plan says that they are shipped.
          (type === 'volume' ? Source === source : Type === 'image' || cleanPath(Source) === source),
      )
      if (isMounted) continue
      const isAnonymous = type === 'volume' && isAnonymousName(volume)
      if (isAnonymous && !isSingle)
        notes.push(
          `The tasks of ${key} start with an empty ${target}, because only a single replica inherits anonymous volumes. The data of ${container} stays in the volume ${volume} until a prune`,
        )
      else if (isAnonymous && inheritVolume(spec, stack, volume, target))
        notes.push(`${key} keeps its anonymous volume at ${target}, also in later deployments. Its name is ${volume}`)
      else
        errors.push(
          `${container} has its data at ${target} in ${type === 'volume' ? 'the volume ' : ''}${source}, which the file does not mount there. Deploy the project's own file from its directory, or run "skep compose up -d" with this one first`,
        )
    }
  return { notes, errors }
}

/** The file's own network, or an overlay for an external one. Containers can join it if the bridge has others. */
function replacementOf(bridge: Network, project: ReplacedProject, { networks }: PreparedStack): NetworkCreate {
  const { Name: name = '', Labels: labels, Internal: isInternal = false, EnableIPv6: hasIpv6 = false } = bridge
  const others = [...project.neighbours, ...project.leftOver.map(({ summary }) => summary)]
  const own = networks.own.find(({ Name }) => Name === name)
  if (own && !others.some((one) => isOn(one, name))) return own
  // The label tells later deployments why the network differs from the file.
  if (own) return { ...own, Attachable: true, Labels: { ...own.Labels, [labelOf.project]: project.name } }
  const hasFixedAddress = ({ NetworkSettings: settings }: ContainerSummary): boolean =>
    Object.values(settings?.Networks?.[name]?.IPAMConfig ?? {}).some(Boolean)
  // Otherwise the swarm chooses: another node may use the bridge's subnet for a bridge of its own.
  const keepsSubnet = [...others, ...project.containers.map(({ summary }) => summary)].some(hasFixedAddress)
  return {
    Name: name,
    Driver: 'overlay',
    Attachable: true,
    Internal: isInternal,
    EnableIPv6: hasIpv6,
    Labels: { ...labels, ...(keepsSubnet && { [bridgedLabel]: 'true' }) },
    ...(keepsSubnet && { IPAM: { Config: bridge.IPAM?.Config ?? [] } }),
  }
}

function describeNeighbours(project: ReplacedProject, networks: readonly NetworkCreate[]): string[] {
  const namesOf = (some: readonly ContainerSummary[]): string => listSome(some.map(nameOfContainer))
  const proxies = proxiesOf(project)
  const staying = project.leftOver.filter(({ oneOff }) => !oneOff).map(({ name }) => name)
  return [
    ...networks.map(({ Name: name }) => {
      const others = project.neighbours.filter((one) => isOn(one, name))
      const rest =
        others.length > 0 ? `. These containers move to it, and lose their connections: ${namesOf(others)}` : ''
      return `The network ${name} becomes an overlay network${rest}`
    }),
    ...(proxies.length > 0 ? [`These proxies restart, to find the new addresses: ${namesOf(proxies)}`] : []),
    ...(staying.length > 0 ? [`These containers are not in the stack, and stay: ${listSome(staying)}`] : []),
  ]
}

function describeDifferences(project: ReplacedProject, specs: readonly ServiceSpec[], file: StackFile): string[] {
  const note = (text: string, applies: (spec: ServiceSpec, key: string) => boolean | undefined): string[] => {
    const keys = specs.flatMap((spec) => {
      const key = shortName(project.name, spec.Name ?? '')
      return applies(spec, key) ? key : []
    })
    return keys.length > 0 ? [`${listSome(keys, 10)}: ${text}`] : []
  }
  const containersOf = (key: string): ProjectContainer[] => project.containers.filter(({ service }) => service === key)
  return [
    ...note(
      'a stack restarts a task whenever it ends. For a command that runs once, write restart: "no"',
      ({ TaskTemplate, Mode }, key) =>
        !TaskTemplate?.RestartPolicy && file.services[key]?.restart === undefined && Mode?.Replicated !== undefined,
    ),
    ...note('not running in the project, and started in the stack', (_, key) =>
      containersOf(key).every(({ running }) => !running),
    ),
    ...note(
      'the stack has as many tasks as the file says, and the project has more containers',
      ({ Mode }, key) => containersOf(key).length > (Mode?.Replicated?.Replicas ?? Infinity),
    ),
    ...note('a task that fails its health check is replaced, and gets no traffic until it passes', (_, key) =>
      containersOf(key).some(({ summary }) => /health/.test(summary.Status ?? '')),
    ),
    ...note('the ports are published on every node', (spec) =>
      portsOfSpec(spec).some(({ PublishMode }) => project.hasOtherNodes && PublishMode !== 'host'),
    ),
    ...note('ports without a number in the file get another one', (spec) =>
      portsOfSpec(spec).some(({ PublishedPort }) => !PublishedPort),
    ),
    ...note(
      `the tasks stay with this host's paths. A directory of data can move once ${adviseVolume('NODE', '/PATH')} has made it a volume`,
      (spec) => spec.TaskTemplate?.ContainerSpec?.Mounts?.some(({ Type }) => project.hasOtherNodes && Type === 'bind'),
    ),
    ...note('secrets and configs are copied into the swarm, so a changed file needs a deployment', ({ TaskTemplate }) =>
      Boolean(TaskTemplate?.ContainerSpec?.Secrets ?? TaskTemplate?.ContainerSpec?.Configs),
    ),
    ...note(
      "the stack starts with this host's image, and the next deployment takes the registry's newest of that tag",
      ({ TaskTemplate: { ContainerSpec: container } = {} }, key) => {
        const { image, build } = file.services[key] ?? {}
        // An image that `skep migrate` could not pull has no digest, like one that was built here.
        const isCopied = container?.Skep?.FixedImage !== undefined && !build
        return !image?.includes('@') && (isCopied || container?.Image?.includes('@'))
      },
    ),
  ]
}
