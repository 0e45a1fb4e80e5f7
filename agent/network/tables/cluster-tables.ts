import type { PortHolder } from '#model/hosts/port-holder.js'
import type { Trouble } from '#engine/network/repairs.js'
import type { OpenPort } from '#model/monitoring/open-ports.js'
import { isHttpNetwork } from '#model/http/http-network.js'
import type { Network } from '#model/network.js'
import type { HttpRow, NetworkEndpoint, NetworkPeer, NetworkService } from '#model/networks/network-table.js'

/** One row, or one network, that was added, changed or removed. */
export interface TableRow {
  action: 'update' | 'remove'
  network?: Network
  endpoint?: NetworkEndpoint
  service?: NetworkService
  peer?: NetworkPeer
  http?: HttpRow
}

/** `complete` replaces all rows. `borrowed` rows stand in until then, and say nothing about networks that they lack. */
export type UpdateKind = 'complete' | 'incremental' | 'borrowed'

/** The managers' data about one network of the cluster. */
export interface ClusterNetwork {
  network: Network
  /** By task id. */
  endpoints: Map<string, NetworkEndpoint>
  /** By service id. */
  services: Map<string, NetworkService>
  /** The endpoints of each service. */
  byService: Map<string, Set<NetworkEndpoint>>
  /** The values of the rows for HTTP proxies, by key. Empty on all networks but theirs. */
  httpRows: Map<string, string>
  /** Increases with every changed row. */
  version: number
  /** The nodes that do not answer this one on the data path. All networks share this set. */
  readonly lost: ReadonlySet<string>
  /** See `OutOfReach`. All networks share this set. */
  readonly outOfReach: ReadonlySet<string>
}

/** The parts of the tables that an update changed. */
export interface Touched {
  /** Ids of networks that were added or whose endpoints changed. */
  networks: Set<string>
  /** Ids of the changed networks whose rows must all be checked. */
  whole: Set<string>
  /** Endpoints that were added, removed or moved. */
  moves: { networkId: string; before?: NetworkEndpoint; after?: NetworkEndpoint }[]
  /** Services whose row or serving tasks changed, by network. */
  services: Map<string, Set<string>>
  /** Ids of networks that this node no longer needs. */
  gone: Set<string>
  peers: boolean
}

/** A published port that this node cannot open, usually because another program has it. */
export interface RefusedPort {
  /** Such as `8080/tcp`, or `127.0.0.1:5432/tcp`. */
  port: string
  serviceName: string
  reason: string
  /** Only admins may learn who it is, so the reason does not say. */
  holder?: PortHolder
}

/** A port at which a serving task of this node does not take the connections that it gets. */
export interface ClosedPort {
  serviceId: string
  serviceName: string
  port: number
}

/** One way in which clients' traffic reaches another node. */
export interface Path {
  kind: 'vxlan' | 'wireguard' | 'proxy'
  nodeId: string
  /** The port that firewalls have to admit. */
  port: number
  isOpen(): Promise<boolean>
}

/** The key of the trouble of a host that lacks its device on the network of the HTTP proxies. */
export const httpPartKey = 'network of the HTTP proxy'

/** A way to another node that loses the largest packets. Sizes are those of the packets between the hosts. */
export interface NarrowPath {
  kind: 'vxlan' | 'wireguard'
  nodeId: string
  /** The largest packet that this node sends on it. */
  mtu: number
  /** The largest packet that passes in both directions. */
  passingMtu: number
}

/** A node probes the paths to only a few others, so it knows nothing of the rest. */
export type Reach = 'reached' | 'unreached' | 'unknown'

