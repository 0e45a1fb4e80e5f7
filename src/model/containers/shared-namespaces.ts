import { flag, text } from '../schema/kinds.js'
import { field, message } from '../schema/message.js'
import type { ServiceSpec } from '../service.js'
import { stackLabel } from '../stacks/stack.js'

/**
 * The services whose namespaces a container joins, as with `network_mode: service:vpn`. Each has its name in the stack's
 * file, so a copy of the stack under another name joins its own services.
 */
export const sharedNamespaces = message('SharedNamespaces', {
  network: field(1, 'Network', text),
  pid: field(2, 'Pid', text),
  ipc: field(3, 'Ipc', text),
  /** The container starts only once theirs are healthy, so that it sends nothing before a VPN is up. */
  awaitsHealth: field(4, 'AwaitsHealth', flag),
})

/** On a service whose network others join. Its tasks wait for no port, because the others may be the ones to open it. */
export const sharedNetworkLabel = 'skep.shared-network'

export const namespaceKinds = ['network', 'pid', 'ipc'] as const
export type NamespaceKind = (typeof namespaceKinds)[number]

/** A service's spec, or a task's spec with the labels of its service. */
type Joiner = Pick<ServiceSpec, 'labels' | 'task'>

/** The full name of the service whose namespace of this kind a spec joins. */
export function namespaceOwnerOf({ labels, task }: Joiner, kind: NamespaceKind): string | undefined {
  const name = task.container?.sharedNamespaces?.[kind]
  return name ? `${labels[stackLabel] ?? ''}_${name}` : undefined
}

/** The full names of the services whose namespaces a spec joins, each once. */
export function sharedNamespacesOf(spec: Joiner): string[] {
  if (!spec.task.container?.sharedNamespaces) return []
  return [...new Set(namespaceKinds.flatMap((kind) => namespaceOwnerOf(spec, kind) ?? []))]
}
