/*
 * The host name of a replica of `skep deploy` whose file sets none. Programs such as RabbitMQ keep their data under it, so
 * it outlasts tasks, nodes and the swarm.
 */
import { isHelperJob } from '../jobs/helper-job.js'
import type { Service, ServiceSpec } from '../service.js'
import { TaskState } from '../task-state.js'
import type { Task } from '../task.js'

/** RFC 1035, section 2.3.4. */
const labelLengthMax = 63
const digestLength = 8
/** Without a host name, a container has so many characters of its id as one. */
export const shortIdLength = 12

/** The host names that replicas have brought from elsewhere, by `replicaKey`. */
export type KeptHostnames = Record<string, string>

/** A service keeps so many. Its other replicas have their usual names. */
export const keptHostnamesMax = 100

/** Tells the replicas of a service apart: the slot, or the node for a global service. */
export function replicaKey({ slot, nodeId }: { slot: number; nodeId: string }): string {
  return slot > 0 ? String(slot) : nodeId
}

/** Whether the service's replicas get their host names from skep. A command with its settings is none of them. */
export function namesReplicas(spec: ServiceSpec): boolean {
  return spec.defaults !== undefined && spec.task.container?.hostname === '' && !isHelperJob(spec)
}

/** The host name of a new task. Undefined if that is up to its spec or its container. */
export function replicaHostname(
  { spec, hostnames }: Pick<Service, 'spec' | 'hostnames'>,
  key: string,
): string | undefined {
  return namesReplicas(spec) ? (hostnames?.kept[key] ?? usualHostname(spec.name, key)) : undefined
}

/**
 * The name that Compose gives the replica's container, such as `shop-web-1`. If the service's name does not fit into a
 * DNS label, a digest keeps it apart from similar ones: `shop-my-web-0a1b2c3d-1`.
 */
export function usualHostname(serviceName: string, key: string): string {
  const end = `-${key.slice(0, shortIdLength)}`
  const plain = serviceName.replace('_', '-')
  if (isHostnameLabel(plain + end)) return plain + end
  const digest = digestOf(serviceName)
  const stem = plain
    .toLowerCase()
    .replaceAll(/[^a-z\d]+/g, '-')
    .slice(0, labelLengthMax - end.length - digestLength - 1)
  return `${stem}-${digest}`.replace(/^-+/, '') + end
}

/** FNV-1a with 32 bits. Data is stored under these names, so this must never change. */
function digestOf(text: string): string {
  let hash = 0x811c9dc5
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193)
  return (hash >>> 0).toString(16).padStart(digestLength, '0')
}

/** RFC 1123, section 2.1, in lower case. */
export function isHostnameLabel(name: string): boolean {
  return name.length <= labelLengthMax && /^[a-z\d]([a-z\d-]*[a-z\d])?$/.test(name)
}

/**
 * The host name of a task's container, if its spec sets none. Undefined until it has started: only then is it known whether
 * its node has applied `Task.hostname`.
 */
export function givenHostnameOf({ status: { state, container } }: Pick<Task, 'status'>): string | undefined {
  const hasStarted = state >= TaskState.running || (container?.pid ?? 0) > 0
  return container?.hostname ?? ((hasStarted && container?.containerId.slice(0, shortIdLength)) || undefined)
}