/** The tables that the managers sent to this node, in memory. */
export class ClusterTables {
  readonly networks = new Map<string, ClusterNetwork>()
  /** In a large swarm, only the nodes that this one needs to know. */
  readonly peers = new Map<string, NetworkPeer>()
  /** The number of all nodes. 0 if the managers have not said it. */
  nodeCount = 0
  /** The parts of the tables that this node could not apply. Set by the code that updates the kernel. */
  troubles: () => readonly Trouble[] = () => []
  /** These three are set like `troubles`. */
  openPorts: () => readonly OpenPort[] = () => []
  closedPorts: () => readonly ClosedPort[] = () => []
  /** See `findIpv4Listeners`. */
  ipv4Listeners: () => readonly ClosedPort[] = () => []
  refusedPorts: () => readonly RefusedPort[] = () => []
  /** Set like `troubles`. Returns what the last probes have found, and starts the next ones. */
  probePaths: () => readonly Path[] = () => []
  /** Like `probePaths`, but waits for the first result of a path. */
  probeSizes: () => Promise<readonly NarrowPath[]> = () => Promise.resolve([])
  /** Set like `troubles`. It starts no probe. */
  reachOnPath: (kind: Path['kind'], nodeId: string) => Reach = () => 'unknown'
  /** Set like `troubles`. Whether new TCP connections to a service without a serving task wait, instead of being refused. */
  isHeld: (networkId: string, serviceId: string) => boolean = () => false
  /** These two are set like `troubles`. See `Changeovers`. */
  changeoverSteps: () => string[] = () => []
  stalledChangeovers: () => string[] = () => []
  /** False after a start of the daemon, until the managers have sent all tables. */
  isComplete = false
  /** Set while it has only the rows of `BorrowedTables`. */
  isBorrowed = false
  /** Called after each change. */
  onChange: () => void = () => undefined
  private readonly lostNodes = new Set<string>()
  private readonly tasksOutOfReach = new Set<string>()
  /** The tasks that this node takes out of traffic by itself. */
  private withheld: ReadonlySet<string> = new Set()
  /** The rows that the managers sent, by those that stand in for them because their tasks are withheld. */
  private readonly sentRows = new WeakMap<NetworkEndpoint, NetworkEndpoint>()
  private readonly rowsWithRole = new Set<NetworkEndpoint>()
  private readonly rowsOfDownNodes = new Set<NetworkEndpoint>()

  /** The nodes that do not answer this one on the data path. New flows avoid them while other nodes have tasks. */
  get lost(): ReadonlySet<string> {
    return this.lostNodes
  }

  /** The tasks to which this node leads no visitor. See `OutOfReach`. */
  get outOfReach(): ReadonlySet<string> {
    return this.tasksOutOfReach
  }

  /** Whether tunnels reach other nodes, and none that was probed is silent. */
  get hasWorkingTunnels(): boolean {
    const results = new Set([...this.peers.keys()].map((nodeId) => this.reachOnPath('wireguard', nodeId)))
    return results.has('reached') && !results.has('unreached')
  }

  /** The problems of a network on this node, in sentences. */
  troublesOf(networkId: string): string[] {
    return this.troubles()
      .filter((one) => one.networkId === undefined || one.networkId === networkId)
      .map(({ text }) => text)
  }

  /** The failures of the HTTP proxies' own network, which the proxy reports as its problem. */
  get httpTroubles(): Trouble[] {
    return this.troubles().filter(({ networkId }) => networkId !== undefined && networkId === this.http?.network.id)
  }

  /** Whether any network has a service. */
  get hasServices(): boolean {
    for (const { services } of this.networks.values()) if (services.size > 0) return true
    return false
  }

  /** The table of the HTTP proxies' network. Undefined while the swarm has no routes. */
  get http(): ClusterNetwork | undefined {
    for (const table of this.networks.values())
      if (isHttpNetwork(table.network.spec) && table.services.size > 0) return table
    return undefined
  }

  /** The tables that lead visitors to tasks: those of the published ports, and of the HTTP proxies. */
  listVisited(): ClusterNetwork[] {
    return [...this.networks.values()].filter(({ network: { spec } }) => spec.ingress || isHttpNetwork(spec))
  }

