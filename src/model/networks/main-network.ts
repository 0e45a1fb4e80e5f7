/*
 * Under Compose, a container's names are its own address, and its published ports arrive there. A task has an address for
 * each way in, so a task of `skep deploy` has those led to its address on its main network.
 */
import type { ContainerInspectResponse } from '../engine-api/container.js'
import { isHttpNetwork } from '../http/http-network.js'
import type { NetworkAttachment, Task } from '../task.js'

/** Whether the network only carries published ports or routes. */
export function isEntry({ network: { spec } }: NetworkAttachment): boolean {
  return spec.ingress || isHttpNetwork(spec)
}

/** The network that the task's name server asks first. Undefined unless it is a task of `skep deploy`. */
export function mainAttachmentOf({ networks, hasDefaults }: Task): NetworkAttachment | undefined {
  const own = hasDefaults ? networks.filter((attachment) => !isEntry(attachment)) : []
  return own.sort((a, b) => (b.gatewayPriority ?? 0) - (a.gatewayPriority ?? 0))[0]
}

/** The IPv4 address of a task's container on its main network. Undefined if it has none. */
export function mainAddressOf({ NetworkSettings: settings }: ContainerInspectResponse): string | undefined {
  const main = Object.values(settings?.Networks ?? {}).find((endpoint) => endpoint?.Skep?.Role === 'main')
  return main?.IPAddress || undefined
}
