import { invalid, StatusError } from '#base/errors.js'
import { isAddress, isMacAddress } from '#model/address-text.js'
import { isHttpNetwork } from '#model/http-network.js'
import { isPredefinedNetwork, type Network } from '#model/network.js'
import {
  PublishMode,
  UpdateOrder,
  type NetworkAttachmentConfig,
  type PortConfig,
  type Service,
  type ServiceSpec,
} from '#model/service.js'
import { containsAddress, parseSubnet } from '#model/subnet.js'
import { resolveNetwork } from '../store/resolve.js'
import type { ReadTx } from '../store/store.js'

/** Every node has these networks by itself. */
const localNetworks = ['bridge', 'host', 'none']

function notForServices(name: string): StatusError {
  return new StatusError(
    'forbidden',
    `network ${name} cannot be used with services. Only networks scoped to the swarm can be used, such as those created with the overlay driver.`,
  )
}

/**
 * The spec with all networks given by id. Networks that older clients name beside the task move into it. Throws for
 * networks that do not exist or cannot be used by services, and for the ingress network.
 */
export function withNetworks(tx: ReadTx, spec: ServiceSpec): ServiceSpec {
  const asked = spec.task.networks.length > 0 ? spec.task.networks : spec.networks
  const networks: NetworkAttachmentConfig[] = []
  for (const attachment of asked) {
    if (localNetworks.includes(attachment.target) && !tx.byName('network', attachment.target))
      throw notForServices(attachment.target)
    const network = resolveNetwork(tx, attachment.target)
    if (network.spec.ingress)
      throw invalid(`service cannot be explicitly attached to the ingress network "${network.spec.name}"`)
    if (isHttpNetwork(network.spec))
      throw invalid(
        `service cannot be explicitly attached to network "${network.spec.name}": only the HTTP proxies reach tasks there; give the service a route with --http`,
      )
    if (networks.some(({ target }) => target === network.id)) {
      throw invalid(`network ${network.spec.name} is given twice: a service attaches to a network once`)
    }
    const { macAddress = '', ...settings } = attachment
    if (macAddress !== '' && !isMacAddress(macAddress)) throw invalid(`invalid MAC address: ${macAddress}`)
    networks.push({
      ...settings,
      target: network.id,
      ...(macAddress !== '' && { macAddress: macAddress.toLowerCase().replaceAll('-', ':') }),
    })
    checkAddresses(spec, attachment.addresses, network)
  }
  checkPredefined(tx, spec, networks)
  return { ...spec, networks: [], task: { ...spec.task, networks } }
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
function checkPredefined(tx: ReadTx, spec: ServiceSpec, networks: readonly NetworkAttachmentConfig[]): void {
  for (const { target, aliases } of networks) {
    const network = tx.get('network', target)
    if (!network || !isPredefinedNetwork(network)) continue
    const { name } = network.spec
    if (aliases.length > 0)
      throw invalid(
        `network-scoped aliases are only supported for user-defined networks: leave out the aliases on ${name}`,
      )
    if (name === 'bridge') continue
    if (networks.length > 1) throw invalid(`a service on network ${name} can be on no other network: give it alone`)
    if (spec.endpoint?.ports.some((port) => port.publishMode === PublishMode.ingress)) {
      throw invalid(
        `ports of a service on network ${name} cannot be published with mode ingress: its tasks have no address of their own; publish nothing, or use an overlay network`,
      )
    }
  }
}

/** Throws `invalid` if a secret or config that the spec names by id does not exist. */
export function checkFilesExist(tx: ReadTx, spec: ServiceSpec): void {
  const { container } = spec.task
  if (!container) return
  for (const [table, references] of [
    ['secret', container.secrets],
    ['config', container.configs],
  ] as const) {
    const missing = references.filter(({ id }) => !tx.get(table, id)).map(({ name }) => name)
    if (missing.length > 0) throw invalid(`${table}${missing.length > 1 ? 's' : ''} not found: ${missing.join(', ')}`)
  }
  const { credentialSpec } = container.privileges ?? {}
  if (credentialSpec && credentialSpec.config !== '' && !tx.get('config', credentialSpec.config)) {
    throw invalid(`config not found: ${credentialSpec.config} (the credential spec)`)
  }
}

/** Throws `invalid` if services would wait for each other, so that none of them starts. */
export function checkStartOrder(tx: ReadTx, spec: ServiceSpec): void {
  const seen = new Set<string>()
  const visit = ({ name, before }: ServiceSpec, path: readonly string[]): void => {
    for (const { service } of before?.dependsOn ?? []) {
      if (service === '') throw invalid(`service ${name} depends on a service without a name`)
      if (service === spec.name)
        throw invalid(`dependency cycle detected: ${[...path, name, service].join(' -> ')}: none of them would start`)
      const other = seen.has(service) ? undefined : tx.byName('service', service)
      seen.add(service)
      if (other) visit(other.spec, [...path, name])
    }
  }
  visit(spec, [])
}

/**
 * Throws `invalid` if another service publishes the same port. An ingress port is taken on every node; in host mode,
 * two services may publish the same port on different nodes.
 */
export function checkPorts(tx: ReadTx, spec: ServiceSpec, serviceId: string): void {
  const wanted = (spec.endpoint?.ports ?? []).filter((port) => port.publishedPort !== 0)
  if (wanted.length === 0) return
  for (const service of tx.list('service')) {
    if (service.id === serviceId) continue
    for (const port of wanted) for (const taken of portsOf(service)) refuseClash(port, taken, service)
  }
}

/**
 * Throws `invalid`, in SwarmKit's words, if the service publishes ports in the routing mesh and there is no ingress
 * network.
 */
export function checkIngress(tx: ReadTx, spec: ServiceSpec): void {
  if (!spec.endpoint?.ports.some(({ publishMode }) => publishMode === PublishMode.ingress)) return
  if (tx.ingressNetwork()) return
  throw invalid(
    'service needs ingress network, but no ingress network is present: make one with "network create --driver overlay --ingress NAME", or publish with mode=host',
  )
}

/** The ports that the spec names, and those that the allocator chose. */
function portsOf(service: Service): PortConfig[] {
  return [...(service.spec.endpoint?.ports ?? []), ...(service.endpoint?.ports ?? [])]
}

function refuseClash(port: PortConfig, taken: PortConfig, { id, spec }: Service): void {
  if (port.publishedPort !== taken.publishedPort || port.protocol !== taken.protocol) return
  if (taken.publishMode === PublishMode.ingress) {
    throw new StatusError(
      'invalid',
      `port '${port.publishedPort}' is already in use by service '${spec.name}' (${id}) as an ingress port`,
    )
  }
  if (port.publishMode === PublishMode.ingress) {
    throw new StatusError(
      'invalid',
      `port '${port.publishedPort}' is already in use by service '${spec.name}' (${id}) as a host-published port`,
    )
  }
}
