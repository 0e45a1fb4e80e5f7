import type { ContainerConnections } from './container-connections.js'
import type { LinkedContainers } from './drivers/bridge/linked-containers.js'
import type { EndpointTable } from './endpoint-table.js'
import type { Networks } from './networks.js'
import type { Part } from './repairs.js'
import { gatewayNetworkName } from './predefined.js'

export interface NetworkPartsDeps {
  networks: Networks
  endpoints: EndpointTable
  connections: ContainerConnections
  linked: LinkedContainers
}

/** A part for the devices of each network on this host. A network may be removed before its part's turn. */
export function listNetworkParts(deps: NetworkPartsDeps): Part[] {
  const { networks, endpoints } = deps
  return networks.all().map(({ id, name }) => ({
    key: `devices of network ${id}`,
    trouble: `network ${name} is damaged`,
    network: name,
    // The containers of all overlay networks use the gateway network.
    ...(name !== gatewayNetworkName && { networkId: id }),
    findDrift: () => {
      const network = networks.getUnlessLeaving(id)
      return network && networks.driverOf(network).findDrift?.(network, endpoints.ofNetwork(id))
    },
    applyAll: () => repairNetwork(deps, id),
  }))
}

function repairNetwork({ networks, endpoints, connections, linked }: NetworkPartsDeps, id: string): void {
  const network = networks.getUnlessLeaving(id)
  if (!network) return
  const failures: unknown[] = []
  for (const endpoint of networks.driverOf(network).repair?.(network, endpoints.ofNetwork(id)) ?? []) {
    try {
      connections.rejoin(network, endpoint)
    } catch (thrown) {
      // The other containers still get their interfaces.
      failures.push(thrown)
    }
  }
  linked.restore(network)
  if (failures.length > 0) throw failures[0]
}
