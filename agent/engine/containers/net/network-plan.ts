import { invalid } from '#base/errors.js'
import type { ContainerConfig, HostConfig } from '#model/engine-api/container.js'
import type { EndpointSettings as ApiEndpointSettings } from '#model/engine-api/network.js'
import { notOfHost, sharedNamespace } from '../../network/endpoint-plan.js'
import { predefinedNames } from '../../network/predefined.js'
import { isAddress } from '#model/networks/address-text.js'
import { containsAddress, parseSubnet } from '#model/networks/subnet.js'
import type {
  EndpointSettings,
  ExposedPort,
  OwnAddressing,
  PortBinding,
  Protocol,
  SandboxMode,
} from '../../network/types.js'
import type { ContainerRecord, NetworksOfContainer } from '../container-record.js'
import { parseLink } from './links.js'

/** The networks to connect to, the main one first, with their settings. */
export interface NetworkPlan {
  mode: SandboxMode
  connections: { network: string; settings: EndpointSettings }[]
  bindings: PortBinding[]
}

/** `idOf` finds the container of `--network container:REF`. Throws its errors, and `invalid`. */
export function planNetwork(record: ContainerRecord, idOf: (ref: string) => string): NetworkPlan {
  const { hostConfig, config } = record
  const named = hostConfig.NetworkMode || 'default'
  if (named.startsWith('container:')) {
    return {
      mode: { kind: 'container', containerId: idOf(named.slice('container:'.length)) },
      connections: [],
      bindings: [],
    }
  }
  const networks = Object.keys(record.networks)
  checkTogether(hostConfig, networks)
  const kind = named === 'host' ? named : networks.includes('none') ? 'none' : 'own'
  const connections = Object.entries(record.networks).map(([network, settings]) => ({
    network,
    settings: endpointSettings(record, network, settings),
  }))
  return { mode: { kind }, connections, bindings: kind === 'host' ? [] : portBindings(config, hostConfig) }
}

/**
 * The networks of a new container. If a client names endpoints, it names all of them. The network of `NetworkMode`,
 * which many clients leave out, is only added if it is among them. `nameOf` returns the name of a network from its name
 * or id. Throws `invalid` for a MAC address that belongs to none of them.
 */
export function chooseNetworks(
  { MacAddress, NetworkDisabled }: Pick<ContainerConfig, 'MacAddress' | 'NetworkDisabled'>,
  hostConfig: HostConfig,
  endpoints: Readonly<Record<string, ApiEndpointSettings | null>>,
  nameOf: (ref: string) => string,
): NetworksOfContainer {
  if (NetworkDisabled || hostConfig.NetworkMode?.startsWith('container:')) return {}
  const main = nameOf(mainNetwork(hostConfig))
  const asked = Object.entries(endpoints).map(([ref, settings]): [string, ApiEndpointSettings] => [
    nameOf(ref === 'default' ? 'bridge' : ref),
    settings ?? {},
  ])
  const networks: NetworksOfContainer =
    asked.length === 0
      ? { [main]: {} }
      : Object.fromEntries(asked.sort(([a], [b]) => Number(b === main) - Number(a === main)))
  if (!MacAddress) return networks
  // Older clients send one address for the container.
  const mainEndpoint = networks[main] ?? (asked.length === 1 ? asked[0]?.[1] : undefined)
  if (!mainEndpoint)
    throw invalid('HostConfig.NetworkMode must match the identity of a network in NetworkSettings.Networks')
  mainEndpoint.MacAddress ||= MacAddress
  return networks
}

/** The network of `--network`. The default is `bridge`. */
export function mainNetwork(hostConfig: HostConfig): string {
  const mode = hostConfig.NetworkMode || 'default'
  return mode === 'default' ? 'bridge' : mode
}

/** The predefined networks have no container names. */
export function hasNames(network: string): boolean {
  return network !== 'default' && !predefinedNames.includes(network)
}

/** Throws `invalid`, with Docker's texts, for networks that a container cannot combine. */
export function checkTogether({ NetworkMode: mode = '' }: HostConfig, networks: readonly string[]): void {
  if (mode.startsWith('container:') || (mode === 'host' && networks.some((name) => name !== 'host')))
    throw invalid(sharedNamespace)
  if (mode !== 'host' && networks.includes('host')) throw invalid(notOfHost)
  if (networks.includes('none') && networks.length > 1)
    throw invalid('container cannot be connected to multiple networks with one of the networks in private (none) mode')
}

/**
 * Throws `invalid`, with Docker's texts, for names and addresses that a container cannot have on a network. `subnets`
 * are the network's subnets, or undefined if this host does not know it.
 */
export function checkEndpoint(
  network: string,
  { Aliases, IPAMConfig: ipam }: ApiEndpointSettings,
  subnets?: readonly string[],
): void {
  const refuse = (reason: string): Error => invalid(`invalid endpoint settings:\n${reason}`)
  const addresses = [ipam?.IPv4Address, ipam?.IPv6Address].flatMap((address) => address || [])
  if (!hasNames(network)) {
    if (Aliases?.length) throw refuse('network-scoped aliases are only supported for user-defined networks')
    if (addresses.length > 0) throw refuse('user-specified IP address is supported on user-defined networks only')
  }
  const foreign = ipam?.LinkLocalIPs?.find((address) => !isLinkLocal(address))
  if (foreign !== undefined)
    throw refuse(`invalid link-local IP address: ${foreign}: give one in 169.254.0.0/16 or fe80::/10`)
  const outside = addresses.find((address) => subnets?.every((one) => !containsAddress(parseSubnet(one), address)))
  if (outside !== undefined) throw refuse(`no configured subnet contains IP address ${outside}`)
}

