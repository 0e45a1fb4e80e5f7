import { join } from 'node:path'
import type { TLSSocket } from 'node:tls'
import { anySignal, unlessAborted } from '#base/abort.js'
import type { IdSource } from '#base/id.js'
import { Scope } from '#base/scope.js'
import type { OpenCatalog } from '#model/backups/backup-catalog.js'
import type { Control } from '#model/control.js'
import { ask } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { ProbeHost } from '#model/hosts/unreachable-host.js'
import type { AskSites } from '#model/stacks/proof.js'
import type { HttpSigner } from '#pki/http-authority.js'
import type { Client } from '#wire/service-table.js'
import type { CaMethods } from '#wire/services/ca-service.js'
import { TunnelClient } from '#wire/tunnel/tunnel-client.js'
import { defaultIngressNetwork, ensurePredefinedNetworks } from './allocator/initial-networks.js'
import type { NetworkPluginCalls } from './allocator/plugin-networks.js'
import { ReleasedAddresses } from './allocator/released-addresses.js'
import { beforeCommit } from './before-commit.js'
import type { ProbeNode } from './dispatcher/restarting-nodes.js'
import type { AcmeNetwork } from './http/acme/acme-network.js'
import { leaderLoops } from './leader-loops.js'
import { Leader, type LoopReport } from './leadership/leader.js'
import { LeaderTracker } from './leadership/leader-tracker.js'
import { followTerms } from './leadership/terms.js'
import { grpcNetwork, type Listener, type ManagerNetwork } from './membership/manager-network.js'
import { openRaft, type OpenRaftOptions } from './membership/open-raft.js'
import { RaftGroup } from './membership/raft-membership.js'
import type { AlertSender } from './monitoring/alerts/notification.js'
import type { ClusterUsage } from './monitoring/usage/cluster-usage.js'
import type { RaftNode } from './raft/node.js'
import { createServices } from './services.js'
import { BuildLogPruner } from './sources/build-log-pruner.js'
import { BuildLogs } from './sources/build-logs.js'
import type { GitHost } from './sources/git-host.js'
import { MemoryStore } from './store/memory-store.js'
import type { Store } from './store/store.js'
import { StoreLoop } from './store/store-loop.js'
import { wireChangeCodec } from './store/wire-codec.js'
import type { FoundedCluster } from './trust/ca/found-cluster.js'
import type { Returns } from './trust/ca/returns.js'
import { isBlacklisted } from './trust/ca/trust.js'
import { followUnlockKey } from './trust/keys/disk-seal.js'

export interface ManagerOptions extends Omit<OpenRaftOptions, 'store' | 'released' | 'connections'> {
  /** `0.0.0.0:2377` */
  listenAddress: string
  /** See `GrpcServerOptions`. */
  mayLackAddress?: boolean | undefined
  /** Aborted when the manager is no longer wanted. */
  signal?: AbortSignal
  ids: IdSource
  /** The network plugins of this host, which a leader asks about networks of the cluster. */
  networkPlugins?: NetworkPluginCalls
  acmeNetwork?: AcmeNetwork | undefined
  /** A manager without it says in its verdicts that the sites were not asked. */
  askSites?: AskSites | undefined
  /** A manager without it follows no repositories. */
  git?: GitHost | undefined
  /** A manager without it sends no alerts. */
  alertSender?: AlertSender | undefined
  /** A manager without it neither backs up nor restores stacks. */
  openCatalog?: OpenCatalog | undefined
  /** Replaces the minute for which alerts wait. */
  alertHoldMs?: number | undefined
  /** How a leader asks a node whose daemon is away whether its tasks run. */
  probeNode?: ProbeNode
  /** How a leader asks the host of a quiet node whether it is still there. */
  probeHost?: ProbeHost | undefined
  /** Takes over the connection of a node that opens a stream between nodes. */
  onPeer?: (nodeId: string, socket: TLSSocket) => void
  /** gRPC with mutual TLS, unless a test passes another. */
  network?: ManagerNetwork
  httpSigner?: HttpSigner
}

/**
 * A complete manager: its part in the Raft group, the store, the services on the cluster's port, and, while it leads,
 * the loops.
 */
export class Manager implements AsyncDisposable {
  /** The control API, served by the leader. */
  readonly control: Control
  /** The certificate authority, served by the leader. A leader needs no valid certificate to ask itself. */
  readonly ca: Client<CaMethods>
  /** Answers nodes whose certificates are not valid. */
  readonly returns: Pick<Returns, 'consent'>
  /** What tasks use, as this manager knows it. */
  readonly usage: ClusterUsage

  private constructor(
    private readonly scope: Scope,
    readonly store: Store,
    readonly raft: RaftNode,
    services: Pick<Manager, 'control' | 'ca' | 'returns' | 'usage'>,
    /** Opens streams to nodes. */
    readonly tunnels: TunnelClient,
    private readonly listener: Listener,
    private readonly leadership: LeaderTracker,
    private readonly leader: Leader,
    readonly buildLogs: BuildLogs,
  ) {
    this.control = services.control
    this.ca = services.ca
    this.returns = services.returns
    this.usage = services.usage
  }

  /**
   * Starts a manager. Resolves when it takes part in the group. Throws `unavailable` if it cannot listen or no manager
   * lets it join, and what `RaftNode.open` throws for a damaged log.
   */
  static async start(options: ManagerOptions): Promise<Manager> {
    const scope = new Scope()
    try {
      return await Manager.assemble(scope, options)
    } catch (thrown) {
      await scope[Symbol.asyncDispose]()
      throw thrown
    }
  }

