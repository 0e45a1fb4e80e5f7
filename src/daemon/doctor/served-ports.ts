import { anyAddress, familyOf } from '#base/ip-family.js'
import type { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import { ingressDevice } from '#engine/network/firewall/ingress-marks.js'
import type { ServedPort } from '#model/firewall/port-gaps.js'
import { boundAddressOf, familiesOf } from '#model/networks/port-access.js'

const families = [4, 6] as const

/** The ports of the routing mesh that are open to everybody on this node, and who takes their connections. */
export function listMeshPorts(tables: ClusterTables): ServedPort[] {
  const ingress = [...tables.networks.values()].find(({ network }) => network.spec.ingress)
  if (!ingress) return []
  return [...ingress.services.values()].flatMap((service) => {
    const { serviceId, proxyProtocolPorts, sleep } = service
    const addresses = tables.backends(ingress.network.id, serviceId).flatMap((task) => task.addresses)
    return service.ports
      .filter(({ access }) => !access?.allowedSubnets.length)
      .filter(({ publishMode, publishedPort }) => publishMode === 'ingress' && publishedPort !== 0)
      .flatMap(({ protocol, publishedPort: port, targetPort, access }) =>
        familiesOf(access).flatMap((family): ServedPort[] => {
          // skepd takes the connection that wakes a service.
          const isRelayed = protocol === 'tcp' && (sleep !== undefined || proxyProtocolPorts.includes(port))
          const address = addresses.find((one) => familyOf(one) === family)
          if (!isRelayed && address === undefined) return []
          const target = { address: address ?? '', port: targetPort, device: ingressDevice }
          const hostIp = boundAddressOf(access) ?? anyAddress[family]
          return [{ protocol, port, hostIp, carrier: isRelayed ? 'relay' : 'kernel', target }]
        }),
      )
  })
}

export function listProxyPorts(ports: readonly number[]): ServedPort[] {
  return ports.flatMap((port) =>
    families.map(
      (family): ServedPort => ({
        protocol: 'tcp',
        port,
        hostIp: anyAddress[family],
        carrier: 'proxy',
        target: { address: '', port, device: '' },
      }),
    ),
  )
}
