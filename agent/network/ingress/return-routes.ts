import type { Logger } from '#base/log.js'
import { deepEqual } from '#model/schema/equality.js'
import { LinkBatch, Links } from '#engine/kernel/link.js'
import { Netns } from '#engine/kernel/netns.js'
import type { Route, Rule } from '#engine/kernel/netlink-route.js'
import { Nft } from '#engine/kernel/nft.js'
import { NftElements } from '#engine/kernel/nft-elements.js'
import { writeSysctl, writeSysctlIfPresent } from '#engine/kernel/sysctl.js'
import { gatewayEndpoint } from '#engine/network/endpoint.js'
import type { Endpoint } from '#engine/network/endpoint.js'
import { macOfNode, markOfNode, zoneOfNode } from '#engine/network/drivers/overlay/data-path.js'
import type { Protocol } from '#engine/network/types.js'
import { linkLocalAddressOfNode } from './node-address.js'
import { taskTables, fullTaskTable, localMark } from './task-ruleset.js'
import type { TaskIngress } from './task-ruleset.js'
import { keepHalfClosedConnections } from '#engine/network/firewall/half-closed.js'

/** Before the main table, after the local one. */
const rulePriority = 100
const anyMark = 0xffff_ffff
/** After the main table. */
const lastPriority = 40_000
/**
 * The table where answers without a tracked connection find a route before they get their mark, if there is no default
 * route.
 */
const datagramTable = 0x0200_0000

/** A port of a task whose protocol has no connections in the kernel. */
export interface DatagramPort {
  protocol: Protocol
  port: number
}

interface Task {
  path: string
  ingress: Endpoint
  outside: string[]
  own: TaskIngress['own']
  /** Its endpoint on a bridge of this host, which has its default route. */
  localEndpoint: Endpoint | undefined
  /** The nodes that it has routes for, by address. */
  routed: Set<string>
  /** The families in which datagrams have no other route. */
  closed: readonly Family[]
  /** The ports that it has rules for, as text. */
  ports: Map<string, FamilyPort>
  /** The values that its table was made from, as text. Undefined before they are known. */
  rules: string | undefined
}

type Family = 4 | 6
type FamilyPort = DatagramPort & { family: Family }

/**
 * Return routes from tasks on the ingress network: answers leave through the node that the request came through. Each
 * node has a mark, a rule and a routing table for each family, with numbers that follow from its address.
 */
export class ReturnRoutes {
  private readonly tasks = new Map<string, Task>()
  /** Whether the kernel has connection tracking zones, which separate the flows of different nodes. */
  private hasConntrackZones = true

  constructor(
    private readonly deps: {
      /** The addresses of all nodes on the data path. */
      nodes: () => string[]
      /** The UDP and SCTP ports of the service whose task has this address on the ingress network. */
      datagramPorts: (address: string) => DatagramPort[]
      log: Logger
    },
  ) {}

  /** `localEndpoint` is the task's endpoint on a bridge of this host, if that has its default route. */
  set(
    containerId: string,
    path: string,
    ingress: Endpoint,
    endpoints: readonly Endpoint[],
    localEndpoint: Endpoint | undefined,
  ): void {
    const [gateway4, gateway6] = [gatewayEndpoint(endpoints, 4), gatewayEndpoint(endpoints, 6)]
    const outside = [gateway4?.ipv4Address, gateway6?.ipv6Address ?? gateway4?.outboundIpv6Address].filter(
      (one) => one !== undefined,
    )
    const before = this.tasks.get(containerId)
    const same =
      before?.ingress.endpointId === ingress.endpointId &&
      before.localEndpoint?.endpointId === localEndpoint?.endpointId
    const own = endpoints.flatMap(({ ipv4Address, ipv4PrefixLength }) =>
      ipv4Address === '' ? [] : [{ address: ipv4Address, prefixLength: ipv4PrefixLength }],
    )
    if (same && before.outside.join() === outside.join() && deepEqual(before.own, own)) return
    // The kernel removes routes with their interface.
    const kept = before?.ingress.endpointId === ingress.endpointId ? before.routed : new Set<string>()
    this.tasks.set(containerId, {
      path,
      ingress,
      outside,
      own,
      localEndpoint,
      routed: kept,
      closed: before?.closed ?? [],
      ports: before?.ports ?? new Map<string, FamilyPort>(),
      rules: before?.rules,
    })
    this.attempt(containerId)
  }

