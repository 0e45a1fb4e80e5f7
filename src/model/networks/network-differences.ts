import { builtInIpam, vniOption, type IpamConfig, type Network, type NetworkSpec } from '../network.js'
import { attachabilityOf } from './attachable.js'
import { hasFixedSubnet, isBridged } from './bridged.js'
import { encryptedOption, isEncrypted, withDefaultEncryption } from './encrypted-option.js'
import { isSizeRequest } from './subnet.js'

/**
 * The settings that `wanted` has and the network lacks, in the words of a Compose file: `internal: true`. A spec that names no
 * subnet is content with any. `fixedAddresses` are those of services, which a file also lists as reserved ones.
 */
export function listNetworkDifferences(
  present: Pick<Network, 'spec' | 'ipam'>,
  wanted: NetworkSpec,
  fixedAddresses: readonly string[] = [],
): string[] {
  const [before, after] = [settingsOf(present.spec), settingsOf(withDefaultEncryption(wanted))]
  // Each network gets an identifier, so only a spec that names one can differ.
  if (!after.has(vniOption)) before.delete(vniOption)
  // The bridge belongs to the subnet.
  if (isBridged(present.spec) && !hasFixedSubnet(wanted) && after.get('driver') === 'overlay')
    after.set('driver', 'bridge')
  const settings = [...new Set([...after.keys(), ...before.keys()])]
    .filter((key) => before.get(key) !== after.get(key))
    .map((key) => (after.has(key) ? `${key}: ${String(after.get(key))}` : `no ${key}`))
  const pools = [...(present.spec.ipam?.configs ?? []), ...(present.ipam?.configs ?? [])]
  const subnets = (wanted.ipam?.configs ?? [])
    .filter((pool) => pool.subnet !== '' && !pools.some((one) => satisfies(one, pool, fixedAddresses)))
    .map(({ subnet }) => `subnet ${subnet}`)
  // Options may have any characters, and other users read this on their terminals.
  return [...settings, ...subnets].map((text) => text.replaceAll(/\p{Cc}/gu, '?'))
}

function settingsOf({ driver, ipam, ...spec }: NetworkSpec): Map<string, string | boolean> {
  const { [encryptedOption]: _, ...options } = driver.options
  return new Map<string, string | boolean>([
    ['driver', isBridged(spec) ? 'bridge' : driver.name || 'overlay'],
    ['internal', spec.internal],
    ['encrypted', isEncrypted(driver.options)],
    ['attachable', attachabilityOf(spec)],
    ['enable_ipv6', spec.ipv6Enabled],
    ...Object.entries(options),
    ['ipam.driver', ipam?.driver.name || builtInIpam],
    ...Object.entries(ipam?.driver.options ?? {}).map(([key, value]) => [`ipam.options.${key}`, value] as const),
  ])
}

function satisfies(present: IpamConfig, wanted: IpamConfig, fixedAddresses: readonly string[]): boolean {
  const sizeOf = ({ subnet }: IpamConfig): string | undefined => subnet.split('/')[1]
  if (isSizeRequest(wanted.subnet)) return sizeOf(present) === sizeOf(wanted)
  const reserved = [...Object.values(present.auxAddresses), ...fixedAddresses]
  return (
    present.subnet === wanted.subnet &&
    [present.gateway, ''].includes(wanted.gateway) &&
    [present.range, ''].includes(wanted.range) &&
    Object.values(wanted.auxAddresses).every((address) => reserved.includes(address))
  )
}
