import { askedIpam, isPluginDriver, type Network } from '#model/network.js'
import { presentOptionsOf } from '#model/networks/encrypted-option.js'
import type { StoredNetwork } from '#engine/network/endpoint.js'
import type { NetworkSpec } from '#engine/network/types.js'

/** A cluster network in the form that this host stores. */
export function storedNetwork(network: Network): StoredNetwork {
  const { id, meta, spec, driverState } = network
  const ipam = askedIpam(network)
  return {
    id,
    name: spec.name,
    driver: driverState?.name || spec.driver.name || 'overlay',
    scope: 'swarm',
    createdMs: meta.createdAtMs,
    internal: spec.internal,
    enableIpv4: true,
    enableIpv6: spec.ipv6Enabled,
    attachable: spec.attachable,
    ingress: spec.ingress,
    options: presentOptionsOf(network),
    labels: spec.labels,
    ipam: {
      driver: ipam?.driver.name || 'default',
      options: ipam?.driver.options ?? {},
      config: (ipam?.configs ?? []).map(({ subnet, range, gateway, auxAddresses }) => ({
        subnet,
        ...(range !== '' && { ipRange: range }),
        gateway,
        auxiliaryAddresses: auxAddresses,
      })),
    },
  }
}

/** Whether each node has the network for itself, because its driver connects no hosts. */
export function isNodeLocal({ spec, ipam }: Network): boolean {
  const { name } = spec.driver
  return name !== '' && name !== 'overlay' && (!isPluginDriver(name) || ipam?.configs.length === 0)
}

const ipamOf = ({ ipam }: Network['spec']): NonNullable<NetworkSpec['ipam']> => ({
  ...(ipam && { driver: ipam.driver.name, options: ipam.driver.options }),
  config: (ipam?.configs ?? []).map(({ subnet, range, gateway, auxAddresses }) => ({
    subnet,
    ...(range !== '' && { ipRange: range }),
    ...(gateway !== '' && { gateway }),
    auxiliaryAddresses: auxAddresses,
  })),
})

/** The request for such a network on this host. */
export function nodeLocalSpec({ spec }: Network): NetworkSpec {
  return {
    name: spec.name,
    driver: spec.driver.name,
    internal: spec.internal,
    attachable: spec.attachable,
    ...(spec.configFrom === ''
      ? { options: spec.driver.options, enableIpv4: true, enableIpv6: spec.ipv6Enabled, ipam: ipamOf(spec) }
      : { configFrom: spec.configFrom }),
  }
}
