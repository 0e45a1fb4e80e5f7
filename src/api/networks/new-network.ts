import { conflict, invalid, StatusError } from '#base/errors.js'
import { readIpFamilyOption } from '#model/networks/ip-family-options.js'
import { nodeLocalDrivers } from '#model/network.js'
import type { ApiDeps } from '../backends.js'
import type { NetworkCreateBody } from './backend.js'
import { decodeNetworkSpec } from './encode.js'

const predefined = ['bridge', 'host', 'none', 'default']

/** Networks that every host has. They can be neither created nor removed. */
export function isPredefined(name: string): boolean {
  return predefined.includes(name)
}

/** Throws if no new network may have the name. */
export function checkNetworkName(name: string): void {
  if (name === '') throw invalid('network name is missing: give one in Name')
  if (isPredefined(name)) throw new StatusError('forbidden', `operation is not permitted on predefined ${name} network`)
}

/** Throws if this host knows a reason against a new network of the cluster. The managers check the rest. */
export async function checkClusterNetwork(networks: ApiDeps['networks'], body: NetworkCreateBody): Promise<void> {
  if ((body.EnableIPv4 ?? readIpFamilyOption(body.Options ?? {}, 4)) === false)
    throw invalid('IPv4 cannot be disabled in a Swarm scoped network')
  const { name, driver, ipam } = decodeNetworkSpec(body)
  // A network of the cluster that is being removed may still be on this host.
  if ((await networks.list()).some((network) => network.Name === name && network.Scope !== 'swarm'))
    throw conflict(`network with name ${name} already exists`)
  await networks.checkConfiguration(body)
  // Its containers could not reach this host's own networks. The managers know the networks of the other hosts.
  if (!nodeLocalDrivers.includes(driver.name))
    await networks.checkSubnets((ipam?.configs ?? []).flatMap(({ subnet }) => subnet || []))
}