  /** Sets the task's routes again, which the kernel has removed with an interface. */
  restore(containerId: string): void {
    this.tasks.get(containerId)?.routed.clear()
    this.attempt(containerId)
  }

  delete(containerId: string): void {
    this.tasks.delete(containerId)
  }

  /** Nodes were added or removed. */
  update(): void {
    for (const containerId of this.tasks.keys()) this.attempt(containerId)
  }

  /** Published ports of services changed. */
  updatePorts(): void {
    for (const [containerId, task] of this.tasks) {
      const wanted = this.portsOf(task)
      if (wanted.size !== task.ports.size || [...wanted.keys()].some((key) => !task.ports.has(key)))
        this.attempt(containerId)
    }
  }

  private attempt(containerId: string): void {
    const task = this.tasks.get(containerId)
    if (!task) return
    try {
      this.reconcileTask(task)
    } catch (err) {
      this.deps.log.error('answers of a task to published ports cannot be routed', { container: containerId, err })
    }
  }

  private reconcileTask(task: Task): void {
    const { path, ingress, outside, own, routed } = task
    const nodes = this.deps.nodes()
    // Unknown yet: after a start of the daemon, the rules stay until the managers send them.
    if (nodes.length === 0) return
    using netns = Netns.open(path)
    using links = netns.run(() => Links.open())
    const device = ingress.interfaceName
    const index = links.find(device)?.index
    if (index === undefined) return
    const localIndex = task.localEndpoint && links.find(task.localEndpoint.interfaceName)?.index
    const localEndpoint =
      task.localEndpoint && localIndex !== undefined ? { ...task.localEndpoint, index: localIndex } : undefined
    const ipv6 = links.addresses().some((one) => one.index === index && one.address === ingress.ipv6Address)
    netns.run(() => {
      // Answers of a connection use the mark of its first packet.
      writeSysctl('net/ipv4/tcp_fwmark_accept', '1')
      writeSysctl('net/ipv4/fwmark_reflect', '1')
      if (ipv6) writeSysctlIfPresent('net/ipv6/fwmark_reflect', '1')
      // Clients come in by this device from addresses that are routed elsewhere.
      for (const name of [device, ...(localEndpoint ? [localEndpoint.interfaceName] : [])]) {
        writeSysctl(`net/ipv4/conf/${name}/rp_filter`, '2')
        // If the task has no default route, there is one to clients by the mark.
        writeSysctl(`net/ipv4/conf/${name}/src_valid_mark`, '1')
      }
    })
    if (localEndpoint)
      links.apply(
        new LinkBatch().addRule(localRule).setRoute({
          family: 4,
          destination: '0.0.0.0/0',
          gateway: localEndpoint.ipv4Gateway,
          index: localEndpoint.index,
          table: localMark,
          onLink: true,
        }),
      )
    const wanted = new Set(nodes)
    // Use one batch for each node: the kernel's answers to all of them might not fit its buffer.
    for (const node of wanted) if (!routed.has(node)) links.apply(addReturnRoute(new LinkBatch(), node, index, ipv6))
    for (const node of routed) if (!wanted.has(node)) links.apply(deleteReturnRoute(new LinkBatch(), node, index, ipv6))
    task.routed = wanted
    const addresses = [ingress.ipv4Address, ...(ipv6 ? [ingress.ipv6Address] : [])].filter((one) => one !== '')
    task.closed = ([4, 6] as const).filter(
      (family) => (family === 4 || ipv6) && !outside.some((one) => one.includes(':') === (family === 6)),
    )
    this.syncDatagramRules(task, links, index)
    const ingressNodes = nodes.map((node) => ({ mac: macOfNode(node), mark: markOfNode(node), zone: zoneOfNode(node) }))
    this.syncRules(task, netns, {
      device,
      addresses,
      outside,
      own,
      nodes: ingressNodes,
      ...(localEndpoint && { localDevice: localEndpoint.interfaceName }),
    })
  }

