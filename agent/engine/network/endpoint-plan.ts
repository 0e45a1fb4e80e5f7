import { conflict, invalid, StatusError } from '#base/errors.js'
import { isMacAddress } from '#model/networks/address-text.js'
import { parseAddress } from '../kernel/address-bytes.js'
import type { EndpointAddresses } from './address-book.js'
import { askedInterfaceName, disablesIpv6, interfaceNameOption, interfaceSysctls } from './endpoint-options.js'
import { macOfHex, macOfIpv4, nextInterfaceName } from './endpoint.js'
import type { Endpoint, Sandbox, StoredNetwork } from './endpoint.js'
import type { EndpointSettings } from './types.js'

/** Refuses a connection that cannot work, with Docker's texts. `present` are the network's endpoints. */
export function checkConnect(
  sandbox: Sandbox,
  network: StoredNetwork,
  settings: EndpointSettings,
  present: readonly Endpoint[],
): void {
  const { mode, containerId } = sandbox
  const allowed = {
    own: network.driver !== 'host',
    host: network.driver === 'host',
    none: network.driver !== 'host',
    container: false,
  }
  if (!allowed[mode.kind]) throw invalid(network.driver === 'host' ? notOfHost : sharedNamespace)
  const named = network.driver === 'bridge' && present.some((one) => one.containerName === settings.containerName)
  if (named || present.some((one) => one.containerId === containerId)) {
    throw new StatusError(
      'forbidden',
      `endpoint with name ${settings.containerName} already exists in network ${network.name}`,
    )
  }
  if (network.name === 'bridge' && (settings.ipv4Address || settings.ipv6Address)) {
    throw invalid('user-specified IP address is supported on user-defined networks only')
  }
  if (network.driver === 'overlay' && !settings.ipv4Address && !settings.ipv6Address) {
    throw new StatusError(
      'forbidden',
      `cannot connect container ${settings.containerName} to network ${network.name}: its addresses come from the managers of the swarm`,
    )
  }
  if (settings.macAddress && !isMacAddress(settings.macAddress))
    throw invalid(`invalid MAC address: ${settings.macAddress}`)
  checkAddress(settings.ipv4Address, 4)
  checkAddress(settings.ipv6Address, 16)
  const name = askedInterfaceName(settings)
  if (name !== undefined && (!/^[a-zA-Z][a-zA-Z0-9_.-]{0,14}$/.test(name) || reservedNames.includes(name))) {
    throw invalid(
      `invalid ${interfaceNameOption}: "${name}": give a letter and up to 14 letters, digits, "-", "_" and ".", but none of ${reservedNames.join(', ')}`,
    )
  }
  interfaceSysctls(settings, '')
}

/** /proc/sys uses these names for settings of all interfaces. */
const reservedNames = ['lo', 'all', 'default']

/** Docker's texts for containers that cannot be on a network. */
export const notOfHost = 'cannot connect container to host network - container must be created in host network mode'
export const sharedNamespace =
  'container sharing network namespace with another container or host cannot be connected to any other network'

function checkAddress(address: string | undefined, bytes: number): void {
  if (!address) return
  try {
    if (parseAddress(address).length === bytes) return
  } catch {
    // The error below reports it.
  }
  throw invalid(`invalid IPv${bytes === 4 ? 4 : 6} address: ${address}`)
}

/** Throws `conflict` if the container already has an interface with the requested name. */
export function checkInterfaceName(network: StoredNetwork, settings: EndpointSettings, taken: readonly string[]): void {
  const name = askedInterfaceName(settings)
  if (name === undefined || !taken.includes(name)) return
  throw conflict(
    `cannot connect container ${settings.containerName} to network ${network.name}: error renaming interface to "${name}": file exists: give another ${interfaceNameOption}`,
  )
}

/** The parts of a new endpoint. */
export interface EndpointPlan {
  endpointId: string
  containerId: string
  network: StoredNetwork
  settings: EndpointSettings
  /** Whether the network isolates its containers, so that links matter. */
  isolatesContainers: boolean
  addresses: EndpointAddresses
  /** From the driver. An empty host name means that the endpoint has no devices. */
  devices: { containerPrefix: string; host: string }
  /** False if the driver assigns no MAC addresses. */
  hasMacs: boolean
  /** Whether the driver chooses a MAC address that the user leaves open. */
  choosesMac?: boolean
  /** Whether the driver needs no gateway. */
  routedByDevice: boolean
  /** Interface names that the container already has. */
  takenNames: readonly string[]
}

/** Throws `invalid` for a MAC address that the network's driver cannot assign. */
export function checkMac(
  { driver }: Pick<StoredNetwork, 'driver'>,
  { macAddress }: EndpointSettings,
  hasMacs: boolean,
): void {
  if (macAddress && !hasMacs) throw invalid(`${driver} interfaces do not support custom mac address assignment`)
}

/** Creates the record of a new endpoint. */
export function planEndpoint(plan: EndpointPlan): Endpoint {
  const { endpointId, containerId, network, settings, addresses, devices } = plan
  const hasDevices = devices.host !== ''
  const asked = settings.macAddress?.toLowerCase().replaceAll('-', ':')
  const ours = addresses.ipv4Address === '' ? macOfHex(endpointId) : macOfIpv4(addresses.ipv4Address)
  const derived = plan.choosesMac ? '' : ours
  const linkLocalAddresses = (settings.linkLocalAddresses ?? []).filter(
    (address) => !address.includes(':') || !disablesIpv6(settings),
  )
  return {
    endpointId,
    networkId: network.id,
    networkName: network.name,
    containerId,
    containerName: settings.containerName,
    aliases: [...(settings.aliases ?? [])],
    ...(settings.links && { links: { ...settings.links } }),
    ...(settings.role && { role: settings.role }),
    ...(settings.hasHostPorts && { hasHostPorts: true }),
    ...(settings.ownNames && { ownNames: [...settings.ownNames] }),
    macAddress: hasDevices && plan.hasMacs ? asked || derived : '',
    ...addresses,
    ...(plan.routedByDevice && { ipv4Gateway: '', ipv6Gateway: '', routedByDevice: !network.internal }),
    gatewayPriority: settings.gatewayPriority ?? 0,
    interfaceName: hasDevices
      ? (askedInterfaceName(settings) ?? nextInterfaceName(devices.containerPrefix, plan.takenNames))
      : '',
    driverOptions: { ...settings.driverOptions },
    hostLink: devices.host,
    ...(linkLocalAddresses.length > 0 && { linkLocalAddresses }),
    ...(disablesIpv6(settings) && { ipv6Disabled: true }),
    ...(plan.isolatesContainers && settings.linkedTo && { linkedTo: [...settings.linkedTo] }),
    ...(plan.isolatesContainers && settings.exposedPorts && { exposedPorts: [...settings.exposedPorts] }),
  }
}
