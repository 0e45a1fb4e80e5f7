import { isIP } from 'node:net'
import { invalid, messageOf } from '#base/errors.js'
import { requireSingleLines } from '#model/containers/file-lines.js'
import { defaultAddressPools, planSubnets } from '#engine/network/ipam.js'
import { defaultBridgeSpec } from '#engine/network/predefined.js'
import { parseSubnet } from '#model/networks/subnet.js'
import { isSubnet } from '#model/networks/address-text.js'
import type { NetworkOptions } from '#engine/network/options.js'
import type { DaemonConfig } from './config.js'

/** The settings of this host's networks. */
export function networkOptions(config: DaemonConfig): NetworkOptions {
  return {
    mtu: config.mtu,
    icc: config.icc,
    ipMasquerade: config['ip-masq'],
    forwardNoDrop: config['ip-forward-no-drop'],
    ...(config.bip !== undefined && { bip: config.bip }),
    ...(config.bip6 && { bip6: config.bip6 }),
    ...(config['default-gateway'] && { defaultGateway: config['default-gateway'] }),
    ...(config['default-gateway-v6'] && { defaultGateway6: config['default-gateway-v6'] }),
    forwarding: config['ip-forward'],
    unruled: [...(config.iptables ? [] : [4 as const]), ...(config.ip6tables ? [] : [6 as const])],
    directRouting: config['allow-direct-routing'],
    ...(config['fixed-cidr'] !== undefined && { fixedCidr: config['fixed-cidr'] }),
    ...(config['fixed-cidr-v6'] && { fixedCidrV6: config['fixed-cidr-v6'] }),
    ...(config.bridge && { bridge: config.bridge }),
    ipv6: config.ipv6,
    ...(config['bridge-accept-fwmark'] && { acceptedMark: parseMark(config['bridge-accept-fwmark']) }),
    defaultHostIp: config.ip,
    defaultDriverOptions: defaultNetworkOptions(config),
    ...(config['default-address-pool'].length > 0 && {
      defaultAddressPools: config['default-address-pool'].map(addressPool),
    }),
  }
}

/** Parses `0x1/0xff`. Without a mask, the whole mark must be equal. */
function parseMark(text: string): { mark: number; mask: number } {
  const [, mark = '', mask = '0xffffffff'] =
    /^(0x[\da-f]{1,8}|\d{1,10})(?:\/(0x[\da-f]{1,8}|\d{1,10}))?$/i.exec(text) ?? []
  if (mark === '' || Number(mark) > 0xffffffff || Number(mask) > 0xffffffff)
    throw invalid(`invalid value for --bridge-accept-fwmark: ${JSON.stringify(text)} is not a mark or mark/mask`)
  return { mark: Number(mark), mask: Number(mask) }
}

/** Throws `invalid` for addresses with which the default network could not be made. */
export function checkNetworkOptions(config: DaemonConfig): void {
  checkDefaultNetwork(config)
  if (config['bridge-accept-fwmark']) parseMark(config['bridge-accept-fwmark'])
  const server = config.dns.find((one) => isIP(one) === 0)
  if (server !== undefined) throw invalid(`invalid value for --dns: ${server} is not an ip address`)
  requireSingleLines('value for --dns-search', config['dns-search'])
  requireSingleLines('value for --dns-opt', config['dns-opt'])
  try {
    const options = networkOptions(config)
    planSubnets({
      config: defaultBridgeSpec(options).ipam?.config ?? [],
      enableIpv4: true,
      enableIpv6: options.ipv6 ?? false,
      pools: options.defaultAddressPools ?? defaultAddressPools,
      inUse: [],
      onHost: [],
      uniqueLocalBits: () => 0n,
    })
  } catch (thrown) {
    const flags = subnetFlags.filter((flag) => (config[flag] ?? '').length > 0)
    throw invalid(`invalid value for ${flags.map((flag) => `--${flag}`).join(' or ')}: ${messageOf(thrown)}`, thrown)
  }
}

/** Flags that determine the subnets of the default network. */
const subnetFlags = [
  'bip',
  'bip6',
  'fixed-cidr',
  'fixed-cidr-v6',
  'default-gateway',
  'default-gateway-v6',
  'default-address-pool',
] as const

function addressPool(text: string): { base: string; size: number } {
  const [, base = '', bits = ''] = /^base=([^,]+),size=(\d{1,3})$/.exec(text) ?? []
  if (base === '') throw invalid(`invalid default address pool ${text}: base=CIDR,size=BITS expected`)
  const { family, length } = parseSubnet(base)
  const size = Number(bits)
  if (size < length || size > (family === 4 ? 32 : 128))
    throw invalid(`invalid default address pool ${text}: networks of this size do not fit into it`)
  return { base, size }
}

/** Parses the `--default-network-opt` values: options by driver. Throws `invalid`. */
export function defaultNetworkOptions(
  config: Pick<DaemonConfig, 'default-network-opt'>,
): Record<string, Record<string, string>> {
  const found: Record<string, Record<string, string>> = {}
  for (const text of config['default-network-opt']) {
    const [, driver, name, value] = /^([^=]+)=([^=]+)=(.*)$/s.exec(text) ?? []
    if (driver === undefined || name === undefined || value === undefined)
      throw invalid(`invalid default network option ${JSON.stringify(text)}: driver=key=value expected`)
    found[driver] = { ...found[driver], [name]: value }
  }
  return found
}

/** Throws `invalid` for settings of the default network that contradict each other or are not addresses. */
function checkDefaultNetwork(config: DaemonConfig): void {
  const { bridge, bip, bip6, ip, 'fixed-cidr-v6': cidr6 } = config
  if (bridge && bip) throw invalid('--bridge and --bip exclude each other: the bridge has an address already')
  if (isIP(ip) !== 4) throw invalid(`invalid value for --ip: ${JSON.stringify(ip)} is not an IPv4 address`)
  if (bip6 && !(bip6.includes(':') && isSubnet(bip6)))
    throw invalid(`invalid value for --bip6: ${JSON.stringify(bip6)} is not an IPv6 address with its prefix length`)
  for (const [flag, family, hasSubnet, needed] of [
    ['default-gateway', 4, bridge || bip || config['fixed-cidr'], '--bip, --fixed-cidr or --bridge'],
    ['default-gateway-v6', 6, bip6 || cidr6, '--bip6 or --fixed-cidr-v6'],
  ] as const) {
    const gateway = config[flag]
    if (gateway && isIP(gateway) !== family)
      throw invalid(`invalid value for --${flag}: ${JSON.stringify(gateway)} is not an IPv${family} address`)
    if (gateway && !hasSubnet) throw invalid(`--${flag} needs a subnet that it is in: give ${needed}`)
  }
  if (cidr6 && !(cidr6.includes(':') && isSubnet(cidr6)))
    throw invalid(`invalid value for --fixed-cidr-v6: ${JSON.stringify(cidr6)} is not an IPv6 subnet`)
  defaultNetworkOptions(config)
}
