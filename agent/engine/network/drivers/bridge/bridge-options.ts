import { isIP, isIPv4 } from 'node:net'
import { invalid } from '#base/errors.js'
import { parseBool } from '#base/values.js'
import { mtuMax, mtuMin, mtuOption } from '#model/network.js'
import type { Family, NetworkSpec } from '../../types.js'

/** The parsed labels of Docker's bridge driver. */
export interface BridgeOptions {
  /** The bridge device. */
  device: string
  icc: boolean
  masquerade: boolean
  /** Host address for published ports without one. If undefined, the daemon's default. */
  hostIp: string | undefined
  mtu: number
  /** Prefix of interface names in containers. */
  containerPrefix: string
  /** Families in which the host is not on the network: the bridge has no address and containers have no gateway. */
  isolated: readonly Family[]
  /** Families in which other hosts and networks reach all ports of the containers. */
  unprotected: readonly Family[]
  /** Source addresses, one a family, of what leaves the network. Without one, the address of the outgoing interface. */
  sourceIps: readonly string[]
  /** The bridge has no IPv4 address. The gateway may be another device on it. */
  inhibitIpv4: boolean
}

export const bridgeOption = {
  device: 'com.docker.network.bridge.name',
  icc: 'com.docker.network.bridge.enable_icc',
  masquerade: 'com.docker.network.bridge.enable_ip_masquerade',
  hostIp: 'com.docker.network.bridge.host_binding_ipv4',
  mtu: mtuOption,
  containerPrefix: 'com.docker.network.container_iface_prefix',
  defaultBridge: 'com.docker.network.bridge.default_bridge',
  gatewayMode4: 'com.docker.network.bridge.gateway_mode_ipv4',
  gatewayMode6: 'com.docker.network.bridge.gateway_mode_ipv6',
  inhibitIpv4: 'com.docker.network.bridge.inhibit_ipv4',
  sourceIp4: 'com.docker.network.host_ipv4',
  sourceIp6: 'com.docker.network.host_ipv6',
} as const

/** IFNAMSIZ without the zero byte. */
const deviceNameLengthMax = 15

/** Reads the options of a bridge network, and ignores unknown ones. Throws `invalid` with the option's name. */
export function readBridgeOptions(
  id: string,
  options: Readonly<Record<string, string>>,
  defaultMtu: number,
): BridgeOptions {
  const device = options[bridgeOption.device] || `br-${id.slice(0, 12)}`
  if (!/^[a-zA-Z0-9_.-]+$/.test(device) || device.length > deviceNameLengthMax || device === '.' || device === '..') {
    throw invalid(`invalid bridge name "${device}": give 1 to ${deviceNameLengthMax} letters, digits, "-", "_" and "."`)
  }
  const containerPrefix = options[bridgeOption.containerPrefix] || 'eth'
  if (!/^[a-zA-Z][a-zA-Z0-9_-]{0,11}$/.test(containerPrefix))
    throw invalid(`invalid ${bridgeOption.containerPrefix}: "${containerPrefix}"`)
  const hostIp = options[bridgeOption.hostIp] || undefined
  if (hostIp !== undefined && !isIPv4(hostIp))
    throw invalid(`invalid ${bridgeOption.hostIp}: "${hostIp}" is not an IPv4 address`)
  const mtuText = options[bridgeOption.mtu]
  const mtu = mtuText === undefined || mtuText === '' || mtuText === '0' ? defaultMtu : Number(mtuText)
  if (!Number.isInteger(mtu) || mtu < mtuMin || mtu > mtuMax)
    throw invalid(`invalid ${bridgeOption.mtu}: "${String(mtuText)}"`)
  return {
    device,
    icc: readBoolean(options, bridgeOption.icc, true),
    masquerade: readBoolean(options, bridgeOption.masquerade, true),
    hostIp,
    mtu,
    containerPrefix,
    isolated: families.filter((family) => options[gatewayModeOf(family)] === 'isolated'),
    unprotected: families.filter((family) => options[gatewayModeOf(family)] === 'nat-unprotected'),
    sourceIps: families.flatMap((family) => readSourceIp(options, family)),
    inhibitIpv4: readBoolean(options, bridgeOption.inhibitIpv4, false),
  }
}

const families = [4, 6] as const
const gatewayModeOf = (family: Family): string => bridgeOption[`gatewayMode${family}`]
const gatewayModes = ['nat', 'nat-unprotected', 'routed', 'isolated']

/** Refuses gateway modes that a new network cannot have, with Docker's texts. Throws `invalid`. */
export function checkGatewayModes({ options = {}, internal = false }: Pick<NetworkSpec, 'options' | 'internal'>): void {
  for (const family of families) {
    const name = gatewayModeOf(family)
    const mode = options[name]
    if (mode === undefined) continue
    if (!gatewayModes.includes(mode))
      throw invalid(`failed to parse ${name} value: ${mode} (unknown gateway mode ${mode})`)
    if (mode === 'isolated' && !internal)
      throw invalid("gateway mode 'isolated' can only be used for an internal network")
  }
}

function readSourceIp(options: Readonly<Record<string, string>>, family: Family): string[] {
  const name = bridgeOption[`sourceIp${family}`]
  const address = options[name] || undefined
  if (address === undefined) return []
  if (isIP(address) !== family) throw invalid(`invalid ${name}: "${address}" is not an IPv${family} address`)
  return [address]
}

function readBoolean(options: Readonly<Record<string, string>>, name: string, otherwise: boolean): boolean {
  const text = options[name]
  if (text === undefined || text === '') return otherwise
  const value = parseBool(text)
  if (value === undefined) throw invalid(`invalid ${name}: "${text}" is neither true nor false`)
  return value
}
