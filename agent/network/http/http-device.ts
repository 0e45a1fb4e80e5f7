import { httpDevice, isHttpNetwork } from '#model/http/http-network.js'
import { parseHttpRoutes } from '#model/http/http-route.js'
import { portOfTask } from '#model/http/task-routes.js'
import { LinkBatch } from '#engine/kernel/link.js'
import type { Rule } from '#engine/kernel/netlink-route.js'
import type { NetworkController } from '#engine/network/controller.js'
import { macOfNode } from '#engine/network/drivers/overlay/data-path.js'
import type { ExpectedDevice } from '#engine/network/namespace-state.js'
import type { ClusterNetwork, ClusterTables } from '../tables/cluster-tables.js'
import { storedNetwork } from '../tables/stored-network.js'
import { fullHttpTable, httpTable, removeHttpTable } from './http-ruleset.js'

/** The routing table with the network's subnet. The main table has no route to it. */
const routingTable = 0x0800_0000
const userRule: Rule = { family: 4, table: routingTable, priority: 88 }
/** For the reverse path check of answers, and for the packets of closed sockets: neither has a user. */
const sourceRule: Rule = { family: 4, table: routingTable, priority: 89 }

export interface HttpDeviceDeps {
  controller: NetworkController
  tables: ClusterTables
  /** The user that the proxy runs as. */
  uid: number
}

/** The host's own device on the network of the HTTP proxies. It exists while the swarm has routes. */
export class HttpDevice {
  /** The network and the address that the kernel has. Empty for none, and undefined if that is not known. */
  private applied: string | undefined
  private rules: string | undefined
  /** What the kernel has to keep. */
  private expected: { device: ExpectedDevice; rules: Rule[] } | undefined

  constructor(private readonly deps: HttpDeviceDeps) {
    const { firewall, kernel } = deps.controller
    firewall.guard.add(httpTable, () => {
      if (this.rules !== undefined) kernel.nft.run(this.rules)
    })
  }

  /** Applies the tables. Rejects with the kernel's error, or the reason why this host cannot encrypt. */
  async reconcile(): Promise<void> {
    const { controller, tables } = this.deps
    const table = tables.http
    const address = table?.endpoints.get(controller.dataPath?.nodeId ?? '')?.addresses[0]
    const wanted = table && address !== undefined ? `${table.network.id} ${address}` : ''
    if (wanted === this.applied) {
      const rules = table && address !== undefined ? this.rulesFor(table, address) : undefined
      if (rules !== undefined && rules !== this.rules) this.setRules(rules)
      return
    }
    this.applied = this.expected = undefined
    await this.removeOthers(wanted === '' ? undefined : table?.network.id)
    if (table && address !== undefined) await this.plug(table, address)
    this.applied = wanted
  }

  findDrift(): string | undefined {
    if (!this.expected) return undefined
    const present = this.deps.controller.kernel.state.read()
    return present.findDeviceDrift(this.expected.device) ?? present.findRuleDrift(this.expected.rules)
  }

  /** Like `reconcile`, but relies on nothing that the kernel had before. */
  restore(): Promise<void> {
    this.applied = undefined
    return this.reconcile()
  }

  private rulesFor(table: ClusterNetwork, address: string): string {
    const { controller, uid } = this.deps
    const subnet = storedNetwork(table.network).ipam.config[0]?.subnet ?? ''
    const ports = listPortsOnHost(table, controller.dataPath?.nodeId)
    // The nodes' own endpoints are those without a service.
    const listProxies = (): string[] => [...(table.byService.get('') ?? [])].flatMap(({ addresses }) => addresses)
    const onHost = ports.length > 0 ? { ports, proxies: listProxies() } : undefined
    return fullHttpTable({ uid, address, subnet, onHost })
  }

  private setRules(rules: string): void {
    this.deps.controller.kernel.nft.run(rules)
    this.rules = rules
  }

  private async plug(table: ClusterNetwork, address: string): Promise<void> {
    const network = storedNetwork(table.network)
    const { controller, uid } = this.deps
    const { kernel, networks } = controller
    const subnet = network.ipam.config[0]?.subnet ?? ''
    this.setRules(this.rulesFor(table, address))
    // Store it first, so that the next daemon keeps or removes the devices.
    await networks.ensureCluster(network)
    await networks.overlayDriver.prepare(network)
    const mac = macOfNode(address)
    networks.overlayDriver.plugHost(network, { name: httpDevice, mac, addresses: [address] })
    const device = kernel.links.find(httpDevice)
    const index = device?.index ?? 0
    const batch = new LinkBatch().setLink(index, { linkLocalIpv6: false })
    if (device?.mac !== mac) batch.setLink(index, { mac })
    for (const old of kernel.links.addresses())
      if (old.index === index && old.address !== address) batch.deleteAddress(old).deleteRule(sourceRule)
    const own = { index, address, prefixLength: 32 }
    const route = { family: 4, destination: subnet, index, source: address, table: routingTable } as const
    const routingRules = [
      { ...userRule, uid },
      { ...sourceRule, source: address },
    ]
    kernel.restoreAddressRoutes(httpDevice, [own])
    kernel.links.apply(batch.addAddress(own).setLink(index, { up: true }).setRoute(route))
    kernel.ensureRules(routingRules)
    this.expected = { device: { name: httpDevice, mac, addresses: [own], routes: [route] }, rules: routingRules }
  }

  /** Takes the host off every network of proxies but this one, also after an earlier daemon. */
  private async removeOthers(keptId: string | undefined): Promise<void> {
    const { kernel, networks } = this.deps.controller
    const other = networks.all().find((one) => isHttpNetwork(one) && one.id !== keptId)
    if (!other && (keptId !== undefined || this.rules === undefined)) return
    if (other) networks.overlayDriver.unplugHost(other.id)
    const batch = new LinkBatch().deleteRule(userRule).deleteRule(sourceRule)
    const left = kernel.links.find(httpDevice)
    kernel.links.apply(left ? batch.deleteLink(left.index) : batch)
    this.rules = undefined
    kernel.nft.run(removeHttpTable)
    // A task may be about to join a network that is still in the tables.
    if (other && !this.deps.tables.networks.has(other.id)) await networks.forgetCluster(other.id)
  }
}

/** The ports at which the node's tasks on the host's network take the requests of their routes. */
function listPortsOnHost({ endpoints, services }: ClusterNetwork, nodeId: string | undefined): number[] {
  const ports = new Set<number>()
  for (const row of endpoints.values()) {
    const label = row.addresses.length === 0 && row.nodeId === nodeId && services.get(row.serviceId)?.http?.label
    if (label) for (const { port } of parseHttpRoutes(label)) ports.add(portOfTask(row.ownPorts, port))
  }
  return [...ports]
}
