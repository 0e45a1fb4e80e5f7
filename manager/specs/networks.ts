import { invalid, StatusError } from '#base/errors.js'
import { isAddress, isMacAddress } from '#model/networks/address-text.js'
import { atLargestScale } from '#model/services/autoscale.js'
import { deepEqual } from '#model/schema/equality.js'
import { isHttpNetwork } from '#model/http/http-network.js'
import { isPredefinedNetwork, type Network } from '#model/network.js'
import { PublishMode, UpdateOrder, type NetworkAttachmentConfig, type ServiceSpec } from '#model/service.js'
import { containsAddress, parseSubnet } from '#model/networks/subnet.js'
import { resolveNetwork } from '../store/resolve.js'
import type { ReadTx } from '../store/store.js'
import { forEach, type Check, type CheckContext } from './check.js'

/** Every node has these networks by itself. */
const localNetworks = ['bridge', 'host', 'none']

function notForServices(name: string): StatusError {
  return new StatusError(
    'forbidden',
    `network ${name} cannot be used with services. Only networks scoped to the swarm can be used, such as those created with the overlay driver.`,
  )
}

/**
 * The spec with its networks given by id, as it is stored. Networks that Docker's old API versions name beside the task move into it.
 * An unknown network keeps its name, so that `networkChecks` can report it.
 */
export function withNetworkIds(tx: ReadTx, spec: ServiceSpec): ServiceSpec {
  const asked = spec.task.networks.length > 0 ? spec.task.networks : spec.networks
  const networks = asked.map(({ macAddress = '', ...settings }) => ({
    ...settings,
    target: idOf(tx, settings.target),
    ...(macAddress !== '' && {
      macAddress: isMacAddress(macAddress) ? macAddress.toLowerCase().replaceAll('-', ':') : macAddress,
    }),
  }))
  // The store and the loops recognize an unchanged task by its identity.
  if (spec.networks.length === 0 && deepEqual(networks, spec.task.networks)) return spec
  return { ...spec, networks: [], task: { ...spec.task, networks } }
}

function idOf(tx: ReadTx, target: string): string {
  try {
    return resolveNetwork(tx, target).id
  } catch (thrown) {
    if (thrown instanceof StatusError) return target
    throw thrown
  }
}

export const networkChecks: readonly Check[] = [
  forEach(({ task }) => task.networks, checkAttachment),
  forEach(({ task }) => task.networks, checkPredefined),
]

/** Throws for a network that does not exist or cannot be used by services, and for the ingress network. */
function checkAttachment(attachment: NetworkAttachmentConfig, spec: ServiceSpec, { tx }: CheckContext): void {
  const { target, macAddress = '', addresses } = attachment
  if (localNetworks.includes(target) && !tx.byName('network', target)) throw notForServices(target)
  const network = resolveNetwork(tx, target)
  if (network.spec.ingress)
    throw invalid(`service cannot be explicitly attached to the ingress network "${network.spec.name}"`)
  if (isHttpNetwork(network.spec))
    throw invalid(
      `service cannot be explicitly attached to network "${network.spec.name}": only the HTTP proxies reach tasks there; give the service a route with --http`,
    )
  if (spec.task.networks.find((other) => other.target === target) !== attachment)
    throw invalid(`network ${network.spec.name} is given twice: a service attaches to a network once`)
  if (macAddress !== '' && !isMacAddress(macAddress)) throw invalid(`invalid MAC address: ${macAddress}`)
  checkAddresses(atLargestScale(spec), addresses, network)
}

/**
 * A fixed address is for one task at a time, and has to be in the network. Throws `invalid` with the reason.
 */
function checkAddresses(spec: ServiceSpec, addresses: readonly string[], network: Network): void {
  const [address] = addresses
  if (address === undefined) return
  const refuse = (why: string) =>
    invalid(`address ${addresses.join(', ')} on network ${network.spec.name} is for a single task, ${why}`)
  const { mode, update } = spec
  if (mode.kind === 'global' || mode.kind === 'globalJob')
    throw refuse('and a global service has one on each node: leave the address out')
  const tasks = mode.kind === 'replicated' ? mode.replicas : mode.maxConcurrent
  if (tasks > 1) throw refuse(`and ${spec.name} has ${tasks}: use one replica, or leave the address out`)
  if (update?.order === UpdateOrder.startFirst)
    throw refuse('so an update cannot start the new one first: use the order stop-first, or leave the address out')
  const subnets = (network.ipam ?? network.spec.ipam)?.configs.flatMap(({ subnet }) => subnet || []) ?? []
  for (const one of addresses) {
    if (!isAddress(one)) throw invalid(`invalid IP address: ${one}`)
    if (!subnets.some((subnet) => containsAddress(parseSubnet(subnet), one)))
      throw invalid(
        `address ${one} is not in the subnets of network ${network.spec.name} (${subnets.join(', ') || 'chosen by the managers'}): choose one that is, or give the network a subnet`,
      )
  }
}

/**
 * A container on its host's network, or on none, cannot join another network or publish ports on every node. Throws
 * `invalid`.
 */
function checkPredefined({ target, aliases }: NetworkAttachmentConfig, spec: ServiceSpec, { tx }: CheckContext): void {
  const network = tx.get('network', target)
  if (!network || !isPredefinedNetwork(network)) return
  const { name } = network.spec
  if (aliases.length > 0)
    throw invalid(
      `network-scoped aliases are only supported for user-defined networks: leave out the aliases on ${name}`,
    )
  if (name === 'bridge') return
  if (spec.task.networks.length > 1)
    throw invalid(`a service on network ${name} can be on no other network: give it alone`)
  if (spec.endpoint?.ports.some((port) => port.publishMode === PublishMode.ingress)) {
    throw invalid(
      `ports of a service on network ${name} cannot be published with mode ingress: its tasks have no address of their own; publish nothing, or use an overlay network`,
    )
  }
}
