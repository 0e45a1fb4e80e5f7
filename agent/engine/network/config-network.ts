import { invalid, notFound, StatusError } from '#base/errors.js'
import type { StoredNetwork } from './endpoint.js'
import { parseSubnet } from '#model/networks/subnet.js'
import type { NetworkSpec } from './types.js'

/**
 * Networks that only hold settings (`--config-only`), which each host has for itself. Other networks take them over
 * (`--config-from`), for example to use each host's own uplink.
 */

const hasSettings = ({ enableIpv4, enableIpv6, options, labels, ipam }: NetworkSpec): boolean =>
  enableIpv4 === false ||
  enableIpv6 === true ||
  [options, labels, ipam?.options].some((values) => Object.keys(values ?? {}).length > 0) ||
  (ipam?.config ?? []).length > 0

/** Checks a request for such a network. Throws `forbidden` or `invalid`. */
export function checkConfigOnly(spec: NetworkSpec): void {
  if (spec.configFrom)
    throw new StatusError('forbidden', 'a configuration network cannot depend on another configuration network')
  if (spec.internal || spec.attachable || spec.ingress)
    throw new StatusError(
      'forbidden',
      'configuration network can only contain network specific fields. Network operator fields like [ ingress | internal | attachable | scope ] are not supported.',
    )
  for (const { subnet } of spec.ipam?.config ?? []) {
    if (!subnet) throw invalid('a range or gateway needs a subnet: give one')
    parseSubnet(subnet)
  }
}

/** The request for a network with the settings of `from`. Throws `notFound`, or `forbidden` if it has its own. */
export function withConfiguration(spec: NetworkSpec, from: StoredNetwork | undefined): NetworkSpec {
  if (!from?.configOnly)
    throw notFound(
      `configuration network "${spec.configFrom}" does not exist: create it on this host with --config-only`,
    )
  if (hasSettings(spec))
    throw new StatusError(
      'forbidden',
      'user-specified configurations are not supported if the network depends on a configuration network',
    )
  const { enableIpv4, enableIpv6, options, labels, ipam } = from
  const config = ipam.config.map(({ gateway, ...subnet }) => ({ ...subnet, ...(gateway !== '' && { gateway }) }))
  return { ...spec, enableIpv4, enableIpv6, options, labels, ipam: { ...ipam, config } }
}
