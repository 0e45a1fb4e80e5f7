import { familyOf } from '#base/ip-family.js'
import { prefixLengthOf, type StoredNetwork } from '../../endpoint.js'
import type { Family, NetworkSpec } from '../../types.js'

/** Keys of a network's options (libnetwork's `netlabel`). */
const label = {
  generic: 'com.docker.network.generic',
  enableIpv4: 'com.docker.network.enable_ipv4',
  enableIpv6: 'com.docker.network.enable_ipv6',
  internal: 'com.docker.network.internal',
} as const

/** A network's options, as plugins get them when it is created. */
export function optionsOf({
  options,
  enableIpv4,
  enableIpv6,
  internal: isInternal,
}: Pick<NetworkSpec, 'options' | 'enableIpv4' | 'enableIpv6' | 'internal'>): Record<string, unknown> {
  return {
    [label.generic]: { ...options },
    [label.enableIpv4]: enableIpv4 ?? true,
    [label.enableIpv6]: enableIpv6 ?? false,
    ...(isInternal && { [label.internal]: true }),
  }
}

/** The network's subnets. Without any (the IPAM driver `null`), all addresses. */
export function addressData({ ipam, pools = [], enableIpv4, enableIpv6 }: StoredNetwork, family: Family): unknown[] {
  if (family === 4 ? !enableIpv4 : !enableIpv6) return []
  if (ipam.driver === 'null') return [{ AddressSpace: 'null', Pool: family === 4 ? '0.0.0.0/0' : '::/0' }]
  return ipam.config
    .filter(({ subnet }) => familyOf(subnet) === family)
    .map(({ subnet, gateway, auxiliaryAddresses }) => {
      const length = prefixLengthOf(subnet)
      const auxiliary = Object.entries(auxiliaryAddresses).map(([name, address]) => [name, `${address}/${length}`])
      return {
        AddressSpace: pools.find((pool) => pool.subnet === subnet)?.addressSpace ?? 'LocalDefault',
        Pool: subnet,
        ...(gateway !== '' && { Gateway: `${gateway}/${length}` }),
        ...(auxiliary.length > 0 && { AuxAddresses: Object.fromEntries(auxiliary) as Record<string, string> }),
      }
    })
}
