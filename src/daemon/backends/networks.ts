import { rfc3339 } from '#base/clock.js'
import { kindOf } from '#base/errors.js'
import type { Network as NetworkJson } from '#model/engine-api/network.js'
import type { NetworkCreateBody, NetworksBackend } from '#api/networks/backend.js'
import type { ClusterView } from './cluster-view.js'
import type { Engine } from '#engine/containers/engine.js'
import type { NetworkController } from '#engine/network/controller.js'
import { checkOnHost } from '#engine/network/host-subnets.js'
import type { Network, NetworkDetails, NetworkSpec, Subnet } from '#engine/network/types.js'
import { bridgeWarnings } from '#model/networks/bridge-warnings.js'
import { ipv4First } from '#model/networks/subnet.js'

/** This host's networks in the format of the Engine API. */
export function networksBackend(networks: NetworkController, engine: Engine, view: ClusterView): NetworksBackend {
  const describeNetwork = (ref: string): Pick<Network, 'id' | 'name' | 'driver'> => {
    try {
      return networks.inspect(ref)
    } catch (thrown) {
      if (kindOf(thrown) === 'notFound') return { id: ref, name: ref, driver: 'overlay' }
      throw thrown
    }
  }
  return {
    rows: (networkId, ask) => view.rows(networkId, ask),
    problems: (networkId) => view.troublesOf(networkId),
    trace: (request, node) => (node === undefined ? view.trace(request) : view.traceFrom(node, request)),
    checkConfiguration: async (body) => networks.networks.checkForCluster(specOf(body)),
    isGlobalDriver: (name) => networks.isGlobalDriver(name),
    checkSubnets: async (subnets) => {
      // The managers know which overlay networks are about to give their subnets up.
      const overlays = networks.networks.all().filter(({ driver }) => driver === 'overlay')
      const bridges = overlays.flatMap((network) => networks.networks.bridgeOf(network) ?? [])
      checkOnHost(networks.kernel.links, subnets, bridges)
    },
    list: async () => networks.list().map((network) => encodeDetails(networks.inspect(network.id))),
    inspect: async (ref) => encodeDetails(networks.inspect(ref)),
    create: async (body) => {
      const created = await networks.createNetwork(specOf(body))
      engine.events.publish('network', 'create', created.id, { name: created.name, type: created.driver })
      return { Id: created.id, Warning: bridgeWarnings(created).join('; ') }
    },
    remove: async (ref) => {
      const { id, name, driver } = networks.inspect(ref)
      await networks.removeNetwork(id)
      engine.events.publish('network', 'destroy', id, { name, type: driver })
    },
    connect: async (ref, container, endpoint) => {
      await engine.connectNetwork(container, ref, endpoint)
      // For a stopped container, only the managers may know a network of the swarm.
      const { id, name, driver } = describeNetwork(ref)
      engine.events.publish('network', 'connect', id, { container: engine.find(container).id, name, type: driver })
    },
    disconnect: async (ref, container, _force) => {
      const { id, name, driver } = describeNetwork(ref)
      await engine.disconnectNetwork(container, ref)
      engine.events.publish('network', 'disconnect', id, { container: engine.find(container).id, name, type: driver })
    },
    // As in Docker, networks take no space.
    publishPruneEvent: () => engine.events.publish('network', 'prune', '', { reclaimed: '0' }),
  }
}

function specOf(body: NetworkCreateBody): NetworkSpec {
  return {
    name: body.Name ?? '',
    ...(body.Driver !== undefined && body.Driver !== '' && { driver: body.Driver }),
    ...(body.Internal !== undefined && { internal: body.Internal }),
    ...(body.EnableIPv4 !== undefined && { enableIpv4: body.EnableIPv4 }),
    ...(body.EnableIPv6 !== undefined && { enableIpv6: body.EnableIPv6 }),
    ...(body.Attachable !== undefined && { attachable: body.Attachable }),
    ...(body.Ingress !== undefined && { ingress: body.Ingress }),
    ...(body.Options && { options: body.Options }),
    ...(body.Labels && { labels: body.Labels }),
    ...(body.ConfigOnly && { configOnly: true }),
    ...(body.ConfigFrom?.Network && { configFrom: body.ConfigFrom.Network }),
    ...(body.IPAM && {
      ipam: {
        ...(body.IPAM.Driver !== undefined && { driver: body.IPAM.Driver }),
        ...(body.IPAM.Options && { options: body.IPAM.Options }),
        config: (body.IPAM.Config ?? []).map(({ Subnet, IPRange, Gateway, AuxiliaryAddresses }) => ({
          ...(Subnet && { subnet: Subnet }),
          ...(IPRange && { ipRange: IPRange }),
          ...(Gateway && { gateway: Gateway }),
          ...(AuxiliaryAddresses && { auxiliaryAddresses: AuxiliaryAddresses }),
        })),
      },
    }),
  }
}

/** The IPAM driver `null` leaves addresses to the network's driver. Docker shows that as a subnet of all addresses. */
function subnetsToShow({ ipam, enableIpv4, enableIpv6, configOnly }: Network): Subnet[] {
  if (ipam.driver !== 'null' || configOnly) return ipv4First(ipam.config)
  const subnets = [...(enableIpv4 ? ['0.0.0.0/0'] : []), ...(enableIpv6 ? ['::/0'] : [])]
  return subnets.map((subnet) => ({ subnet, gateway: '', auxiliaryAddresses: {} }))
}

function encodeNetwork(network: Network): NetworkJson {
  return {
    Name: network.name,
    Id: network.id,
    Created: rfc3339(network.createdMs),
    Scope: network.scope,
    Driver: network.driver,
    EnableIPv4: network.enableIpv4,
    EnableIPv6: network.enableIpv6,
    IPAM: {
      Driver: network.ipam.driver,
      // Null means not given, which clients distinguish.
      Options: Object.keys(network.ipam.options).length > 0 ? network.ipam.options : null,
      Config: subnetsToShow(network).map(({ subnet, ipRange, gateway, auxiliaryAddresses }) => ({
        Subnet: subnet,
        ...(ipRange !== undefined && { IPRange: ipRange }),
        ...(gateway !== '' && { Gateway: gateway }),
        ...(Object.keys(auxiliaryAddresses).length > 0 && { AuxiliaryAddresses: auxiliaryAddresses }),
      })),
    },
    Internal: network.internal,
    Attachable: network.attachable,
    Ingress: network.ingress,
    ConfigFrom: { Network: network.configFrom ?? '' },
    ConfigOnly: network.configOnly ?? false,
    Containers: {},
    Options: network.options,
    Labels: network.labels,
  }
}

function encodeDetails(network: NetworkDetails): NetworkJson {
  return {
    ...encodeNetwork(network),
    Containers: Object.fromEntries(
      Object.entries(network.containers).map(([id, member]) => [
        id,
        {
          Name: member.name,
          EndpointID: member.endpointId,
          MacAddress: member.macAddress,
          IPv4Address: member.ipv4Address,
          IPv6Address: member.ipv6Address,
        },
      ]),
    ),
  }
}
