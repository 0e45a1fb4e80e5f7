import type { Endpoint } from './endpoint.js'
import type { EndpointInfo, NetworkMember } from './types.js'

/** An endpoint in the output of `container inspect`. */
export function publicEndpoint(endpoint: Endpoint): EndpointInfo {
  const {
    hostLink: _,
    linkedTo: _linkedTo,
    exposedPorts: _exposedPorts,
    plugin: _plugin,
    linkLocalAddresses: _linkLocal,
    ipv6Disabled: _ipv6Disabled,
    ...rest
  } = endpoint
  return structuredClone(rest)
}

/** An endpoint in the output of `network inspect`. */
export function memberOf(endpoint: Endpoint): NetworkMember {
  const withLength = (address: string, length: number): string => (address === '' ? '' : `${address}/${length}`)
  return {
    name: endpoint.containerName,
    endpointId: endpoint.endpointId,
    macAddress: endpoint.macAddress,
    ipv4Address: withLength(endpoint.ipv4Address, endpoint.ipv4PrefixLength),
    ipv6Address: withLength(endpoint.ipv6Address, endpoint.ipv6PrefixLength),
  }
}