  setOutOfReach(taskIds: ReadonlySet<string>): Touched {
    const touched = emptyTouched()
    for (const id of this.tasksOutOfReach.symmetricDifference(taskIds))
      for (const row of this.listVisited().flatMap(({ endpoints }) => endpoints.get(id) ?? []))
        touch(touched, row.networkId, row.serviceId)
    this.tasksOutOfReach.clear()
    for (const id of taskIds) this.tasksOutOfReach.add(id)
    return touched
  }

  /** Sets the nodes that do not answer. Returns the services with tasks on nodes whose state changed. */
  setLostNodes(nodeIds: ReadonlySet<string>): Touched {
    const touched = emptyTouched()
    const differs = (id: string): boolean => this.lostNodes.has(id) !== nodeIds.has(id)
    for (const { endpoints } of this.networks.values()) {
      for (const { networkId, serviceId, nodeId, serving } of endpoints.values())
        if (serving && differs(nodeId)) touch(touched, networkId, serviceId)
    }
    this.lostNodes.clear()
    for (const id of nodeIds) this.lostNodes.add(id)
    this.onChange()
    return touched
  }

  /** Sets the tasks that get no traffic from this node, whatever their rows say. */
  withhold(taskIds: ReadonlySet<string>): Touched {
    const changed = [...this.withheld, ...taskIds].filter((id) => this.withheld.has(id) !== taskIds.has(id))
    this.withheld = taskIds
    const rows = [...this.networks.values()].flatMap(({ endpoints }) =>
      changed.flatMap((id) => endpoints.get(id) ?? []),
    )
    return this.apply(
      'incremental',
      rows.map((row) => ({ action: 'update', endpoint: this.sentRows.get(row) ?? row })),
    )
  }

  /** The rows of primaries and their replicas. */
  listRowsWithRole(): NetworkEndpoint[] {
    return [...this.rowsWithRole]
  }

  listRowsOfDownNodes(): NetworkEndpoint[] {
    return [...this.rowsOfDownNodes]
  }

  /** The rows of those that the managers take for primaries, even if they are withheld. */
  listSentPrimaries(): NetworkEndpoint[] {
    return this.listRowsWithRole().filter((row) => (this.sentRows.get(row) ?? row).role === 'primary')
  }

  /** Stores the rows. A complete set replaces everything. */
  apply(kind: UpdateKind, rows: readonly TableRow[]): Touched {
    const touched = emptyTouched()
    if (kind === 'complete') this.clear(touched)
    for (const row of rows) this.take(row, touched)
    for (const id of this.networks.keys()) touched.gone.delete(id)
    this.isComplete ||= kind === 'complete'
    this.isBorrowed = !this.isComplete && (this.isBorrowed || kind === 'borrowed')
    this.onChange()
    return touched
  }

  /** The service's tasks that may get new flows. */
  backends(networkId: string, serviceId: string): NetworkEndpoint[] {
    return [...(this.networks.get(networkId)?.byService.get(serviceId) ?? [])].filter(({ serving }) => serving)
  }

  private clear(touched: Touched): void {
    for (const [id, { services, byService }] of this.networks) {
      touched.gone.add(id)
      touched.networks.add(id)
      touched.whole.add(id)
      for (const serviceId of [...services.keys(), ...byService.keys()]) touch(touched, id, serviceId)
    }
    touched.peers = true
    this.networks.clear()
    this.peers.clear()
    this.rowsWithRole.clear()
    this.rowsOfDownNodes.clear()
  }

  private withheldRowOf(sent: NetworkEndpoint): NetworkEndpoint {
    const row = { ...sent, serving: false }
    if (sent.serving) row.starting = true
    if (sent.role) row.role = 'replica'
    this.sentRows.set(row, sent)
    return row
  }

