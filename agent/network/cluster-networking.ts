import { withTimeout, type Clock, TimeLimit } from '#base/clock.js'
import { messageOf, unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import { TimeSlice } from '#base/time-slice.js'
import type { PortHolders } from '#model/hosts/port-holder.js'
import { isPluginDriver, type Network } from '#model/network.js'
import type { NetworkEndpoint } from '#model/networks/network-table.js'
import { deepEqual } from '#model/schema/equality.js'
import type { NetworkController } from '#engine/network/controller.js'
import { macOfIpv4, type StoredNetwork } from '#engine/network/endpoint.js'
import { presentOptionsOf, sendsEncrypted, usesTunnels } from '#model/networks/encrypted-option.js'
import { proxyUid } from '../http/proxy-user.js'
import { BridgedNetworks } from './bridged-networks.js'
import { Changeovers } from './changeovers.js'
import { ClosedPorts } from './http/closed-ports.js'
import { HttpDevice } from './http/http-device.js'
import { linkLocalAddressOfNode } from './ingress/node-address.js'
import { IngressRouter } from './ingress/ingress-router.js'
import { findIpv4Listeners } from './ingress/ipv4-listeners.js'
import { MainAddresses } from './main-address/main-addresses.js'
import { PathProbe } from './path-probe.js'
import { StaleConnections } from './resets/stale-connections.js'
import { SizeProbe } from './size-probe.js'
import { listSizedPaths } from './sized-paths.js'
import { listPaths } from './probed-paths.js'
import { ClientHolds } from './tables/client-holds.js'
import { VipBalancer } from './vip/vip-balancer.js'
import { macOfNode } from '#engine/network/drivers/overlay/data-path.js'
import type { Reachable } from '#engine/network/drivers/overlay/forwarding.js'
import {
  httpPartKey,
  type ClusterTables,
  type TableRow,
  type Touched,
  type UpdateKind,
} from './tables/cluster-tables.js'
import type { WakeService } from './tables/held-requests.js'
import { Repairs, type Part, type Trouble } from '#engine/network/repairs.js'
import { isNodeLocal, nodeLocalSpec, storedNetwork } from './tables/stored-network.js'

export interface ClusterNetworkingDeps {
  controller: NetworkController
  /** The tables that the controller's name server reads too. */
  tables: ClusterTables
  clock: Clock
  log: Logger
  /** Called when this node's own data has changed and the managers need it. */
  announce?: () => void
  /** Without it, connections wake no service. */
  wake?: WakeService
  holders?: PortHolders
  /** Whether a task of this node that has yet to start its container needs the network. */
  isAwaited?: (networkId: string) => boolean
}

/** How long to wait for the managers' tables of a network. They arrive with the task, or just after it. */
const tableWaitMs = 10_000
/** How long to wait for a removed network's tasks to end. Most tasks take less. */
const nameWaitMs = 60_000
const refusedPortsKey = 'refused ports'
/** Needs the tunnels like a network, so that they work before a task comes. */
const tablesUser = 'tables'

/**
 * This node's part of the cluster's networks: applies the managers' tables to forwarding entries, virtual IPs,
 * published ports and names. If the kernel refuses something for one network, only that network is retried.
 */
export class ClusterNetworking implements Disposable {
  private readonly balancer: VipBalancer
  private readonly ingress: IngressRouter
  private readonly staleConnections: StaleConnections
  private readonly httpDevice: HttpDevice
  private readonly bridged: BridgedNetworks
  private readonly closedPorts: ClosedPorts
  private readonly holds: ClientHolds
  private readonly changeovers: Changeovers
  private readonly awaited = new Map<string, Set<() => void>>()
  private readonly repairs: Repairs
  /** Runs updates and repairs one after another. */
  private readonly work = new Sequencer()
  /** Why published ports do not answer here. Undefined while they do. */
  private noIngress: string | undefined

  constructor(private readonly deps: ClusterNetworkingDeps) {
    const { controller, log, tables, holders, wake = () => Promise.resolve() } = deps
    this.balancer = new VipBalancer(tables, () => controller.dataPath?.nodeId ?? '', log)
    this.ingress = new IngressRouter(controller, tables, { clock: deps.clock, rng: controller.rng, log, wake, holders })
    this.staleConnections = new StaleConnections({ tables, onHost: (act) => controller.kernel.run(act), proxyUid, log })
    this.httpDevice = new HttpDevice({ controller, tables, uid: proxyUid })
    this.bridged = new BridgedNetworks(deps)
    this.repairs = new Repairs({
      clock: deps.clock,
      rng: controller.rng,
      log,
      exclusively: (act) => this.work.run(act),
    })
    this.repairs.watch(() => [this.tunnelsPart, this.httpPart, this.meshPart, this.refusedPortsPart])
    this.holds = new ClientHolds(
      tables,
      deps.clock,
      (touched) => void this.work.run(() => this.updateBalancing(touched)),
    )
    tables.isHeld = (networkId, serviceId) => this.holds.has(networkId, serviceId)
    this.closedPorts = new ClosedPorts(deps)
    tables.closedPorts = () => this.closedPorts.confirmed
    tables.ipv4Listeners = () => findIpv4Listeners(controller, tables)
    const paths = new PathProbe({ listPaths: () => listPaths(controller, tables, deps.clock), log })
    tables.probePaths = () => {
      void paths.probe()
      return paths.blocked.filter(({ nodeId }) => tables.peers.has(nodeId) && !tables.lost.has(nodeId))
    }
    tables.reachOnPath = (kind, nodeId) => paths.reachOf(kind, nodeId)
    const sizes = new SizeProbe({ listPaths: () => listSizedPaths(controller, tables), clock: deps.clock, log })
    tables.probeSizes = () => sizes.listNarrow()
    tables.troubles = () => this.listTroubles()
    tables.openPorts = () => this.ingress.openPorts
    tables.refusedPorts = () => this.ingress.refusedPorts
    const announce = (): void => deps.announce?.()
    this.changeovers = new Changeovers({
      tables,
      encryption: controller.encryption,
      clock: deps.clock,
      ownId: () => controller.dataPath?.nodeId,
      exclusively: (act) => this.work.run(act),
      announce,
    })
    tables.changeoverSteps = () => this.changeovers.steps
    tables.stalledChangeovers = () => this.changeovers.stalled
    controller.watch(this.balancer)
    controller.watch(new MainAddresses(log))
    controller.watch(this.ingress)
    controller.watch(this.staleConnections)
    controller.encryption.listen({ announce, moved: () => this.syncEncryptedRemotes() })
  }

  /** Sets this node's addresses on the data path, as in `DataPath`. Called again when they change. */
  async begin(nodeId: string, address: string, publicAddress?: string, mayLackAddress = false): Promise<void> {
    const { controller } = this.deps
    const { port = 0, mtu } = controller.dataPath ?? {}
    await controller.setDataPath({
      nodeId,
      address,
      port,
      mtu,
      ...(publicAddress !== undefined && { publicAddress }),
      ...(mayLackAddress && { mayLackAddress }),
    })
    await this.work.run(() => this.repairs.check(this.meshPart))
  }

  /** Removes all networks, after the node left its swarm and its tasks are gone. */
  async end(): Promise<void> {
    const { controller, tables } = this.deps
    await this.ingress.end()
    tables.setLostNodes(new Set())
    tables.setOutOfReach(new Set())
    const touched = tables.apply('complete', [])
    this.holds.follow(touched)
    await this.balancer.update(touched.services)
    await this.work.run(() => this.attempt(this.httpPart, () => this.httpDevice.reconcile()))
    for (const id of touched.gone) {
      this.repairs.settle(`network ${id}`)
      controller.networks.overlayDriver.forgetRemotes(id)
    }
    for (const { id, scope } of controller.networks.all())
      if (scope === 'swarm') await controller.networks.forgetCluster(id)
    controller.encryption.expectOthers(false)
    await controller.encryption.end()
    await this.changeovers.update()
    await controller.vxlanFilter.setSenders(undefined)
    await controller.setDataPath(undefined)
  }

  /**
   * Applies an update of the tables. `port` and `mtu` are the swarm's settings of the data path. When this resolves,
   * everything is applied except for what `incomplete` then lists.
   */
  async apply(kind: UpdateKind, rows: readonly TableRow[], port: number, mtu?: number): Promise<void> {
    await this.work.run(async () => {
      const { tables } = this.deps
      await this.applySettings(port, mtu)
      const slice = new TimeSlice()
      const touched = tables.apply(kind, rows)
      this.holds.follow(touched)
      await slice.pause()
      // Add routes first, so that flows go to a backend only when it can be reached.
      if (touched.peers || touched.whole.size > 0) await this.attempt(this.encryptionPart)
      // Before the remote endpoints, which sweep away the entries that a restarted daemon has not confirmed.
      await this.attempt(this.httpPart, () => this.httpDevice.reconcile())
      if (touched.peers) await this.attempt(this.sendersPart)
      for (const id of touched.networks) {
        const moves = touched.moves.filter(({ networkId }) => networkId === id)
        await this.attempt(this.remotesPartOf(id), () =>
          touched.whole.has(id) ? this.syncRemotes(id) : this.moveRemotes(id, moves),
        )
      }
      if (touched.peers)
        for (const [id, { network }] of tables.networks)
          if (network.spec.ingress && !touched.whole.has(id)) await this.attempt(this.remotesPartOf(id))
      await this.updateBalancing(touched)
      if (kind === 'borrowed') return
      await this.forgetNetworks(touched)
      await this.bridged.followTables()
      for (const id of touched.networks) this.wakeTableWaiters(id)
      if (touched.whole.size > 0) await this.changeovers.update()
    })
  }

  /**
   * Sets the nodes that do not answer on the data path. New flows go to tasks on other nodes if there are any; existing
   * flows stay until `closeStaleConnections` finds their tasks lost.
   */
  async setLostNodes(nodeIds: ReadonlySet<string>): Promise<void> {
    await this.work.run(() => this.updateBalancing(this.deps.tables.setLostNodes(nodeIds)))
  }

  /** Sets the tasks that get no new flows from this node, whatever the managers have said. */
  async withhold(taskIds: ReadonlySet<string>): Promise<void> {
    await this.work.run(() => this.updateBalancing(this.deps.tables.withhold(taskIds)))
  }

  /** Sets the tasks to which published ports lead no new flows. */
  async setOutOfReach(taskIds: ReadonlySet<string>): Promise<void> {
    await this.work.run(() => this.updateBalancing(this.deps.tables.setOutOfReach(taskIds)))
  }

  /** Call it when the HTTP proxy follows the tables too, so that no client connects to the same task again. */
  closeStaleConnections(areTablesNew: boolean): Promise<void> {
    return this.staleConnections.update(areTablesNew)
  }

  /** Resolves when this node balances new flows by the tables, or has failed to for so long that nobody should wait. */
  waitUntilBalanced(): Promise<void> {
    return this.repairs.waitUntilBalanced()
  }

  /** The parts of this node's networks that could not be updated, and are retried. */
  get incomplete(): string[] {
    return this.repairs.incomplete
  }

  /**
   * Adds a network to this host and returns its name. Waits for the managers' tables, and for the removal of an earlier
   * network of that name.
   * Throws `unavailable` if one of them does not happen in time, `conflict` if the host has another network of that
   * name, and `unsupported` with the reason if the network is encrypted and this host cannot encrypt.
   */
  async ensure(network: Network): Promise<string> {
    const { controller, tables } = this.deps
    if (isNodeLocal(network)) {
      await this.waitUntilNameIsFree({ id: network.id, name: network.spec.name })
      await controller.networks.ensureOnNode(nodeLocalSpec(network), {
        id: network.id,
        createdMs: network.meta.createdAtMs,
      })
      return network.spec.name
    }
    if (!tables.networks.has(network.id)) await this.waitForTable(network)
    // The task's copy may be from before the network was encrypted or got a bridge.
    const readNewest = (): StoredNetwork => storedNetwork(tables.networks.get(network.id)?.network ?? network)
    const stored = readNewest()
    await this.waitUntilNameIsFree(stored)
    if (isPluginDriver(stored.driver)) {
      await controller.networks.ensureByPlugin(stored)
      return network.spec.name
    }
    await controller.networks.overlayDriver.prepare(stored)
    // Other nodes accept packets from this node only after they know its key.
    if (sendsEncrypted(stored.options)) await controller.encryption.untilAnnounced()
    await controller.networks.ensureCluster(readNewest())
    return network.spec.name
  }

  private async waitUntilNameIsFree(network: { id: string; name: string }): Promise<void> {
    using limit = new TimeLimit(this.deps.clock, nameWaitMs, () =>
      unavailable(`waiting for the tasks of an earlier network ${network.name} on this node to end`),
    )
    await this.deps.controller.networks.waitUntilNameIsFree(network, limit.signal)
  }

  /** No task of this node uses the network any more. The managers' tables tell when others are removed. */
  async release(network: Network): Promise<void> {
    if (isNodeLocal(network)) await this.deps.controller.networks.forgetCluster(network.id)
    else await this.bridged.release(network.id)
  }

  /** Closes sockets. The kernel's state stays. */
  [Symbol.dispose](): void {
    this.repairs[Symbol.dispose]()
    this.closedPorts[Symbol.dispose]()
    this.holds[Symbol.dispose]()
    this.changeovers[Symbol.dispose]()
    this.balancer[Symbol.dispose]()
    this.ingress[Symbol.dispose]()
  }

  /** Refused ports are reported one by one instead, because each concerns only its service. */
  private listTroubles(): Trouble[] {
    return [...this.deps.controller.repairs.troubles, ...this.repairs.troubles].filter(
      ({ key }) => key !== refusedPortsKey,
    )
  }

  private attempt(part: Part, act = part.applyAll): Promise<void> {
    return this.repairs.attempt(part, act)
  }

  /** The node stores them, so that its networks keep them over a restart without a manager. */
  private async applySettings(port: number, mtu: number | undefined): Promise<void> {
    const { controller } = this.deps
    const { dataPath } = controller
    if (!dataPath || port === 0 || (dataPath.port === port && dataPath.mtu === mtu)) return
    await controller.setDataPath({ ...dataPath, port, mtu })
    if (dataPath.mtu === mtu) return
    await this.repairs.reconcile(this.tunnelsPart)
    await controller.reconcileDevices()
  }

  /** Updates the virtual IPs and published ports of these services. */
  private async updateBalancing(touched: Touched): Promise<void> {
    await this.attempt(
      {
        key: 'virtual IPs',
        trouble: 'virtual IPs of containers could not be set',
        balancesFlows: true,
        applyAll: () => this.balancer.retryFailed(),
      },
      () => this.balancer.update(touched.services),
    )
    await this.attempt(
      {
        key: 'published ports',
        trouble: 'cannot reconcile published ports',
        balancesFlows: true,
        applyAll: () => this.reconcileIngress(),
      },
      () => this.reconcileIngress(touched),
    )
  }

  /** Without an update, applies everything. */
  private async reconcileIngress(touched?: Touched): Promise<void> {
    if (await this.prepareIngress()) await (touched ? this.ingress.update(touched) : this.ingress.applyAll())
  }

  /** The part that updates the routes to a network's remote endpoints. */
  private remotesPartOf(id: string): Part {
    const name = this.deps.tables.networks.get(id)?.network.spec.name ?? id
    return {
      key: `network ${id}`,
      network: name,
      networkId: id,
      trouble: 'not everything on a network can be reached',
      applyAll: () => this.syncRemotes(id),
    }
  }

  private get httpPart(): Part {
    const networkId = this.deps.tables.http?.network.id
    return {
      key: httpPartKey,
      ...(networkId !== undefined && { networkId }),
      trouble: 'the HTTP proxy cannot reach tasks',
      findDrift: () => this.httpDevice.findDrift(),
      applyAll: () => this.httpDevice.restore(),
    }
  }

  private get meshPart(): Part {
    return {
      key: 'routing mesh',
      trouble: 'published ports do not reach tasks',
      findDrift: () => this.noIngress ?? this.ingress.findDrift(),
      applyAll: () => (this.noIngress === undefined ? this.ingress.restore() : this.reconcileIngress()),
    }
  }

  private get refusedPortsPart(): Part {
    return {
      key: refusedPortsKey,
      trouble: 'a published port does not lead to its service on this node',
      findDrift: () => this.ingress.refusedPorts.map(({ port, reason }) => `${port}: ${reason}`)[0],
      applyAll: () => this.ingress.retryRefusedPorts(),
    }
  }

  private get tunnelsPart(): Part {
    const { encryption, networks } = this.deps.controller
    return {
      key: 'tunnels',
      trouble: 'encrypted networks do not reach other nodes',
      findDrift: () => encryption.findDrift(networks.overlayDriver.tunnelMtu),
      applyAll: () => encryption.repair(networks.overlayDriver.tunnelMtu),
    }
  }

  private get sendersPart(): Part {
    const { controller, tables } = this.deps
    return {
      key: 'senders',
      trouble: 'cannot store the addresses of the other nodes',
      applyAll: () => {
        const ownId = controller.dataPath?.nodeId
        const others = [...tables.peers.values()].filter(({ nodeId }) => nodeId !== ownId)
        return controller.vxlanFilter.setSenders(
          others.flatMap(({ address, otherSources }) => [address, ...(otherSources?.addresses ?? [])]),
        )
      },
    }
  }

  private get encryptionPart(): Part {
    return {
      key: 'encryption',
      trouble: 'this host cannot encrypt its traffic with other hosts',
      applyAll: () => this.syncEncryptedNodes(),
    }
  }

  private async waitForTable({ id, spec }: Network): Promise<void> {
    const waiting = this.awaited.get(id) ?? new Set()
    let arrived = (): void => undefined
    const waitForTable = new Promise<void>((resolve) => (arrived = resolve))
    this.awaited.set(id, waiting.add(arrived))
    try {
      await withTimeout(this.deps.clock, tableWaitMs, waitForTable, () =>
        unavailable(`waiting for the managers to tell who is on network ${spec.name}`),
      )
    } finally {
      waiting.delete(arrived)
      if (waiting.size === 0 && this.awaited.get(id) === waiting) this.awaited.delete(id)
    }
  }

  private wakeTableWaiters(networkId: string): void {
    if (!this.deps.tables.networks.has(networkId)) return
    for (const resolve of this.awaited.get(networkId) ?? []) resolve()
    this.awaited.delete(networkId)
  }

  private async syncRemotes(networkId: string): Promise<void> {
    const { controller, tables } = this.deps
    const table = tables.networks.get(networkId)
    // Plugins find the other nodes themselves.
    if (!table || isPluginDriver(table.network.spec.driver.name)) return
    const { network } = table
    const own = controller.dataPath?.nodeId
    const slice = new TimeSlice()
    const remotes: Reachable[] = []
    for (const endpoint of table.endpoints.values()) {
      remotes.push(...this.remotesOf(endpoint))
      const pause = slice.pause()
      if (pause) await pause
    }
    if (table.network.spec.ingress) {
      for (const { nodeId, address } of tables.peers.values()) {
        if (nodeId !== own && address !== '')
          remotes.push({
            mac: macOfNode(address),
            addresses: [...new Set([address, linkLocalAddressOfNode(address)])],
            via: { node: this.tunnelEndpointOf(table.network, nodeId, address) },
          })
      }
    }
    await slice.pause()
    // A newer row has come meanwhile, and brings its own update.
    if (table.network !== network) return
    const stored = storedNetwork(network)
    await controller.networks.overlayDriver.setRemotes(stored, remotes)
    await this.storeChanges(stored)
  }

  /** A network that runs may get a bridge, or take a step towards encryption, which needs another MTU. */
  private async storeChanges(network: StoredNetwork): Promise<void> {
    const { controller } = this.deps
    const { networks } = controller
    const present = networks.getUnlessLeaving(network.id)
    if (!present || deepEqual(present, network)) return
    await Promise.all([networks.attempt(present, () => networks.ensureCluster(network)), controller.reconcileDevices()])
  }

  /** Only a few endpoints changed: skip the others. */
  private async moveRemotes(networkId: string, moves: Touched['moves']): Promise<void> {
    const network = this.deps.tables.networks.get(networkId)?.network
    if (!network || isPluginDriver(network.spec.driver.name)) return
    const gone = moves.flatMap(({ before }) => (before ? this.remotesOf(before) : []))
    const come = moves.flatMap(({ after }) => (after ? this.remotesOf(after) : []))
    await this.deps.controller.networks.overlayDriver.changeRemotes(storedNetwork(network), gone, come)
  }

  /** How to reach an endpoint on another node. */
  private remotesOf({ networkId, taskId, nodeId, nodeAddress, addresses, macAddress }: NetworkEndpoint): Reachable[] {
    const ipv4 = addresses.find((address) => !address.includes(':'))
    if (nodeId === this.deps.controller.dataPath?.nodeId || ipv4 === undefined) return []
    const network = this.deps.tables.networks.get(networkId)?.network
    return [
      {
        mac: (taskId as string) === nodeId ? macOfNode(ipv4) : (macAddress ?? macOfIpv4(ipv4)),
        addresses,
        via: { node: network ? this.tunnelEndpointOf(network, nodeId, nodeAddress) : nodeAddress },
      },
    ]
  }

  /**
   * Where to send a network's packets for a node. Empty if they cannot be encrypted: they are never sent in the clear.
   */
  private tunnelEndpointOf(network: Network, nodeId: string, address: string): string {
    return sendsEncrypted(presentOptionsOf(network))
      ? (this.deps.controller.encryption.addressOf(nodeId) ?? '')
      : address
  }

  /** False if the ingress network is encrypted, has published ports, and this host cannot encrypt. */
  private async prepareIngress(): Promise<boolean> {
    const { tables } = this.deps
    const { networks } = this.deps.controller
    const table = [...tables.networks.values()].find(
      ({ network }) => network.spec.ingress && sendsEncrypted(presentOptionsOf(network)),
    )
    if (
      !table ||
      ![...table.services.values()].some(({ ports }) => ports.some(({ publishMode }) => publishMode === 'ingress'))
    ) {
      this.noIngress = undefined
      return true
    }
    try {
      await networks.overlayDriver.prepare(storedNetwork(table.network))
      this.noIngress = undefined
      return true
    } catch (thrown) {
      const reason = messageOf(thrown)
      if (this.noIngress !== reason) this.deps.log.error(`published ports do not answer on this node: ${reason}`)
      this.noIngress = reason
      return false
    }
  }

  private async syncEncryptedRemotes(): Promise<void> {
    for (const [id, { network }] of this.deps.tables.networks)
      if (sendsEncrypted(presentOptionsOf(network))) await this.attempt(this.remotesPartOf(id))
  }

  /** Passes the nodes that have tunnels to the encryption, and starts this node's if a network needs them. */
  private async syncEncryptedNodes(): Promise<void> {
    const { tables } = this.deps
    const { encryption, dataPath, networks } = this.deps.controller
    const nodes = [...tables.peers.values()].flatMap(({ nodeId, address, encryption: offered }) =>
      offered ? [{ nodeId, address, keys: offered.keys }] : [],
    )
    encryption.expectOthers([...tables.peers.keys()].some((nodeId) => nodeId !== dataPath?.nodeId))
    await encryption.setNodes(nodes, dataPath?.nodeId ?? '')
    if (![...tables.networks.values()].some(({ network }) => usesTunnels(presentOptionsOf(network))))
      return encryption.release(tablesUser)
    encryption.hold(tablesUser)
    await networks.overlayDriver.useTunnels()
  }

  private async forgetNetworks({ gone }: Touched): Promise<void> {
    const { networks } = this.deps.controller
    for (const id of gone) {
      this.repairs.settle(`network ${id}`)
      networks.overlayDriver.forgetRemotes(id)
      // Tasks and tables travel apart, so the news that one task has left a network may come after its successor.
      if (this.deps.isAwaited?.(id)) continue
      await networks
        .forgetCluster(id)
        .catch((err: unknown) => this.deps.log.warn('cannot remove a network', { network: id, err }))
    }
  }
}
