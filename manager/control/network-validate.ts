import { conflict, invalid, StatusError } from '#base/errors.js'
import { httpNetworkName, internalLabel } from '#model/http/http-network.js'
import {
  ipamDriverType,
  ipamPluginOf,
  isPluginDriver,
  mtuMax,
  mtuMin,
  mtuOption,
  nodeLocalDrivers,
  predefinedLabel,
  vniOption,
  type IpamConfig,
  type NetworkSpec,
} from '#model/network.js'
import { nodeName, NodeState, type Node } from '#model/node.js'
import { isAddress, isSubnet } from '#model/networks/address-text.js'
import { containsAddress, containsPrefix, isSizeRequest, overlaps, parseSubnet } from '#model/networks/subnet.js'
import { mention } from '#model/access/mention.js'
import type { ReadTx } from '../store/store.js'
import { validateAnnotations } from '../specs/annotations-validate.js'

/** Networks that every node has by itself. Their names are taken. */
const predefined = ['bridge', 'host', 'none', 'default', 'docker_gwbridge']
const drivers = ['overlay']
const vniMax = 2 ** 24 - 1
/** The smallest MTU for IPv6 (RFC 8200). */
const ipv6MtuMin = 1280

/** Checks a network's spec by itself. Throws `invalid`, or `forbidden` for reserved names and labels. */
export function validateNetwork(spec: NetworkSpec): void {
  validateAnnotations(spec)
  if (predefined.includes(spec.name) || spec.name.toLowerCase() === httpNetworkName) {
    throw new StatusError(
      'forbidden',
      `operation is not permitted on predefined ${spec.name} network: choose another name`,
    )
  }
  if (Object.hasOwn(spec.labels, predefinedLabel)) {
    throw new StatusError(
      'forbidden',
      `label ${predefinedLabel} is for predefined networks and cannot be applied by users`,
    )
  }
  if (Object.hasOwn(spec.labels, internalLabel)) {
    throw new StatusError(
      'forbidden',
      `label ${internalLabel} is for predefined internal networks and cannot be applied by users`,
    )
  }
  if (spec.ingress && spec.driver.name !== '' && spec.driver.name !== 'overlay') {
    throw new StatusError('unsupported', 'only overlay driver is currently supported for ingress network')
  }
  if (spec.ingress && spec.attachable) throw invalid('ingress network cannot be attachable')
  const possible = spec.configFrom === '' ? [...drivers, ...nodeLocalDrivers] : nodeLocalDrivers
  if (spec.driver.name !== '' && !possible.includes(spec.driver.name) && !isPluginDriver(spec.driver.name)) {
    const kind = spec.configFrom === '' ? 'a network of the swarm' : "a network with each node's own configuration"
    throw invalid(`network driver "${spec.driver.name}" is not supported for ${kind}: use ${possible.join(', ')}`)
  }
  validateMtu(spec)
  spec.ipam?.configs.forEach((config) => validateIpam(config))
  const subnets = subnetsOf(spec)
  subnets.forEach((subnet, at) => {
    if (subnets.slice(0, at).some((other) => overlap(subnet, other))) {
      throw invalid(`ipam configuration: subnet ${subnet} overlaps with another one of the same network`)
    }
  })
}

/** Throws `invalid` for a driver that no node of the cluster has. The scheduler knows which ones have it. */
export function checkDriver({ driver: { name } }: NetworkSpec, tx: ReadTx): void {
  if (!isPluginDriver(name)) return
  if (!tx.list('node').some((node) => hasPlugin(node, 'Network', name)))
    throw invalid(
      `network driver "${name}" is not supported for a network of the swarm: use ${drivers.join(', ')}, or install the plugin ${name} on the nodes`,
    )
}

/**
 * Throws `invalid` if no manager has the network's IPAM plugin. For a network that each node has for itself, one of the
 * nodes has to have it.
 */
export function checkIpamDriver(spec: NetworkSpec, tx: ReadTx): void {
  const name = ipamPluginOf(spec)
  if (name === undefined) return
  const managers = tx.managers()
  const isOverlay = spec.driver.name === '' || drivers.includes(spec.driver.name)
  if (!(isOverlay ? managers : tx.list('node')).some((node) => hasPlugin(node, ipamDriverType, name)))
    throw invalid(
      `error during lookup of plugin ${name}: no ${isOverlay ? 'manager' : 'node'} has an IPAM driver of that name; install it on all of them, or leave it out. A plugin that skepd does not run is noticed within 30 seconds`,
    )
}

function hasPlugin({ description }: Node, type: string, name: string): boolean {
  return description?.plugins.some((one) => one.type === type && [name, `${name}:latest`].includes(one.name)) === true
}

/** Otherwise a node would find out when it creates the devices for a task. */
function validateMtu(spec: NetworkSpec): void {
  const text = spec.driver.options[mtuOption] ?? ''
  if (text === '' || text === '0') return
  const mtu = /^\d{1,5}$/.test(text) ? Number(text) : NaN
  if (!(mtu >= mtuMin && mtu <= mtuMax))
    throw invalid(`invalid ${mtuOption}: "${text}": a number from ${mtuMin} to ${mtuMax} is needed`)
  if (spec.ipv6Enabled && mtu < ipv6MtuMin)
    throw invalid(`invalid ${mtuOption}: "${text}": IPv6 needs at least ${ipv6MtuMin}`)
}

