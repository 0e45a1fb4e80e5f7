import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { chosenPortsLabel, ignoreKeysLabel } from '#model/hosts/migration.js'
import { portsInLabel, privatePortsLabel } from '#model/networks/private-port-label.js'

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
  keepChosenPorts(spec, present)
  const ignoresKeys = present.Labels?.[ignoreKeysLabel]
  if (ignoresKeys !== undefined) spec.Labels = { ...spec.Labels, [ignoreKeysLabel]: ignoresKeys }
  keepOrder(
    spec.EndpointSpec?.Ports,
    present.EndpointSpec?.Ports,
    (port) => `${port.PublishedPort}:${port.TargetPort}/${port.Protocol}`,
  )
  const isDefaultPolicy =
    policy?.Condition === 'any' && policy.Delay === undefined && !policy.MaxAttempts && !policy.Window
  if (!task.RestartPolicy && isDefaultPolicy) task.RestartPolicy = policy
}

/** A migration writes the ports that Docker has chosen into the spec, while the file still leaves them open. */
function keepChosenPorts(spec: ServiceSpec, present: ServiceSpec): void {
  const label = present.Labels?.[chosenPortsLabel]
  if (label === undefined) return
  // The label of a private port has its numbers too.
  const restricted = portsInLabel(spec.Labels, privatePortsLabel).filter(({ publishedPort }) => publishedPort === 0)
  const ports = (spec.EndpointSpec?.Ports ?? []).filter(
    ({ PublishMode, TargetPort }) =>
      PublishMode !== 'host' && !restricted.some(({ targetPort }) => targetPort === TargetPort),
  )
  for (const { PublishedPort: chosen = 0, TargetPort: target, Protocol: protocol = 'tcp' } of present.EndpointSpec
    ?.Ports ?? []) {
    const alike = ports.filter(({ Protocol = 'tcp' }) => Protocol === protocol)
    if (!label.split(',').includes(String(chosen)) || alike.some((port) => port.PublishedPort === chosen)) continue
    const open = alike.find((port) => !port.PublishedPort && port.TargetPort === target)
    if (!open) continue
    open.PublishedPort = chosen
    spec.Labels = { ...spec.Labels, [chosenPortsLabel]: label }
  }
}

/** Sorts `items` like `before`, unless one of them is new. */
function keepOrder<T>(items: T[] = [], before: readonly T[] = [], keyOf: (item: T) => string | undefined): void {
  const ranks = new Map(before.map((item, at) => [keyOf(item), at]))
  const rankOf = (item: T): number => ranks.get(keyOf(item)) ?? -1
  if (items.every((item) => rankOf(item) >= 0)) items.sort((a, b) => rankOf(a) - rankOf(b))
}