  /** Existing flows continue: there is a table at every moment, and an equal one is not replaced. */
  private syncRules(task: Task, netns: Netns, rules: Omit<TaskIngress, 'hasConntrackZones'>): void {
    const text = JSON.stringify(rules)
    if (task.rules === text) return
    task.rules = undefined
    using nft = netns.run(() => Nft.open())
    using elements = netns.run(() => new NftElements())
    const present = elements.tables()
    const table = taskTables.find((name) => !present.includes(name)) ?? taskTables[0]
    // Delete only where needed, because the socket's close then waits for a grace period of the kernel.
    const removal = present.includes(table) ? `delete table inet ${table}\n` : ''
    const create = (all: TaskIngress): void => nft.run(removal + fullTaskTable(table, all))
    try {
      this.load(create, rules)
    } catch {
      // Newer kernels let no rule rewrite packets in a network namespace that belongs to a user namespace.
      this.load(create, { ...rules, withoutStandIns: true })
    }
    netns.run(keepHalfClosedConnections)
    const outdated = taskTables.filter((name) => name !== table && present.includes(name))
    if (outdated.length > 0) nft.run(outdated.map((name) => `delete table inet ${name}`).join('\n'))
    task.rules = text
  }

  private load(create: (rules: TaskIngress) => void, rules: Omit<TaskIngress, 'hasConntrackZones'>): void {
    try {
      create({ ...rules, hasConntrackZones: this.hasConntrackZones })
    } catch (err) {
      if (!this.hasConntrackZones) throw err
      create({ ...rules, hasConntrackZones: false })
      this.hasConntrackZones = false
      this.deps.log.info(
        'this kernel has no zones of connection tracking: a client that uses one port for connections to several nodes may wait for answers',
        { err },
      )
    }
  }

  /**
   * An answer to a datagram needs a route before it gets a mark. Tasks have a default route of a family only if one of
   * their networks provides it. Otherwise, this adds one for answers from the service's published ports only.
   */
  private syncDatagramRules(task: Task, links: Links, index: number): void {
    const wanted = this.portsOf(task)
    const batch = new LinkBatch()
    if (wanted.size > 0)
      for (const family of task.closed)
        batch.setRoute({ family, destination: family === 4 ? '0.0.0.0/0' : '::/0', index, table: datagramTable })
    for (const [key, port] of wanted) if (!task.ports.has(key)) batch.addRule(datagramRule(port))
    for (const [key, port] of task.ports) if (!wanted.has(key)) batch.deleteRule(datagramRule(port))
    if (batch.requests.length > 0) links.apply(batch)
    task.ports = wanted
  }

  private portsOf({ ingress, closed }: Task): Map<string, FamilyPort> {
    const ports = this.deps.datagramPorts(ingress.ipv4Address)
    return new Map(
      closed.flatMap((family) =>
        ports.map((one) => [`${family}/${one.protocol}/${one.port}`, { ...one, family }] as const),
      ),
    )
  }
}

const localRule: Rule = { family: 4, mark: localMark, mask: anyMark, table: localMark, priority: rulePriority }
const datagramRule = ({ family, protocol, port }: FamilyPort): Rule => ({
  family,
  mark: 0,
  mask: anyMark,
  table: datagramTable,
  priority: lastPriority,
  from: { protocol, port },
})

function addReturnRoute(batch: LinkBatch, node: string, index: number, ipv6: boolean): LinkBatch {
  for (const { rule, route } of returnRoutesTo(node, index, ipv6)) batch.addRule(rule).setRoute(route)
  return batch
}

function deleteReturnRoute(batch: LinkBatch, node: string, index: number, ipv6: boolean): LinkBatch {
  for (const { rule, route } of returnRoutesTo(node, index, ipv6)) batch.deleteRule(rule).deleteRoute(route)
  return batch
}

function returnRoutesTo(node: string, index: number, ipv6: boolean): { rule: Rule; route: Route }[] {
  const table = markOfNode(node)
  return ([4, 6] as const)
    .filter((family) => family === 4 || ipv6)
    .map((family) => ({
      rule: { family, mark: table, mask: anyMark, table, priority: rulePriority },
      route: {
        family,
        index,
        table,
        onLink: true,
        destination: family === 4 ? '0.0.0.0/0' : '::/0',
        // With an IPv6 data path, nodes have no IPv4 address that all others know. Packets need only the MAC address.
        gateway: family === 4 && !node.includes(':') ? node : linkLocalAddressOfNode(node),
      },
    }))
}
