import type { ServiceSpec } from '#model/engine-api/swarm.js'

/**
 * Docker's clients sort some lists of a file, and write `restart: always` out. A service that one of them has made keeps
 * that spelling, because another would replace its tasks.
 */
export function keepEquivalents(spec: ServiceSpec, present: ServiceSpec): void {
  const { TaskTemplate: task = {} } = spec
  const { ContainerSpec: next = {} } = task
  const { ContainerSpec: before = {}, RestartPolicy: policy } = present.TaskTemplate ?? {}
  for (const list of ['CapabilityAdd', 'CapabilityDrop', 'Env'] as const) keepOrder(next[list], before[list], String)
  keepOrder(next.Hosts, before.Hosts, (line) => line.split(' ')[1])
  keepOrder(next.Ulimits, before.Ulimits, ({ Name }) => Name)
  keepOrder(next.Mounts, before.Mounts, ({ Target }) => Target)
  keepOrder(next.Secrets, before.Secrets, ({ File }) => File?.Name)
  keepOrder(next.Configs, before.Configs, ({ File }) => File?.Name)
  keepOrder(
    spec.EndpointSpec?.Ports,
    present.EndpointSpec?.Ports,
    (port) => `${port.PublishedPort}:${port.TargetPort}/${port.Protocol}`,
  )
  const isDefault = policy?.Condition === 'any' && policy.Delay === undefined && !policy.MaxAttempts && !policy.Window
  if (!task.RestartPolicy && isDefault) task.RestartPolicy = policy
}

/** Sorts `items` like `before`, unless one of them is new. */
function keepOrder<T>(items: T[] = [], before: readonly T[] = [], keyOf: (item: T) => string | undefined): void {
  const ranks = new Map(before.map((item, at) => [keyOf(item), at]))
  const rankOf = (item: T): number => ranks.get(keyOf(item)) ?? -1
  if (items.every((item) => rankOf(item) >= 0)) items.sort((a, b) => rankOf(a) - rankOf(b))
}
