import type { Rng } from '#base/rng.js'
import type { ContainerSpec, MountSpec } from '#model/containers/container-spec.js'
import { isJobMode, type ServiceMode, type ServiceSpec, type TaskSpec, type UpdateConfig } from '#model/service.js'
import type { NetworkSpec } from '#model/network.js'
import { stopOnDisconnectLabel } from '#model/services/stop-on-disconnect.js'
import { containerSpec, networkSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'

/** The names that users give to services. The name says which mode a service has. */
export const serviceNames = ['web', 'api', 'db', 'agent', 'batch', 'sweep'] as const
export const networkNames = ['front', 'back'] as const

/** Other services are the jobs that managers make for a `pre_start` or a one-off. */
export const isUsersService = ({ name }: ServiceSpec): boolean => serviceNames.some((known) => known === name)

/** The hosts are in two zones by turns. */
export const isInZoneA = (host: string): boolean => Number(host.slice(1)) % 2 === 1

/** Whether the host meets the constraint that `randomSpec` may have given the service. */
export function isInZoneOf({ task }: ServiceSpec, host: string): boolean {
  return (task.placement?.constraints ?? []).every((text) => text.endsWith(isInZoneA(host) ? '==a' : '==b'))
}

/** Several replicas and two services write to it on purpose. */
export const sharedVolume = 'uploads'

const volumes: Record<string, string> = {
  db: 'db-{{.Task.Slot}}',
  agent: 'agent-state',
  api: sharedVolume,
  batch: sharedVolume,
}

function mountsOf(name: string): MountSpec[] {
  const source = volumes[name]
  return source === undefined ? [] : [{ type: 'volume', source, target: '/data', readOnly: false, consistency: '' }]
}

export const one = <T>(rng: Rng, items: readonly T[]): T => items[rng.below(items.length)] as T

function modeOf(rng: Rng, name: string): ServiceMode {
  if (name === 'agent') return { kind: 'global' }
  if (name === 'sweep') return { kind: 'globalJob' }
  if (name === 'batch') {
    const totalCompletions = 1 + rng.below(4)
    return { kind: 'replicatedJob', maxConcurrent: 1 + rng.below(totalCompletions), totalCompletions }
  }
  return { kind: 'replicated', replicas: rng.below(5) }
}

/** An image that mostly works. */
export function imageFor(rng: Rng, name: string): string {
  const isJob = name === 'batch' || name === 'sweep'
  const dice = rng.below(100)
  const kind =
    dice < 70 ? (isJob ? 'once' : 'app') : one(rng, ['crash', 'stubborn', 'missing', 'once', 'buggy', 'sick'])
  return `${isJob && (kind === 'stubborn' || kind === 'buggy') ? 'once' : kind}:${rng.below(4)}`
}

function updateConfig(rng: Rng, mayStartFirst: boolean, actions: UpdateConfig['failureAction'][]): UpdateConfig {
  return {
    parallelism: rng.below(3),
    delayNs: rng.below(3) * 1e9,
    failureAction: one(rng, actions),
    monitorNs: rng.below(4) * 1e9,
    maxFailureRatio: one(rng, [0, 0, 0.5]),
    order: mayStartFirst ? one(rng, ['stop-first', 'start-first', 'start-first']) : 'stop-first',
  }
}

export const healthCheck = {
  test: ['CMD', 'true'],
  intervalNs: 1e9,
  timeoutNs: 1e9,
  retries: 1,
  startPeriodNs: 0,
  startIntervalNs: 0,
}

export const anywhere: NonNullable<TaskSpec['placement']> = {
  constraints: [],
  preferences: [],
  maxReplicas: 0,
  platforms: [],
}

/** A service as a user may want it. */
export function randomSpec(rng: Rng, name: string): ServiceSpec {
  const mode = modeOf(rng, name)
  const image = imageFor(rng, name)
  const at = serviceNames.indexOf(name as (typeof serviceNames)[number])
  const publishes = one(rng, [0, 1, 1, 1, 2, 2])
  const networks = networkNames.filter(() => rng.below(2) === 0)
  const isReplicated = mode.kind === 'replicated'
  const hungry = isReplicated && rng.below(2) === 0
  const zone = rng.below(3) === 0 ? one(rng, ['a', 'a', 'b']) : undefined
  const mayStartFirst = rng.below(name === 'db' ? 5 : 2) === 0
  return serviceSpec(name, {
    mode,
    task: taskSpec({
      container: containerSpec({
        image,
        mounts: mountsOf(name),
        labels: rng.below(name === 'db' ? 2 : 8) === 0 ? { [stopOnDisconnectLabel]: `${1 + rng.below(10)}s` } : {},
        stopGracePeriodNs: (1 + rng.below(8)) * 1e9,
        ...((rng.below(4) === 0 || image.startsWith('sick')) && { healthCheck }),
      }),
      restart: {
        condition: one(rng, ['any', 'any', 'on-failure', 'none']),
        delayNs: rng.below(4) * 1e9,
        maxAttempts: one(rng, [0, 0, 2]),
        windowNs: one(rng, [0, 20e9]),
      },
      resources: {
        limits: { nanoCpus: 0, memoryBytes: 0, pids: 0 },
        reservations: {
          nanoCpus: hungry ? 1e9 : 0,
          memoryBytes: hungry ? 2 * 1024 ** 3 : 0,
          generic: hungry && rng.below(2) === 0 ? [{ kind: 'gpu', count: 1 }] : [],
        },
      },
      placement: {
        constraints: zone === undefined ? [] : [`node.labels.zone==${zone}`],
        preferences: rng.below(5) === 0 ? [{ spread: 'node.labels.zone' }] : [],
        maxReplicas: isReplicated && rng.below(3) === 0 ? 2 : 0,
        platforms: [],
      },
      networks: networks.map((target) => ({ target, aliases: [], addresses: [], driverOptions: {} })),
    }),
    ...(!isJobMode(mode) && {
      update: updateConfig(rng, mayStartFirst, ['pause', 'continue', 'rollback']),
      rollback: updateConfig(rng, mayStartFirst, ['pause', 'continue']),
    }),
    endpoint: {
      mode: one(rng, ['vip', 'vip', publishes === 1 ? 'vip' : 'dnsrr']),
      ports:
        publishes === 0
          ? []
          : [
              {
                name: '',
                protocol: 'tcp',
                targetPort: 80,
                publishedPort: publishes === 1 && rng.below(3) > 0 ? 0 : 8_000 + at,
                publishMode: publishes === 1 ? 'ingress' : 'host',
              },
            ],
    },
  })
}

/** The part of an image's name that says how its containers behave: see `engine.ts`. */
export function kindOfImage({ container }: TaskSpec): string {
  return container?.image.split(':', 1)[0] ?? ''
}

export function withContainer(spec: ServiceSpec, fields: Partial<ContainerSpec>): ServiceSpec {
  const { container } = spec.task
  return container ? { ...spec, task: { ...spec.task, container: { ...container, ...fields } } } : spec
}

export const withImage = (spec: ServiceSpec, image: string): ServiceSpec => withContainer(spec, { image })

export function withLabels(spec: ServiceSpec, labels: Record<string, string>): ServiceSpec {
  return { ...spec, labels: { ...spec.labels, ...labels } }
}

/** Any node has room for any number of its tasks. */
export function withoutDemands({ task, endpoint, ...spec }: ServiceSpec): ServiceSpec {
  const { reservations: _, ...resources } = task.resources ?? {}
  const ports = endpoint?.ports.filter(({ publishMode }) => publishMode === 'ingress') ?? []
  return { ...spec, task: { ...task, resources, placement: anywhere }, endpoint: { mode: 'vip', ports } }
}

/** With 0, the managers choose the port. */
export function ingressPort(publishedPort: number): NonNullable<ServiceSpec['endpoint']> {
  return { mode: 'vip', ports: [{ name: '', protocol: 'tcp', targetPort: 80, publishedPort, publishMode: 'ingress' }] }
}

/** Few addresses, so that they are used again soon. */
export function smallNetwork(name: string, labels: Record<string, string> = {}): NetworkSpec {
  const subnet = name === 'front' ? '10.90.0.0/27' : '10.90.1.0/27'
  return networkSpec(name, {
    labels,
    ipam: {
      driver: { name: 'default', options: {} },
      configs: [{ subnet, range: '', gateway: '', auxAddresses: {} }],
    },
  })
}