  private static async assemble(scope: Scope, options: ManagerOptions): Promise<Manager> {
    const { identity, clock, rng, ids, log, network = grpcNetwork, networkPlugins, acmeNetwork, httpSigner } = options
    const ofRaft = scope.use(network.connections(identity, clock))
    // Raft's messages must not wait behind the messages of a thousand nodes, nor lose their connection with them:
    // HTTP/2 closes one on which very many calls are cancelled at once.
    const forwarding = scope.use(network.connections(identity, clock))
    const connections = {
      to: (address: string) => ofRaft.to(address),
      forget: (address: string) => [ofRaft, forwarding].forEach((pool) => pool.forget(address)),
    }
    const leadership = new LeaderTracker()
    const raft = new RaftGroup(clock)
    const store = new MemoryStore(raft, wireChangeCodec, clock, { beforeCommit })
    const released = scope.use(new ReleasedAddresses(store, clock))
    const { alertSender, alertHoldMs, git, openCatalog, askSites } = options
    const deps = {
      identity,
      store,
      raft,
      leadership,
      clock,
      rng,
      ids,
      log,
      alertSender,
      alertHoldMs,
      openCatalog,
      askSites,
    }

    // The other members send messages as soon as this manager joins their group, so the services come first.
    const services = createServices({
      ...deps,
      connections: forwarding,
      probeNode: options.probeNode,
      probeHost: options.probeHost,
      // A simulated disk has only the Raft log.
      usageDirectory: options.storage?.disk ? undefined : join(options.dir, 'usage'),
    })
    scope.use(services.usage)
    scope.use(services.writes)
    const isRevoked = (nodeId: string): boolean => isBlacklisted(store.view().list('cluster')[0], nodeId)
    const asking = { askNode: services.control.askNode, clock }
    const askToDial = (nodeId: string, signal: AbortSignal): Promise<unknown> =>
      ask(asking, nodeId, questions.tunnel, identity.current().nodeId, signal)
    const tunnels = new TunnelClient({ askToDial, clock })
    const onTunnel = (nodeId: string, socket: TLSSocket): void => tunnels.accept(nodeId, socket)
    const { listenAddress: address, mayLackAddress, onPeer } = options
    const server = scope.use(
      await network.listen(
        { address, mayLackAddress, identity, isRevoked, onTunnel, onPeer, clock, log },
        services.methods,
      ),
    )

    // It ends before the server, which would wait for its connections.
    scope.use(tunnels)

    using wanted = anySignal(scope.signal, options.signal)
    const node = scope.use(await openRaft({ ...options, store, released, connections }, wanted))
    raft.node = node
    services.health.set('raft', 'serving')

    // Within the directory of the Raft log, they are deleted when this node is no longer a manager.
    const buildLogs = scope.use(new BuildLogs(deps, identity.current().nodeId, join(options.dir, 'build-logs')))
    if (git) scope.use(new StoreLoop({ ...deps, buildLogs }, BuildLogPruner)).start()

    const { dispatcher, logBroker, usage } = services
    const leader = scope.use(
      new Leader(deps, () =>
        leaderLoops({
          ...deps,
          probeHost: options.probeHost,
          dispatcher,
          logBroker,
          usage,
          released,
          networkPlugins,
          acmeNetwork,
          git,
          buildLogs,
          httpSigner,
        }),
      ),
    )
    const founded = options.start?.kind === 'found' ? options.start.founded : undefined
    scope.defer(
      followTerms({
        node,
        prepare: () =>
          founded ? createFirstObjects(store, founded, ids) : store.update((tx) => ensurePredefinedNetworks(tx, ids)),
        lead: () => leader.lead(),
        resign: () => leader.resign(),
        ready: () => leadership.setReady(),
        signal: scope.signal,
        clock,
        rng,
        log,
      }),
    )
    scope.defer(leadership.follow(node))

    if (options.seal)
      followUnlockKey(scope, options.seal, (keys, signal) => node.renewDataKey(keys, signal), {
        ...deps,
        log: log.child({ part: 'keys' }),
      })
    return new Manager(scope, store, node, services, tunnels, server, leadership, leader, buildLogs)
  }

  /** The port of the services. */
  get port(): number {
    return this.listener.port
  }

  /** Their port on 127.0.0.1, with `mayLackAddress`. */
  get loopbackPort(): number | undefined {
    return this.listener.loopbackPort
  }

  /** Whether this manager leads and is ready to serve as the leader. */
  get isLeader(): boolean {
    return this.leadership.current()?.self === true
  }

  /** Whether there is a leader, here or elsewhere. */
  get hasLeader(): boolean {
    return this.leadership.current() !== undefined
  }

  /** The metrics of this manager's loops. */
  loopReports(): LoopReport[] {
    return this.leader.reports()
  }

  /** Resolves once there is a leader, here or elsewhere. Rejects with the signal's reason. */
  async leaderKnown(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted()
    let stop = (): void => undefined
    const known = new Promise<void>((resolve) => {
      const check = (): void => {
        if (this.leadership.current()) resolve()
      }
      stop = this.leadership.onChange(check)
      check()
    })
    try {
      await unlessAborted(known, signal)
    } finally {
      stop()
    }
  }

  /** Stops serving and taking part. Files on disk stay. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.scope[Symbol.asyncDispose]()
  }
}

/** Creates the objects of a new cluster in one transaction, as `swarm init` does. */
async function createFirstObjects(store: Store, { cluster, node }: FoundedCluster, ids: IdSource): Promise<void> {
  await store.update((tx) => {
    if (tx.list('cluster').length > 0) return
    tx.create('cluster', cluster)
    tx.create('node', node)
    tx.create('network', defaultIngressNetwork(ids))
    ensurePredefinedNetworks(tx, ids)
  })
}