const linkLocalPrefixes = ['169.254.0.0/16', 'fe80::/10'].map(parseSubnet)

export function isLinkLocal(address: string): boolean {
  return isAddress(address) && linkLocalPrefixes.some((prefix) => containsAddress(prefix, address))
}

/** Whether `--sysctl` turns IPv6 off for the interface on this network. As in Docker, `eth0` means the main network. */
function isIpv6Disabled({ hostConfig, networks }: ContainerRecord, network: string): boolean {
  const interfaces = Object.keys(networks)[0] === network ? ['all', 'eth0'] : ['all']
  return interfaces.some((name) => Number(hostConfig.Sysctls?.[`net.ipv6.conf.${name}.disable_ipv6`] ?? 0) !== 0)
}

/**
 * The settings to connect the container to one network. On user-defined networks, its short id and host name are names
 * too.
 */
export function endpointSettings(
  record: ContainerRecord,
  network: string,
  asked: ApiEndpointSettings,
): EndpointSettings {
  const { IPAMConfig: ipam } = asked
  const hostname = record.config.Hostname ?? ''
  const given = hasNames(network) ? [record.id.slice(0, 12), hostname].filter((name) => name !== '') : []
  const linkLocalAddresses = ipam?.LinkLocalIPs ?? []
  return {
    containerName: record.name,
    aliases: [...new Set([...(asked.Aliases ?? []), ...given])],
    ...(asked.Links?.length && {
      links: Object.fromEntries(asked.Links.map(parseLink).map(({ name, alias }) => [alias, name])),
    }),
    ...linksAndPorts(record, network, asked),
    ...ownAddressing(record, asked, given),
    ...(ipam?.IPv4Address && { ipv4Address: ipam.IPv4Address }),
    ...(ipam?.IPv6Address && { ipv6Address: ipam.IPv6Address }),
    ...(isIpv6Disabled(record, network) && { ipv6Disabled: true }),
    ...(linkLocalAddresses.length > 0 && { linkLocalAddresses }),
    ...(asked.MacAddress && { macAddress: asked.MacAddress }),
    ...(asked.GwPriority && { gatewayPriority: asked.GwPriority }),
    ...(asked.DriverOpts && { driverOptions: asked.DriverOpts }),
  }
}

function ownAddressing(
  { hostConfig }: ContainerRecord,
  { Skep: { Role: role, OwnNames: names } = {} }: ApiEndpointSettings,
  hostnames: readonly string[],
): OwnAddressing {
  return {
    ...(role && { role }),
    ...(role === 'main' && Object.keys(hostConfig.PortBindings ?? {}).length > 0 && { hasHostPorts: true }),
    ...(names && { ownNames: [...names, ...hostnames].map((name) => name.toLowerCase()) }),
  }
}

/**
 * The links on networks with isolated containers: the containers whose ports it reaches, and its own ports for those
 * linked to it.
 */
function linksAndPorts(
  { config, links = [] }: ContainerRecord,
  network: string,
  { Links }: ApiEndpointSettings,
): Pick<EndpointSettings, 'linkedTo' | 'exposedPorts'> {
  const linkedTo =
    network === 'bridge'
      ? links.map(({ containerId }) => containerId)
      : (Links ?? []).map((link) => parseLink(link).name)
  const exposedPorts = Object.keys(config.ExposedPorts ?? {}).map(parsePort)
  return { ...(linkedTo.length > 0 && { linkedTo }), ...(exposedPorts.length > 0 && { exposedPorts }) }
}

/** `PortBindings`, and with `--publish-all` also all other exposed ports. Throws `invalid`. */
export function portBindings(config: ContainerConfig, hostConfig: HostConfig): PortBinding[] {
  const bindings = Object.entries(hostConfig.PortBindings ?? {}).flatMap(([port, hosts]) => {
    const parsed = parsePort(port)
    const list: NonNullable<typeof hosts> = hosts && hosts.length > 0 ? hosts : [{}]
    return list.map(({ HostIp, HostPort, Skep }) => ({
      ...parsed,
      ...(HostIp && { hostIp: HostIp }),
      ...(HostPort && { hostPort: HostPort }),
      ...(Skep && { restriction: { allowedSubnets: Skep.Allow ?? [] } }),
    }))
  })
  if (!hostConfig.PublishAllPorts) return bindings
  const bound = new Set(bindings.map((binding) => `${binding.containerPort}/${binding.protocol}`))
  const exposed = Object.keys(config.ExposedPorts ?? {}).map(parsePort)
  return [...bindings, ...exposed.filter((port) => !bound.has(`${port.containerPort}/${port.protocol}`))]
}

/** Parses `80/tcp`, `53/udp` or `80`. */
export function parsePort(text: string): ExposedPort {
  const port = readPort(text)
  if (!port) throw invalid(`invalid port specification: "${text}"`)
  return port
}

/** Undefined for anything but a port. */
export function readPort(text: string): ExposedPort | undefined {
  const match = /^(\d{1,5})(?:\/(tcp|udp|sctp))?$/i.exec(text)
  const containerPort = Number(match?.[1])
  if (!match || containerPort > 65_535) return undefined
  return { containerPort, protocol: (match[2]?.toLowerCase() ?? 'tcp') as Protocol }
}
