import { rfc3339 } from '#base/clock.js'
import type { SwarmIpam, SwarmNetwork } from '#model/engine-api/extensions.js'
import type { Network as NetworkJson, NetworkServiceInfo, PeerInfo } from '#model/engine-api/network.js'
import { askedIpam, type IpamConfig, type Network, type NetworkSpec } from '#model/network.js'
import { driver as driverSchema, type Driver } from '#model/object.js'
import type { NetworkEndpoint, NetworkRows } from '#model/networks/network-table.js'
import { ipv4First } from '#model/networks/subnet.js'
import { encodeMeta, omitEmpty } from '../encode.js'
import type { NetworkCreateBody } from './backend.js'
import { atLeast, type ApiVersion } from '../versions.js'

/** A cluster network in the output of `GET /networks`. */
export function encodeClusterNetwork(network: Network): NetworkJson {
  const { spec } = network
  const ipam = askedIpam(network) ?? spec.ipam
  return {
    Name: spec.name,
    Id: network.id,
    Created: rfc3339(network.meta.createdAtMs),
    Scope: 'swarm',
    Driver: network.driverState?.name ?? spec.driver.name,
    EnableIPv4: true,
    EnableIPv6: spec.ipv6Enabled,
    IPAM: {
      Driver: ipam === undefined || ipam.driver.name === '' ? 'default' : ipam.driver.name,
      Options: ipam?.driver.options ?? {},
      Config: ipv4First(ipam?.configs ?? []).map((config) => ({
        ...omitEmpty({
          Subnet: config.subnet,
          IPRange: config.range,
          Gateway: config.gateway,
          AuxiliaryAddresses: config.auxAddresses,
        }),
      })),
    },
    Internal: spec.internal,
    Attachable: spec.attachable,
    Ingress: spec.ingress,
    ConfigFrom: { Network: spec.configFrom },
    ConfigOnly: false,
    Containers: {},
    Options: network.driverState?.options ?? spec.driver.options,
    Labels: spec.labels,
    Peers: null,
  }
}

/** A cluster network as part of a task. */
export function encodeSwarmNetwork(network: Network): SwarmNetwork {
  const { spec } = network
  const ipam = askedIpam(network)
  return {
    ...encodeMeta(network.id, network.meta),
    Spec: {
      Name: spec.name,
      Labels: spec.labels,
      ...(spec.driver.name !== '' && { DriverConfiguration: driverSchema.toJson(spec.driver) }),
      ...omitEmpty({
        IPv6Enabled: spec.ipv6Enabled,
        Internal: spec.internal,
        Attachable: spec.attachable,
        Ingress: spec.ingress,
      }),
      ...(spec.ipam && { IPAMOptions: encodeIpam(spec.ipam) }),
      ...omitEmpty({ Scope: spec.scope }),
    },
    ...(network.driverState && { DriverState: driverSchema.toJson(network.driverState) }),
    ...(ipam && { IPAMOptions: encodeIpam(ipam) }),
  }
}

function encodeIpam({ driver, configs }: { driver: Driver; configs: IpamConfig[] }): SwarmIpam {
  return {
    Driver: driverSchema.toJson(driver),
    ...omitEmpty({
      Configs: configs.map((config) =>
        omitEmpty({ Subnet: config.subnet, Range: config.range, Gateway: config.gateway }),
      ),
    }),
  }
}

/** The spec of a cluster network from the body of `POST /networks/create`. */
export function decodeNetworkSpec(body: NetworkCreateBody): NetworkSpec {
  const { IPAM: ipam } = body
  return {
    name: body.Name ?? '',
    labels: body.Labels ?? {},
    driver: {
      name: body.Driver || (body.ConfigFrom?.Network ? 'bridge' : 'overlay'),
      options: body.Options ?? {},
    },
    ipv6Enabled: body.EnableIPv6 ?? false,
    internal: body.Internal ?? false,
    attachable: body.Attachable ?? false,
    ingress: body.Ingress ?? false,
    ...(ipam && {
      ipam: {
        driver: {
          name: ipam.Driver === undefined || ipam.Driver === '' ? 'default' : ipam.Driver,
          options: ipam.Options ?? {},
        },
        configs: (ipam.Config ?? []).map((config) => ({
          subnet: config.Subnet ?? '',
          range: config.IPRange ?? '',
          gateway: config.Gateway ?? '',
          auxAddresses: config.AuxiliaryAddresses ?? {},
        })),
      },
    }),
    scope: 'swarm',
    configFrom: body.ConfigFrom?.Network ?? '',
  }
}

/** Docker numbers its load balancers from here on each node. The number has no other meaning. */
const balancerFirst = 256

/** `Peers` of a network: its nodes. */
export function encodePeers({ peers }: NetworkRows): PeerInfo[] {
  return peers.map(({ nodeId, hostname, address }) => ({ Name: `${hostname}-${nodeId.slice(0, 12)}`, IP: address }))
}

/**
 * `Services` of `network inspect --verbose`, by name, with their virtual IPs, ports and tasks. Containers without a
 * service have an empty name, as in Docker. Source of the format: `ServiceInfo` of Docker's Go client
 * (`api/types/network`).
 */
export function encodeVerbose(network: NetworkJson, rows: NetworkRows, version: ApiVersion): NetworkJson {
  // Go's texts for a missing address. Since 1.52 its client parses a `netip.Addr`, and fails on the older text.
  const noAddress = atLeast(version, '1.52') ? '' : '<nil>'
  const hosts = new Map(rows.endpoints.map(({ nodeId, nodeAddress }) => [nodeId as string, nodeAddress]))
  const tasksOf = (serviceId: string): NetworkServiceInfo['Tasks'] =>
    rows.endpoints
      .filter((endpoint) => endpoint.serviceId === serviceId)
      .sort(byName)
      .map((endpoint) => encodeTask(endpoint, hosts.get(endpoint.nodeId) ?? ''))
  const services = [...rows.services].sort((a, b) => (a.name < b.name ? -1 : 1))
  const entries = services.map((service, at): [string, NetworkServiceInfo] => [
    service.name,
    {
      VIP: service.virtualIp || service.virtualIpv6 || noAddress,
      Ports: service.ports.map(({ targetPort, publishedPort }) => `Target: ${targetPort}, Publish: ${publishedPort}`),
      LocalLBIndex: balancerFirst + at,
      Tasks: tasksOf(service.serviceId),
    },
  ])
  const alone = tasksOf('')
  if (alone.length > 0) entries.unshift(['', { VIP: noAddress, Ports: [], LocalLBIndex: 0, Tasks: alone }])
  return { ...network, Services: Object.fromEntries(entries) }
}

function encodeTask(
  { taskId, taskName, addresses }: NetworkEndpoint,
  host: string,
): NetworkServiceInfo['Tasks'][number] {
  return { Name: taskName, EndpointID: taskId, EndpointIP: addresses[0] ?? '', Info: { 'Host IP': host } }
}

function byName(a: NetworkEndpoint, b: NetworkEndpoint): number {
  return a.taskName < b.taskName ? -1 : 1
}
