import {
  EndpointMode,
  PublishMode,
  type EndpointSpec,
  type NetworkAttachmentConfig,
  type Service,
  type TaskSpec,
} from '#model/service.js'
import type { Network } from '#model/network.js'

/** Networks that every node has by itself: nothing is allocated on them. */
const nodeLocalDrivers = new Set(['host', 'bridge', 'none', 'null', 'macvlan', 'ipvlan'])

/** Whether the allocator gives out addresses on the network. A plugin may leave that to each node. */
export function isAllocated({ spec, ipam }: Network): boolean {
  return spec.scope !== 'local' && !nodeLocalDrivers.has(spec.driver.name) && ipam?.configs.length !== 0
}

/** Whether the network has its subnets and identifier. */
export function isReady(network: Network): boolean {
  return !isAllocated(network) || (network.driverState !== undefined && network.ipam !== undefined)
}

export function endpointSpecOf(service: Pick<Service, 'spec'>): EndpointSpec {
  return service.spec.endpoint ?? { mode: EndpointMode.vip, ports: [] }
}

/** Whether the service publishes a port on every node. */
export function publishesIngress(spec: EndpointSpec): boolean {
  return spec.ports.some((port) => port.publishMode === PublishMode.ingress)
}

/** The networks that a task joins, as its spec names them. Clients of Docker's API before 1.25 name them in the service. */
export function attachmentConfigs(
  task: TaskSpec,
  service: Pick<Service, 'spec'> | undefined,
): readonly NetworkAttachmentConfig[] {
  return task.networks.length > 0 ? task.networks : (service?.spec.networks ?? [])
}

/**
 * The networks on which a service needs a virtual IP: its own when its mode is `vip`, and the ingress network when it
 * publishes a port there. `find` looks up a network by id or name.
 */
export function virtualIpNetworks(
  service: Pick<Service, 'spec'>,
  find: (target: string) => Network | undefined,
  ingress: Network | undefined,
): Network[] {
  const spec = endpointSpecOf(service)
  const networks = new Map<string, Network>()
  if (spec.mode === EndpointMode.vip) {
    for (const { target } of attachmentConfigs(service.spec.task, service)) {
      const network = find(target)
      if (network && isAllocated(network)) networks.set(network.id, network)
    }
  }
  if (ingress && publishesIngress(spec)) networks.set(ingress.id, ingress)
  return [...networks.values()]
}
