import { listSome } from '#base/list-some.js'
import { boundAddressOf, isLoopback, portName, splitByWidth } from '#model/networks/port-access.js'
import { isPrivate, matchPrivatePorts, portsInLabel, privatePortsLabel } from '#model/networks/private-port-label.js'
import { hostAddressesMax, type Node } from '#model/node.js'
import type { PortConfig, ServiceSpec } from '#model/service.js'
import type { ReadTx } from '../../store/store.js'

/** Why private ports of a service are closed where the user expects them. */
export interface ClosedPorts {
  kind: 'unpublished' | 'no-address'
  message: string
  remedy: string
}

/** A port whose number the swarm chooses goes by its target. */
export function namePorts(ports: readonly PortConfig[]): string {
  const names = ports.map((port) => portName({ ...port, publishedPort: port.publishedPort || port.targetPort }))
  return listSome([...new Set(names)])
}

/** `spec` is as it is stored. */
export function findClosedPorts(tx: ReadTx, { name, labels, endpoint }: ServiceSpec): ClosedPorts[] {
  const { unmatched } = matchPrivatePorts(endpoint?.ports ?? [], portsInLabel(labels, privatePortsLabel))
  if (unmatched.length > 0) {
    const message = `The private port ${namePorts(unmatched)} of ${name} is closed, because it is not among the service's ports.`
    return [{ kind: 'unpublished', message, remedy: 'Deploy the service again, or publish the port.' }]
  }
  const ports = splitByWidth(endpoint?.ports.filter(isPrivate) ?? []).narrow
  if (ports.length === 0) return []
  const missing = listMissingAddresses(
    ports,
    tx.list('node').filter(({ description }) => description !== undefined),
  )
  if (missing.length === 0) return []
  return [
    {
      kind: 'no-address',
      message: `Port ${namePorts(ports.filter(({ access }) => missing.includes(access.address)))} of ${name} is closed, because no node has the address ${listSome(missing)}.`,
      remedy: 'Correct the address, or bring up the interface that has it. The port then opens by itself.',
    },
  ]
}

/** The addresses that the ports are bound to, and that none of the nodes has. */
export function listMissingAddresses(ports: readonly PortConfig[], nodes: readonly Node[]): string[] {
  const addresses = new Set(ports.flatMap(({ access }) => boundAddressOf(access) ?? []))
  return [...addresses].filter((one) => !isLoopback(one) && !nodes.some((node) => mayHave(node, one)))
}

function mayHave({ description }: Node, address: string): boolean {
  const addresses = description?.hostAddresses?.addresses
  return !addresses || addresses.length >= hostAddressesMax || addresses.includes(address)
}

/** Sentences for ports that are closed. */
export function closedPortWarnings(tx: ReadTx, spec: ServiceSpec): string[] {
  return findClosedPorts(tx, spec).map(({ message, remedy }) => `${message} ${remedy.slice(0, -1)}`)
}
