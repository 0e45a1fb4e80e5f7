import { isAddress, isMacAddress } from '#model/networks/address-text.js'
import type { ContainerConfig, HostConfig } from '#model/engine-api/container.js'
import type { EndpointSettings } from '#model/engine-api/network.js'
import { readablePorts } from '#engine/containers/config-merge.js'
import type { ContainerRecord, NetworksOfContainer } from '#engine/containers/container-record.js'
import { isLinkLocal, mainNetwork } from '#engine/containers/net/network-plan.js'
import { withSwapLimit } from '#engine/containers/resource-changes.js'

/** A record from any release. */
export type StoredRecord = Omit<ContainerRecord, 'networks'> & {
  networks?: NetworksOfContainer
  /** Before `networks` existed: the client's networks by name or id. The network of `NetworkMode` was added. */
  networking?: Record<string, EndpointSettings | null>
  /** Before `networks` existed: whether the network of `NetworkMode` was disconnected by the user. */
  leftMainNetwork?: true
}

export function upgradeContainer(stored: StoredRecord): ContainerRecord {
  return withFirstStart(withSwap(withLinkLocalOnly(withNetworks(stored))))
}

/** Up to 0.4.0, only the last start was noted. The program cannot have run before its container was created. */
function withFirstStart(record: ContainerRecord): ContainerRecord {
  const { state, createdMs } = record
  if (state.firstStartedMs !== undefined || state.startedMs === 0) return record
  return { ...record, state: { ...state, firstStartedMs: Math.min(createdMs, state.startedMs) } }
}

/** The first records have a memory limit without the swap limit that their containers got. */
function withSwap(record: ContainerRecord): ContainerRecord {
  const hostConfig = withSwapLimit(record.hostConfig)
  return hostConfig === record.hostConfig ? record : { ...record, hostConfig }
}

/** 0.1.0 stored any address as a link-local one, and used none. */
function withLinkLocalOnly(record: ContainerRecord): ContainerRecord {
  let { networks } = record
  for (const [name, settings] of Object.entries(networks)) {
    const addresses = settings.IPAMConfig?.LinkLocalIPs ?? []
    if (addresses.every(isLinkLocal)) continue
    const IPAMConfig = { ...settings.IPAMConfig, LinkLocalIPs: addresses.filter(isLinkLocal) }
    networks = { ...networks, [name]: { ...settings, IPAMConfig } }
  }
  return networks === record.networks ? record : { ...record, networks }
}

function withNetworks(stored: StoredRecord): ContainerRecord {
  if (stored.networks) return stored as ContainerRecord
  const { networking = {}, leftMainNetwork, ...record } = stored
  const networks = formerNetworks(record, networking, leftMainNetwork ?? false)
  return {
    ...record,
    config: { ...record.config, ExposedPorts: readablePorts(record.config.ExposedPorts) },
    hostConfig: readableHostConfig(record.hostConfig),
    networks: Object.fromEntries(
      Object.entries(networks).map(([name, settings]) => [name, readableEndpoint(settings)]),
    ),
  }
}

function formerNetworks(
  { config, hostConfig, endpoints }: { config: ContainerConfig } & Pick<StoredRecord, 'hostConfig' | 'endpoints'>,
  networking: Record<string, EndpointSettings | null>,
  leftMainNetwork: boolean,
): NetworksOfContainer {
  if (hostConfig.NetworkMode?.startsWith('container:')) return {}
  const main = mainNetwork(hostConfig)
  const asked = Object.entries(networking).filter(([ref]) => ref !== 'default')
  const all = leftMainNetwork ? asked : [[main, networking[main] ?? networking['default'] ?? {}] as const, ...asked]
  // The name that the last start found for an id.
  const nameOf = (ref: string): string =>
    (
      endpoints.find(({ networkName }) => networkName === ref) ??
      endpoints.find(({ networkId }) => networkId.startsWith(ref))
    )?.networkName ?? ref
  return Object.fromEntries(
    all.map(([ref, settings]) => {
      const MacAddress = settings?.MacAddress || (ref === main ? config.MacAddress : undefined)
      return [nameOf(ref), { ...settings, ...(MacAddress && { MacAddress }) }]
    }),
  )
}

/**
 * Older releases accepted any text as an address, and Docker's clients cannot read a list with such a container. Drop
 * the invalid values: they had no effect, or prevented the container's start.
 */
function readableHostConfig(hostConfig: HostConfig): HostConfig {
  const { Dns, PortBindings } = hostConfig
  return {
    ...hostConfig,
    ...(Dns && { Dns: Dns.filter(isAddress) }),
    ...(PortBindings && {
      // Without its address, a port would be open to everybody. Without any host port, a free one is chosen.
      PortBindings: Object.fromEntries(
        Object.entries(PortBindings).flatMap(([port, hosts]) => {
          const readable = hosts?.filter(({ HostIp }) => !HostIp || isAddress(HostIp))
          return hosts?.length && !readable?.length ? [] : [[port, readable ?? null]]
        }),
      ),
    }),
  }
}

function readableEndpoint({ IPAMConfig: ipam, MacAddress = '', ...settings }: EndpointSettings): EndpointSettings {
  const { IPv4Address = '', IPv6Address = '', LinkLocalIPs } = ipam ?? {}
  return {
    ...settings,
    ...(isMacAddress(MacAddress) && { MacAddress }),
    ...(ipam && {
      IPAMConfig: {
        ...(isAddress(IPv4Address) && { IPv4Address }),
        ...(isAddress(IPv6Address) && { IPv6Address }),
        ...(LinkLocalIPs && { LinkLocalIPs: LinkLocalIPs.filter(isAddress) }),
      },
    }),
  }
}
