import type { Rng } from '#base/rng.js'
import { mountSpec, type MountSpec } from '#model/containers/container-spec.js'
import { CopyLabel } from '#model/data/copy-labels.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { serviceSpec as serviceSchema, type ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'

const ownFences: Record<string, string>[] = [
  {},
  { 'skep.stop-on-disconnect': '15s' },
  { 'skep.stop-on-disconnect': '30s' },
]

export interface SeededStack {
  name: string
  hasDefaults: boolean
  services: ServiceSpec[]
  /** The stack without which this one does not work. */
  needs?: string
}

/** Every stack that binds a path binds this one, which only some hosts have. */
export const boundPath = '/etc/shared.conf'

const gigabyte = 1024 ** 3

interface Shape {
  replicas?: number
  isGlobal?: boolean
  labels?: Record<string, string>
  containerLabels?: Record<string, string>
  mounts?: MountSpec[]
  hostPort?: number
  maxReplicas?: number
  restarts?: boolean
  isPinned?: boolean
}

/** Draws stacks that have each thing which the forecast counts, and mostly fit into the swarm. */
export class StackDrawer {
  private ports = 9000

  constructor(
    private readonly rng: Rng,
    private readonly hosts: readonly string[],
    /** The reservations leave little room for the tasks of a lost host. */
    private readonly isCrowded: boolean,
  ) {}

  draw(name: string, earlier: readonly SeededStack[]): SeededStack {
    const failover = this.pick(['none', 'manual', 'labels', 'labels', 'auto', 'auto', 'auto'] as const)
    const hasDefaults = failover === 'auto' || failover === 'manual' || !this.isOneIn(3)
    const labels: Record<string, string> =
      failover === 'auto' || failover === 'manual' ? { 'skep.failover': failover } : {}
    const volume = (source: string, volumeLabels: Record<string, string> = {}): MountSpec =>
      mountSpec.fromJson(
        {
          Type: 'volume',
          Source: `${name}_${source}`,
          Target: `/${source.replace(/\W.*/, '')}`,
          VolumeOptions: { Labels: { [stackLabel]: name, ...volumeLabels } },
        },
        '',
      )
    const copies = { [CopyLabel.copies]: '2', [CopyLabel.every]: this.pick(['5s', '20s']) }
    const rows = volume(
      'rows',
      failover === 'labels' ? { ...copies, [CopyLabel.promote]: this.isOneIn(5) ? 'manual' : 'auto' } : {},
    )
    const fence: Record<string, string> = failover === 'labels' ? this.pick(ownFences) : {}
    const shapes: Record<string, Shape | false> = {
      db: !this.isOneIn(5) && { mounts: [rows], containerLabels: fence },
      web: this.drawWeb(),
      queue: this.isOneIn(3) && { mounts: [volume('jobs', this.isOneIn(4) ? { [CopyLabel.copies]: '1' } : {})] },
      agent: this.isOneIn(6) && { isGlobal: true },
      members: this.isOneIn(5) && {
        replicas: 3,
        labels: { 'skep.cluster': 'true' },
        mounts: [volume('member-{{.Task.Slot}}')],
      },
    }
    // It follows the database's volume, and has to be fenced too.
    if (shapes['db'] && hasDefaults && this.isOneIn(4))
      shapes['worker'] = { mounts: [rows], containerLabels: this.isOneIn(3) ? {} : fence }
    const services = Object.entries(shapes).flatMap(([short, shape]) =>
      shape ? this.describe(`${name}_${short}`, { ...shape, labels: { ...labels, ...shape.labels } }) : [],
    )
    const needed = earlier.length > 0 && this.isOneIn(3) ? this.pick(earlier) : undefined
    return { name, hasDefaults, services, ...(needed && { needs: needed.name }) }
  }

  private drawWeb(): Shape {
    const replicas = this.pick([1, 1, 2, Math.min(3, this.hosts.length)])
    const bind = mountSpec.fromJson({ Type: 'bind', Source: boundPath, Target: boundPath, ReadOnly: true }, '')
    return {
      replicas,
      ...(this.isOneIn(5) && { mounts: [bind] }),
      // A single replica would wait 15 minutes for its host's address.
      ...(this.isOneIn(replicas > 1 ? 3 : 15) && { hostPort: this.ports++ }),
      ...(this.isOneIn(4) && { maxReplicas: 1 }),
      restarts: !this.isOneIn(12),
      isPinned: replicas === 1 && this.isOneIn(6),
    }
  }

  private describe(Name: string, shape: Shape): ServiceSpec {
    const { replicas = 1, mounts = [], hostPort, maxReplicas = 0 } = shape
    const inZone = replicas === 1 && this.isOneIn(6) ? [`node.labels.zone==${this.pick(['a', 'b'])}`] : []
    const spec = serviceSchema.fromJson(
      {
        Name,
        Labels: shape.labels,
        Mode: shape.isGlobal ? { Global: {} } : { Replicated: { Replicas: replicas } },
        TaskTemplate: {
          ContainerSpec: {
            Image: `app:1@sha256:${'1'.repeat(64)}`,
            Labels: shape.containerLabels ?? {},
            StopGracePeriod: this.pick([1e9, 10e9]),
            Mounts: mounts.map((mount) => mountSpec.toJson(mount)),
          },
          Resources: {
            Reservations: {
              MemoryBytes:
                replicas === 1 && !shape.isGlobal
                  ? this.pick(this.isCrowded ? [1, 2, 2, 3] : [0, 0, 0, 1, 1, 2]) * gigabyte
                  : 0,
            },
          },
          Placement: {
            Constraints: shape.isPinned ? [`node.hostname==${this.pick(this.hosts)}`] : inZone,
            MaxReplicas: maxReplicas,
          },
          RestartPolicy: { Condition: shape.restarts === false ? 'none' : 'any' },
        },
        ...(hostPort && {
          EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: hostPort, PublishMode: 'host' }] },
        }),
      },
      '',
    )
    // Simulated containers open no ports.
    return {
      ...spec,
      labels: { ...spec.labels, 'skep.ready': 'started' },
      update: { ...defaultUpdateConfig, monitorNs: 5e8 },
    }
  }

  private isOneIn(count: number): boolean {
    return this.rng.below(count) === 0
  }

  private pick<const T>(items: readonly T[]): T {
    return items[this.rng.below(items.length)] as T
  }
}
