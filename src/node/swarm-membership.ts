import type { NodeIdentity } from '#agent/identity/node-identity.js'
import { ManagerList } from '#agent/managers.js'
import { probeOnce } from '#agent/network/probe/data-path-probe.js'
import { answerProbeHost, probeHost } from '#agent/network/probe/host-probe.js'
import type { SessionConnections } from '#agent/next-attempt.js'
import { Session } from '#agent/session.js'
import { withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { Scope } from '#base/scope.js'
import type { OutsideNetwork } from '#engine/network/outside-network.js'
import type { NetworkPluginCalls } from '#manager/allocator/plugin-networks.js'
import type { AcmeNetwork } from '#manager/http/acme/acme-network.js'
import type { GitHost } from '#manager/sources/git-host.js'
import type { AlertSender } from '#manager/monitoring/alerts/notification.js'
import type { Manager } from '#manager/manager.js'
import type { ManagerStart } from '#manager/membership/open-raft.js'
import type { OpenCatalog } from '#model/backups/backup-catalog.js'
import { defaults } from '#model/defaults.js'
import { NodeRole, type Node } from '#model/node.js'
import { Answers } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { AskSites } from '#model/stacks/proof.js'
import { keyDigestOf } from '#pki/return-proof.js'
import type { DateFault } from '#wire/grpc/date-faults.js'
import { agentLimits, ConnectionPool } from '#wire/grpc/grpc-client.js'
import { PeerNode } from '#wire/peer/peer-node.js'
import type { PeerAddress } from '#wire/peer/peer-protocol.js'
import type { Client } from '#wire/service-table.js'
import { caService, type CaMethods } from '#wire/services/ca-service.js'
import type { WeightedPeer } from '#wire/services/dispatcher-service.js'
import { imagesService } from '#wire/services/images-service.js'
import { clientOf } from '#wire/transport.js'
import { TunnelServer, type TunnelServices } from '#wire/tunnel/tunnel-server.js'
import { hasHadAddress, hasMoved, listensAsAdvertised } from './address-changes.js'
import { joinAddress, reachedLocallyAt, splitAddress } from './addresses.js'
import type { AgentSide, SwarmAccess } from './agent-side.js'
import { callAbsentNodes } from './manager-calls.js'
import type { ManagerDisk } from './manager-disk.js'
import { ManagerRole } from './manager-role.js'
import { createPeerManager } from './peer-manager.js'
import { checkNoReleaseIsSkipped } from './release-check.js'
import { checkRecordedRelease, followReleaseMin } from './release-record.js'
import { sendUsage } from './send-usage.js'
import type { SwarmState } from './state-file.js'
import { WayBack } from './way-back.js'

/** A leader that has died gives no answer, and the next one has to be asked. */
const wakeTimeoutMs = 2_000
const missingVolumeTimeoutMs = 5_000

interface SwarmMembershipDeps {
  state: SwarmState
  engineId: string
  identity: NodeIdentity
  disk: ManagerDisk
  agent: AgentSide
  /** What managers reach on this node. Throws the reason if it is nothing. */
  tunnelServices: () => TunnelServices
  /** Saves the state after a change. */
  save: (state: SwarmState) => Promise<void>
  /** Called for each manager that this node becomes, and when it ends. */
  onManager?: (manager: Manager, signal: AbortSignal) => void
  /** The managers refuse this host, because another one has its identity. */
  onCopy: (reason: string) => void
  networkPlugins?: NetworkPluginCalls
  acmeNetwork?: AcmeNetwork | undefined
  askSites?: AskSites | undefined
  git?: GitHost | undefined
  alertSender?: AlertSender | undefined
  openCatalog?: OpenCatalog | undefined
  alertHoldMs?: number | undefined
  /** Set if this node's addresses belong to a host on which the daemon runs without root. */
  outside?: OutsideNetwork
  clock: Clock
  rng: Rng
  ids: IdSource
  log: Logger
}

/** A new swarm without a leader fails after this time. */
const leaderWaitMs = 20_000

/**
 * This node's part in a swarm: the session with a manager, the renewal of its certificate, its tasks, and its manager.
 */
export class SwarmMembership {
  readonly managers: ManagerList
  readonly connections: SessionConnections
  readonly session: Session
  /** Says why this node refuses a manager, if the dates of that one's certificate are the reason. */
  readonly findDateFault: () => DateFault | undefined
  readonly wayBack: WayBack
  private readonly scope = new Scope()
  private readonly role: ManagerRole
  private readonly peers: PeerNode
  /** Ends with the last write of the known managers. */
  private lastRecord: Node | undefined
  private saved: Promise<void> = Promise.resolve()

  constructor(private readonly deps: SwarmMembershipDeps) {
    const { state, identity, disk, agent, clock, rng, ids, log } = deps
    this.managers = new ManagerList(rng, state.managers)
    const pool = this.scope.use(new ConnectionPool(identity, clock, agentLimits))
    this.findDateFault = () => pool.findDateFault()
    const listenAddress = deps.outside ? joinAddress('0.0.0.0', this.listening.port) : state.listenAddress
    // A host may not reach the address that it advertises: behind NAT, or while its VPN is down. One with a backup of
    // another's state has to, so that it runs no tasks beside the original.
    const isAskedLocally = !listensAsAdvertised(state) || this.hasHad(state.advertiseAddress)
    const route = (address: string): string => {
      const { manager } = this.role
      if (!manager || !isAskedLocally || address !== state.advertiseAddress) return address
      return manager.loopbackPort ? joinAddress('127.0.0.1', manager.loopbackPort) : reachedLocallyAt(listenAddress)
    }
    this.connections = {
      to: (address) => pool.to(route(address)),
      stopConnecting: (address) => pool.stopConnecting(route(address)),
      check: (address) => pool.check(route(address)),
      isConnected: (address) => pool.isConnected(route(address)),
      forget: (address) => pool.forget(route(address)),
      allowSlowHandshakes: (extraMs) => pool.allowSlowHandshakes(extraMs),
    }
    const findManager = (nodeId: string): { host: string; port: number } | undefined => {
      const peer = this.managers.known.find((known) => known.nodeId === nodeId)
      return peer?.nodeId ? splitAddress(route(peer.address), defaults.remoteApiPort) : undefined
    }
    const tunnels = this.scope.use(new TunnelServer({ identity, findManager, services: deps.tunnelServices, clock }))
    const listManagers = (): PeerAddress[] =>
      this.managers.bestFirst.flatMap((address) => {
        const nodeId = this.managers.known.find((known) => known.address === address)?.nodeId
        return nodeId ? [{ nodeId, ...splitAddress(route(address), defaults.remoteApiPort) }] : []
      })
    this.peers = this.scope.use(
      new PeerNode({
        identity,
        listManagers,
        clock,
        ids,
        listenAddress: splitAddress(listenAddress, defaults.remoteApiPort),
        manager: () => this.role.manager && createPeerManager(this.role.manager, clock),
        findHandler: (service) => agent.peers.findHandler(service),
        log: log.child({ part: 'peers' }),
      }),
    )
    const advertised = splitAddress(state.advertiseAddress, defaults.remoteApiPort)
    const answers = new Answers((kind, body) => agent.answer(kind, body))
      .set(questions.probeHost, (ports) => answerProbeHost(ports, probeHost, clock))
      .set(questions.tunnel, (managerId) => tunnels.dial(managerId))
      .set(questions.peer, (request) => this.peers.server.callBack(request))
    const onManagers = (known: readonly WeightedPeer[]): void => {
      if (this.scope.signal.aborted) return
      state.managers = [...known]
      tunnels.closeFormerManagers()
      this.locateManagers()
      this.saved = this.saved
        .then(() => deps.save(state))
        .catch((thrown: unknown) => log.warn('cannot save the known managers', { err: thrown }))
    }
    this.session = new Session({
      identity,
      managers: this.managers,
      connections: this.connections,
      consumer: agent.consumer,
      networks: agent.networks,
      reporter: agent.reporter,
      listSurvivors: () => agent.listSurvivors?.() ?? [],
      findingsDigest: () => agent.findingsDigest,
      ...(agent.contact && { contact: agent.contact }),
      ...(agent.leases && { leases: agent.leases }),
      clock,
      rng,
      log: log.child({ part: 'session' }),
      describe: async () => ({
        ...(await agent.describe(identity.current().certPem, identity.rootsPem)),
        peerPort: advertised.port,
        keyDigest: keyDigestOf(identity.current().certPem),
      }),
      advertiseAddress: advertised.host,
      onNode: (node) => {
        this.lastRecord = node
        if (node.description) agent.onDescription?.(node.description)
      },
      onCleanup: (isOn) => agent.onCleanup?.(isOn),
      onBegun: () => {
        identity.sessionHasBegun()
        agent.onSession?.()
      },
      onDescribed: () => agent.onDescribed?.(),
      onQuestion: (kind, body) => answers.answer(kind, body),
      onCopy: deps.onCopy,
      onManagers,
    })
    const otherManagers = () => this.managers.bestFirst.filter((address) => address !== state.advertiseAddress)
    this.wayBack = new WayBack({
      identity,
      manager: () => this.role.manager,
      listManagers: () => this.managers.candidates.filter((address) => address !== state.advertiseAddress),
      hasSession: () => this.session.state.connected,
      ca: () => this.chooseAuthority(),
      clock,
      log: log.child({ part: 'identity' }),
    })
    this.role = new ManagerRole({
      disk,
      state: { ...state, listenAddress },
      mayLackAddress: this.hasHad(listenAddress) && !listenAddress.startsWith('127.'),
      identity,
      otherManagers,
      findDateFault: this.findDateFault,
      hasSession: () => this.session.state.connected,
      // The known managers may all have been dropped too.
      onRemovedBy: ({ nodeId, address }) => {
        const others = this.managers.known.filter((peer) => peer.nodeId !== nodeId && peer.address !== address)
        this.managers.update([{ nodeId, address, weight: 1 }, ...others])
        this.managers.recordSuccess(address)
        onManagers(this.managers.known)
      },
      probeNode: (peer, signal) => probeOnce(peer, rng, signal),
      probeHost,
      onPeer: (nodeId, socket) => this.peers.server.accept(nodeId, socket),
      checkRelease: async () => {
        await checkRecordedRelease(disk)
        await checkNoReleaseIsSkipped(deps, identity.nodeId)
      },
      workerPort: this.peers.workerPort,
      signal: this.scope.signal,
      onManager: (manager, ended) => {
        this.managers.addOwn(state.advertiseAddress, ended)
        manager.raft.onLeadership(this.session.followOwnManager(state.advertiseAddress))
        if (hasMoved(state)) void callAbsentNodes(manager, advertised, deps, ended)
        void followReleaseMin(manager, deps, ended)
        deps.onManager?.(manager, ended)
      },
      ...(deps.networkPlugins && { networkPlugins: deps.networkPlugins }),
      acmeNetwork: deps.acmeNetwork,
      askSites: deps.askSites,
      git: deps.git,
      openCatalog: deps.openCatalog,
      alertSender: deps.alertSender,
      alertHoldMs: deps.alertHoldMs,
      clock,
      rng,
      ids,
      log,
    })
  }

  /** The managers' record of this node, while its session keeps that current. */
  get ownRecord(): Node | undefined {
    return this.session.state.connected ? this.lastRecord : undefined
  }

  get state(): Readonly<SwarmState> {
    return this.deps.state
  }
  private get listening(): { host: string; port: number } {
    return splitAddress(this.deps.state.listenAddress, defaults.remoteApiPort)
  }
  get identity(): NodeIdentity {
    return this.deps.identity
  }
  get manager(): Manager | undefined {
    return this.role.manager
  }
  /** See `QuorumLosses`. */
  get quorumFlappingSinceMs(): number | undefined {
    return this.role.manager && this.role.quorumLosses.flappingSinceMs
  }
  /** Why no manager runs although this node should be one. Empty otherwise. */
  get managerFailure(): string {
    return this.role.failure
  }

  /**
   * Takes part. With `again`, the node did so before, and its tasks run even if its manager cannot start. Otherwise
   * throws what `Manager.start` throws. Must be ended even after it threw.
   */
  async begin(start: ManagerStart | 'again' | undefined): Promise<void> {
    const { state, identity, agent } = this.deps
    const { scope, session, role, wayBack } = this
    const exposed = this.deps.outside?.forward('tcp', this.listening.host, this.listening.port)
    scope.defer(() => exposed?.close())
    if (identity.role === NodeRole.manager) await (start === 'again' ? role.beginAgain() : this.beginManager(start))
    else this.peers.workerPort.open()
    scope.use(agent.peers.useClient(this.peers.client))
    scope.defer(identity.onRole((wanted) => role.change(wanted)))
    // The managers read the issuer of the certificate at the start of a session.
    scope.defer(identity.onChange(() => session.refresh()))
    await agent.begin(identity.nodeId, createSwarmAccess(this, this.hasHad(state.dataPathAddress)))
    const background = [
      session.run(scope.signal),
      identity.keepRenewed(
        () => this.chooseAuthority(),
        scope.signal,
        () => wayBack.attempt(scope.signal),
      ),
      agent.publishLogs((signal) => session.connection(signal), scope.signal),
    ]
    scope.defer(() => Promise.allSettled(background))
  }

  /** Tells this node's manager where the others are known to be, in case that it has lost them. */
  locateManagers(): void {
    for (const { nodeId, address } of this.state.managers) this.manager?.raft.locate(nodeId, address)
  }

  /** The manager of the current session is the best choice. Without one, any will do. */
  private chooseAuthority(): Client<CaMethods> {
    const { manager, identity, session } = this
    if (manager && (manager.isLeader || !identity.isValid)) return manager.ca
    const address = session.state.connected ? session.state.manager : this.managers.choose()
    return clientOf(caService, this.connections.to(address ?? this.state.advertiseAddress))
  }

  private hasHad(address: string): boolean {
    return hasHadAddress(this.deps.state, this.deps.engineId, address)
  }

  private async beginManager(start: ManagerStart | undefined): Promise<void> {
    const manager = await this.role.begin(start)
    if (start?.kind !== 'found') return
    await withTimeout(this.deps.clock, leaderWaitMs, manager.leaderKnown(this.scope.signal), () =>
      unavailable('the new swarm did not elect a leader in time'),
    )
  }

  /** Stops taking part. Files on disk stay, and containers keep running. */
  async end(): Promise<void> {
    await this.scope[Symbol.asyncDispose]()
    await this.role[Symbol.asyncDispose]()
    // The files may be removed or changed next.
    await this.saved
    await this.deps.agent.end()
  }
}

/** The managers' services for this host, through the session with a manager. Callers limit the time by their signal. */
function createSwarmAccess(membership: SwarmMembership, mayLackDataPathAddress: boolean): SwarmAccess {
  const { session, managers, state } = membership
  const { dataPathAddress, publicDataPathAddress } = state
  return {
    dataPathAddress,
    mayLackDataPathAddress,
    ...(publicDataPathAddress !== undefined && { publicDataPathAddress }),
    probePort: state.probePort,
    suggestManager: (host, port) => managers.suggest(joinAddress(host, port)),
    avoidManagers: (lostNodeIds) => void session.avoidManagers(lostNodeIds),
    describeAgain: () => session.describeAgain(),
    awaitDrain: (taskId, timeoutMs, signal) => session.awaitDrain(taskId, timeoutMs, signal),
    attachments: {
      waitUntilConnected: (signal) => session.waitUntilConnected(signal),
      attach: async (request, signal) => session.dispatcher().attachNetwork(request, { signal }),
      detach: async (attachmentId, signal) => {
        await session.dispatcher().detachNetwork({ attachmentId }, { signal })
      },
      rename: async (attachmentId, containerName, signal) => {
        await session.dispatcher().renameAttachment({ attachmentId, containerName }, { signal })
      },
      find: async (network, signal) => session.dispatcher().findNetwork({ network }, { signal }),
    },
    imageTracker: () => session.client(imagesService),
    reportDataPath: (report, signal) => session.reportDataPath(report, signal),
    reportMissingVolume: async (missing) =>
      session.dispatcher().reportMissingVolume(missing, { timeoutMs: missingVolumeTimeoutMs }),
    wakeService: async (serviceId) => {
      await session.dispatcher().wakeService({ serviceId }, { timeoutMs: wakeTimeoutMs })
    },
    reportUsage: async (report, signal) => {
      const { manager, identity } = membership
      const isOwnManager = manager && session.state.connected && session.state.manager === state.advertiseAddress
      // A call through TLS would cost more than the measuring.
      return isOwnManager ? manager.usage.report(identity.nodeId, report) : sendUsage(membership, report, signal)
    },
  }
}
