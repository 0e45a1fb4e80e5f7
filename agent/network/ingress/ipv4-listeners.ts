import { isNetns } from '#engine/kernel/netns.js'
import { listListeningPorts } from '#engine/kernel/tcp-sockets.js'
import type { NetworkController } from '#engine/network/controller.js'
import { familiesOf } from '#model/networks/port-access.js'
import type { ClosedPort, ClusterTables } from '../tables/cluster-tables.js'

/**
 * On a host with IPv6 alone, the published ports of this node's tasks whose programs listen only on IPv4. The routing
 * mesh keeps a client's IP family, so no client of such a host gets through.
 */
export function findIpv4Listeners(controller: NetworkController, tables: ClusterTables): ClosedPort[] {
  const table = [...tables.networks.values()].find(({ network }) => network.spec.ingress)
  if (!table || !controller.networks.getUnlessLeaving(table.network.id)) return []
  const host = controller.kernel.state.read()
  if (host.hasDefaultRoute(4) || !host.hasDefaultRoute(6)) return []
  const members = Object.entries(controller.inspect(table.network.id).containers)
  const containerIds = new Map(members.map(([id, { name }]) => [name, id]))
  return [...table.endpoints.values()].flatMap(({ taskName, serviceId, serving, listening }) => {
    const netns = controller.sandbox(containerIds.get(taskName) ?? '')?.path
    const service = table.services.get(serviceId)
    if (netns === undefined || !serving || !service || !isNetns(netns)) return []
    const [ipv4, ipv6] = [listListeningPorts(netns, 4), listListeningPorts(netns, 6)]
    return (
      service.ports
        .filter(({ protocol, publishMode }) => protocol === 'tcp' && publishMode === 'ingress')
        // With the PROXY protocol, the daemon connects over IPv4.
        .filter(
          ({ publishedPort, access }) =>
            familiesOf(access).includes(6) && !service.proxyProtocolPorts.includes(publishedPort),
        )
        .filter(({ targetPort }) => ipv4.has(targetPort) && !ipv6.has(targetPort))
        // The daemon relays the clients of the ports that a task has reported.
        .filter(({ targetPort }) => !listening?.ipv4Only.includes(targetPort))
        .map(({ targetPort }) => ({ serviceId, serviceName: service.name, port: targetPort }))
    )
  })
}
