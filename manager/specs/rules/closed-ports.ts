import { listSome } from '#base/list-some.js'
import { boundAddressOf, isLoopback, portName, splitByWidth } from '#model/networks/port-access.js'
import { isPrivate, pendingPortsLabel, portsInLabel, privatePortsSince } from '#model/networks/private-port-label.js'
import { hostAddressesMax, nodeName, type Node } from '#model/node.js'
import { runsAtLeast } from '#model/release.js'
import type { PortConfig, ServiceSpec } from '#model/service.js'
import { managersBefore } from '../../store/releases.js'
import type { ReadTx } from '../../store/store.js'

/** Why private ports of a service are closed where the user expects them. */
export interface ClosedPorts {
  kind: 'pending' | 'older-nodes' | 'no-address'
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
  const pending = splitByWidth(portsInLabel(labels, pendingPortsLabel)).narrow
  if (pending.length > 0) {
    const older = managersBefore(tx, privatePortsSince).map(nodeName)
    const remedy =
      older.length > 0
        ? `It opens once all managers run skep ${privatePortsSince}: upgrade ${listSome(older)}.`
        : 'Deploy or update the service again, which opens the port or says why it cannot.'
    return [{ kind: 'pending', message: `The private port ${namePorts(pending)} of ${name} is closed.`, remedy }]
  }
  const ports = splitByWidth(endpoint?.ports.filter(isPrivate) ?? []).narrow
  if (ports.length === 0) return []
  const nodes = listKnownNodes(tx)
  const older = nodes.filter(isOlder)
  const found: ClosedPorts[] = []
  if (older.length > 0)
    found.push({
      kind: 'older-nodes',
      message: `The private port ${namePorts(ports)} of ${name} is closed on ${listSome(older.map(nodeName))}.`,
      remedy: `It needs skep ${privatePortsSince} there: upgrade ${older.length === 1 ? 'that node' : 'those nodes'}.`,
    })
  const missing = listMissingAddresses(ports, nodes)
  if (missing.length > 0)
    found.push({
      kind: 'no-address',
      message: `Port ${namePorts(ports.filter(({ access }) => missing.includes(access.address)))} of ${name} is closed, because no node has the address ${listSome(missing)}.`,
      remedy: 'Correct the address, or bring up the interface that has it. The port then opens by itself.',
    })
  return found
}

/** The addresses that the ports are bound to, and that none of the nodes has. */
export function listMissingAddresses(ports: readonly PortConfig[], nodes: readonly Node[]): string[] {
  const addresses = new Set(ports.flatMap(({ access }) => boundAddressOf(access) ?? []))
  return [...addresses].filter((one) => !isLoopback(one) && !nodes.some((node) => mayHave(node, one)))
}

const listKnownNodes = (tx: ReadTx): Node[] => tx.list('node').filter(({ description }) => description !== undefined)
const isOlder = (node: Node): boolean => !runsAtLeast(node, privatePortsSince)

function mayHave({ description }: Node, address: string): boolean {
  const addresses = description?.hostAddresses?.addresses
  return !addresses || addresses.length >= hostAddressesMax || addresses.includes(address)
}

/** Sentences for ports that are closed, or open in one more IP family than was asked. */
export function closedPortWarnings(tx: ReadTx, spec: ServiceSpec): string[] {
  const closed = findClosedPorts(tx, spec).map(({ message, remedy }) => `${message} ${remedy.slice(0, -1)}`)
  const { wide } = splitByWidth([...portsInLabel(spec.labels, pendingPortsLabel), ...(spec.endpoint?.ports ?? [])])
  const older = wide.length > 0 ? listKnownNodes(tx).filter(isOlder).map(nodeName) : []
  if (older.length === 0) return closed
  return [
    ...closed,
    `Port ${namePorts(wide)} of ${spec.name} is open over IPv4 and IPv6 alike. To keep it to one of them, upgrade ${listSome(older)} to skep ${privatePortsSince}`,
  ]
}