  private take({ action, network, endpoint: sent, service, peer, http }: TableRow, touched: Touched): void {
    const endpoint = sent && this.withheld.has(sent.taskId) ? this.withheldRowOf(sent) : sent
    const removes = action === 'remove'
    if (peer) {
      touched.peers = true
      if (removes) this.peers.delete(peer.nodeId)
      else this.peers.set(peer.nodeId, peer)
    } else if (network) {
      touched.networks.add(network.id)
      touched.whole.add(network.id)
      if (removes) {
        for (const rows of [this.rowsWithRole, this.rowsOfDownNodes])
          for (const row of rows) if (row.networkId === network.id) rows.delete(row)
        this.networks.delete(network.id)
        touched.gone.add(network.id)
        return
      }
      const present = this.networks.get(network.id)
      if (present) {
        present.network = network
        present.version++
      } else
        this.networks.set(network.id, {
          network,
          endpoints: new Map(),
          services: new Map(),
          byService: new Map(),
          httpRows: new Map(),
          version: 0,
          lost: this.lostNodes,
          outOfReach: this.tasksOutOfReach,
        })
    } else if (endpoint) {
      const table = this.networks.get(endpoint.networkId)
      if (!table) return
      table.version++
      const before = table.endpoints.get(endpoint.taskId)
      if (before) {
        const group = table.byService.get(before.serviceId)
        group?.delete(before)
        this.rowsWithRole.delete(before)
        this.rowsOfDownNodes.delete(before)
        if (group?.size === 0) table.byService.delete(before.serviceId)
      }
      if (removes) table.endpoints.delete(endpoint.taskId)
      else {
        table.endpoints.set(endpoint.taskId, endpoint)
        if (endpoint.role) this.rowsWithRole.add(endpoint)
        if (endpoint.nodeDown) this.rowsOfDownNodes.add(endpoint)
        const group = table.byService.get(endpoint.serviceId) ?? new Set()
        table.byService.set(endpoint.serviceId, group.add(endpoint))
      }
      // A change of which tasks serve moves no packets on the network itself.
      if (
        removes ||
        !before ||
        before.nodeAddress !== endpoint.nodeAddress ||
        before.addresses.join() !== endpoint.addresses.join()
      ) {
        touched.networks.add(endpoint.networkId)
        touched.moves.push({
          networkId: endpoint.networkId,
          ...(before && { before }),
          ...(!removes && { after: endpoint }),
        })
      }
      if (before?.serving || endpoint.serving) touch(touched, endpoint.networkId, endpoint.serviceId)
    } else if (service) {
      const table = this.networks.get(service.networkId)
      if (!table) return
      table.version++
      if (removes) table.services.delete(service.serviceId)
      else table.services.set(service.serviceId, service)
      touch(touched, service.networkId, service.serviceId)
    } else if (http) {
      const table = this.networks.get(http.networkId)
      if (!table) return
      table.version++
      if (removes) table.httpRows.delete(http.key)
      else table.httpRows.set(http.key, http.value)
    }
  }
}

/** The endpoints on nodes that answer on the data path, or all endpoints if there are none. */
export function preferReachable<E extends { nodeId: string }>(
  endpoints: readonly E[],
  lost: ReadonlySet<string>,
): readonly E[] {
  if (lost.size === 0) return endpoints
  const left = endpoints.filter(({ nodeId }) => !lost.has(nodeId))
  return left.length > 0 ? left : endpoints
}

export function emptyTouched(): Touched {
  return { networks: new Set(), whole: new Set(), moves: [], services: new Map(), gone: new Set(), peers: false }
}

export function touch({ services }: Touched, networkId: string, serviceId: string): void {
  if (serviceId === '') return
  const set = services.get(networkId) ?? new Set()
  services.set(networkId, set.add(serviceId))
}

/** Where proxies reach a task: at its own address, or at its node's if it is on the host's network. */
export function routedAddressOf(
  { endpoints }: ClusterNetwork,
  { addresses, nodeId }: NetworkEndpoint,
): string | undefined {
  return addresses[0] ?? endpoints.get(nodeId)?.addresses[0]
}