function validateIpam({ subnet, range, gateway, auxAddresses }: IpamConfig): void {
  if (subnet === '') {
    if (range !== '' || gateway !== '') throw invalid('ipam configuration: a range or gateway needs a subnet: give one')
    return
  }
  if (!isSubnet(subnet)) throw invalid(`ipam configuration: invalid subnet ${subnet}: write it as 10.1.0.0/24`)
  if (isSizeRequest(subnet) && (range !== '' || gateway !== '' || Object.keys(auxAddresses).length > 0))
    throw invalid(
      `ipam configuration: subnet ${subnet} only names a size: a range, gateway or auxiliary address needs a subnet`,
    )
  const net = parseSubnet(subnet)
  if (range !== '') {
    if (!isSubnet(range)) throw invalid(`ipam configuration: invalid range ${range}: write it as 10.1.0.128/25`)
    if (!containsPrefix(net, parseSubnet(range)))
      throw invalid(`ipam configuration: subnet ${subnet} does not contain range ${range}`)
  }
  const named = [
    ['gateway', gateway] as const,
    ...Object.entries(auxAddresses).map(([name, address]) => [`address of ${name}`, address] as const),
  ]
  for (const [what, address] of named) {
    if (address === '') continue
    if (!isAddress(address)) throw invalid(`ipam configuration: invalid ${what} ${address}`)
    if (!containsAddress(net, address))
      throw invalid(`ipam configuration: subnet ${subnet} does not contain ${what} ${address}`)
  }
}

/**
 * Refuses a subnet that another network of the cluster asks for or has. A network that is being removed does not count:
 * the new one gets the subnet when the last task on the old one has ended. Throws `forbidden` with the text of Docker's
 * address manager.
 */
export function checkSubnets(spec: NetworkSpec, tx: ReadTx): void {
  const wanted = subnetsOf(spec)
  if (wanted.length === 0) return
  for (const network of tx.list('network')) {
    if (network.pendingDelete) continue
    const taken = [...(network.ipam?.configs ?? []).map(({ subnet }) => subnet), ...subnetsOf(network.spec)]
    for (const subnet of wanted) {
      if (!taken.some((other) => overlap(subnet, other))) continue
      throw new StatusError(
        'forbidden',
        `invalid pool request: Pool overlaps with other one on this address space: ${subnet} is in use by ${mention.network(network.spec.name)}`,
      )
    }
  }
}

/**
 * Refuses a subnet that contains a node's address, because its containers could not reach that node. Throws
 * `forbidden`.
 */
export function checkNodeAddresses(spec: NetworkSpec, tx: ReadTx): void {
  const subnets = subnetsOf(spec).map((text) => ({ text, block: parseSubnet(text) }))
  if (subnets.length === 0) return
  for (const node of tx.list('node')) {
    for (const address of [node.status.address, node.description?.dataPathAddress ?? '']) {
      if (!isAddress(address)) continue
      const clash = subnets.find(({ block }) => containsAddress(block, address))?.text
      if (clash) throw overlapError(`${clash} has the address ${address} of node ${nodeName(node)}`)
    }
  }
}

/**
 * Refuses a subnet that overlaps a network of a node's host, because the node could not reach both. Throws `forbidden`.
 * Nodes that are down do not count: they may never come back.
 */
export function checkHostNetworks(spec: NetworkSpec, tx: ReadTx): void {
  const subnets = subnetsOf(spec)
  if (subnets.length === 0) return
  const checked = new Set<string>()
  for (const node of tx.list('node')) {
    if (node.status.state === NodeState.down) continue
    for (const own of node.description?.hostNetworks?.subnets ?? []) {
      // Thousands of hosts may be on the same network.
      if (checked.has(own)) continue
      checked.add(own)
      const clash = subnets.find((subnet) => overlap(subnet, own))
      if (clash) throw overlapError(`${clash} overlaps with ${own}, which the host of node ${nodeName(node)} is on`)
    }
  }
}

/** The text of Docker's address manager, followed by the reason. */
function overlapError(why: string): StatusError {
  return new StatusError(
    'forbidden',
    `invalid pool request: Pool overlaps with other one on this address space: ${why}; choose another subnet`,
  )
}

/**
 * The VXLAN identifier that a network asks for. Throws `invalid` for a malformed one, and `conflict` if another network
 * has it and is not being removed.
 */
export function checkVni(spec: NetworkSpec, tx: ReadTx): void {
  const asked = spec.driver.options[vniOption]
  if (asked === undefined) return
  const vni = Number(asked)
  if (!/^\d{1,8}$/.test(asked) || vni < 1 || vni > vniMax)
    throw invalid(`invalid VXLAN network identifier "${asked}": one number from 1 to ${vniMax} is needed`)
  const holder = tx
    .list('network')
    .find(
      (network) =>
        !network.pendingDelete && Number((network.driverState ?? network.spec.driver).options[vniOption]) === vni,
    )
  if (holder)
    throw conflict(
      `VXLAN network identifier ${vni} is in use by ${mention.network(holder.spec.name)}: choose another one, or leave the option out`,
    )
}

/** The subnets that a network asks for by their addresses. */
function subnetsOf(spec: NetworkSpec): string[] {
  return (spec.ipam?.configs ?? [])
    .map(({ subnet }) => subnet)
    .filter((subnet) => subnet !== '' && !isSizeRequest(subnet))
}

/** False if one of them is empty or malformed. */
function overlap(a: string, b: string): boolean {
  return isSubnet(a) && isSubnet(b) && overlaps(parseSubnet(a), parseSubnet(b))
}
