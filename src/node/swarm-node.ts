import { mkdir } from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { IdentityFiles } from '#agent/identity/identity-files.js'
import { joinCluster } from '#agent/identity/join.js'
import { NodeIdentity } from '#agent/identity/node-identity.js'
import type { SwarmInitOptions, SwarmJoinOptions } from '#api/swarm/backend.js'
import type { SwarmRestoreOptions } from '#api/swarm/backups.js'
import { managerNeeded } from '#api/swarm/manager-needed.js'
import { must } from '#base/assert.js'
import { delay, type Clock } from '#base/clock.js'
import { watchWallClock } from '#base/clock-watch.js'
import { conflict, messageOf, StatusError, unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { Sequencer } from '#base/sequencer.js'
import type { NetworkPluginCalls } from '#manager/allocator/plugin-networks.js'
import type { AcmeNetwork } from '#manager/http/acme/acme-network.js'
import type { AlertSender } from '#manager/monitoring/alerts/notification.js'
import { Manager } from '#manager/manager.js'
import type { ManagerStart } from '#manager/membership/open-raft.js'
import { newRaftId } from '#manager/raft/membership.js'
import { seedLog } from '#manager/raft/seed-log.js'
import { restoreCluster } from '#manager/swarm-backup/restore.js'
import { foundCluster } from '#manager/trust/ca/found-cluster.js'
import { createUnlockKey } from '#manager/trust/keys/unlock-key.js'
import type { Control } from '#model/control.js'
import { defaults } from '#model/defaults.js'
import type { NodePorts } from '#model/engine-api/swarm.js'
import { NodeRole } from '#model/node.js'
import type { SwarmRestoreResult } from '#model/data/swarm-backup.js'
import { CertificateTimeError } from '#pki/node-certificate.js'
import { builtInAuthorities } from '#sys/built-in-authorities.js'
import { NotAManagerError, NotAppliedError } from '#wire/grpc/error-status.js'
import type { TlsIdentity } from '#wire/grpc/tls-identity.js'
import type { TunnelServices } from '#wire/tunnel/tunnel-server.js'
import { AddressChoice, type AddressOptions } from './address-choice.js'
import { AddressWatch, CopyOfManagerError } from './address-watch.js'
import { joinAddress, splitAddress, type OutsideHost } from './addresses.js'
import type { AgentSide } from './agent-side.js'
import type { HostPorts } from './beside-docker/docker-swarm.js'
import { PortChoice } from './beside-docker/port-choice.js'
import { stateAfterJoiningAgain } from './join-again.js'
import { leaveGroup, leavingManager } from './leaving-manager.js'
import { ManagerDisk } from './manager-disk.js'
import { managerOptions } from './manager-role.js'
import { SwarmStateFile, type SwarmState } from './state-file.js'
import { SwarmMembership } from './swarm-membership.js'
import { translatingControl } from './translating-control.js'

export interface SwarmNodeDeps {
  dataRoot: string
  /** The daemon's id. A backup of the swarm's directory does not have it. */
  engineId: string
  agent: AgentSide
  /** What managers reach on this node. Throws the reason if it is nothing. */
  tunnelServices: () => TunnelServices
  /** `--swarm-default-advertise-addr` */
  defaultAdvertiseAddress: string
  /** Called for each manager that this node becomes, and when it ends. */
  onManager?: (manager: Manager, signal: AbortSignal) => void
  /** The network plugins of this host, for the manager. */
  networkPlugins?: NetworkPluginCalls
  acmeNetwork?: AcmeNetwork | undefined
  alertSender?: AlertSender | undefined
  /** Without it, the node assumes that Docker is not on this host. */
  hostPorts?: HostPorts
  /** Set for a daemon without root. */
  outside?: OutsideHost
  clock: Clock
  rng: Rng
  ids: IdSource
  log: Logger
}

/** `swarm join` returns after this time even without a session. Joining continues. */
const joinWaitMs = 20_000
/** A restored manager waits for an election, whose timeout is a setting of the swarm, and reads all of the state. */
const restoreWaitMs = 120_000
/** How long after its start a worker waits for its first session, before it says that it has none. */
const firstSessionWaitMs = 3_000

/**
 * This host's part in a swarm: none, worker or manager. Creating, joining and leaving run one after another. The role
 * may change at any time, and containers keep running.
 */
export class SwarmNode implements AsyncDisposable {
  private readonly files: SwarmStateFile
  private readonly identityFiles: IdentityFiles
  private readonly disk: ManagerDisk
  /** The parameters to take part once the disk is unlocked. */
  private sealed: SwarmState | undefined
  private current: SwarmMembership | undefined
  private failure = ''
  /** In monotonic milliseconds. */
  private startedMs = -Infinity
  /** Set while the membership begins anew, during which this node seems to be in no swarm. */
  private isRestarting = false
  /** The parameters to take part once the clock is right, if its time is why this node cannot. */
  private waitingForClock: SwarmState | undefined
  /** The VXLAN port of a swarm that this node has just entered. Its agent learns it a moment later. */
  private firstDataPathPort: number | undefined
  private readonly clockWatch: Disposable
  private readonly addresses: AddressWatch
  private readonly addressChoice: AddressChoice
  private readonly work = new Sequencer()

  constructor(private readonly deps: SwarmNodeDeps) {
    this.files = new SwarmStateFile(join(deps.dataRoot, 'swarm'))
    this.identityFiles = new IdentityFiles(deps.dataRoot)
    this.disk = new ManagerDisk(this.files.folder, this.identityFiles, deps.clock, deps.log)
    this.clockWatch = watchWallClock(deps.clock, (byMs) => this.onClockSet(byMs))
    this.addresses = new AddressWatch({
      // A daemon without root learns its host's addresses only when it starts. A swarm of one host uses an inner one.
      interfaces: () => ({ ...networkInterfaces(), ...deps.outside?.interfaces }),
      engineId: deps.engineId,
      member: () => this.current,
      onChange: () => this.work.run(() => this.restartMembership()),
      clock: deps.clock,
      log: deps.log,
    })
    this.addressChoice = new AddressChoice({
      defaultAdvertiseAddress: deps.defaultAdvertiseAddress,
      outside: deps.outside,
      watch: this.addresses,
      isMember: () => this.current !== undefined,
    })
  }

  /** Undefined if this node is in no swarm, or cannot take part. */
  get membership():
    | Pick<SwarmMembership, 'state' | 'identity' | 'managers' | 'session' | 'manager' | 'managerFailure'>
    | undefined {
    return this.current
  }

  /** Undefined unless this node keeps off the ports of Docker's swarm. */
  get portsBesideDocker(): NodePorts | undefined {
    const { state, manager } = this.current ?? {}
    if (state?.probePort === undefined) return undefined
    const { dataPath, probe } = this.deps.agent.ports ?? {}
    return {
      Cluster: splitAddress(state.advertiseAddress, defaults.remoteApiPort).port,
      DataPath: dataPath || (manager?.store.view().list('cluster')[0]?.dataPathPort ?? this.firstDataPathPort ?? 0),
      Probe: probe ?? state.probePort,
    }
  }

  /** Why this node cannot take part in its swarm. Empty if it can. */
  get error(): string {
    return this.failure
  }

  /** Whether this is a manager whose disk waits for the unlock key. */
  get locked(): Readonly<SwarmState> | undefined {
    return this.sealed
  }

  /** Whether this host belongs to a swarm, also while it takes no part: locked, failed, or between two addresses. */
  async isInSwarm(): Promise<boolean> {
    return this.current !== undefined || (await this.files.load()) !== undefined
  }

  /**
   * Takes part again in the swarm on disk, unless the disk is locked. Removes the rest of an interrupted init or join.
   */
  start(): Promise<void> {
    return this.work.run(async () => {
      const state = await this.files.load()
      if (!state) {
        await this.files.erase()
        await this.deps.agent.clear()
        return
      }
      await this.resume(state)
      this.startedMs = this.deps.clock.monotonicMs()
    })
  }

  /**
   * Resolves when the node's state says something: at once, except for a worker that has just started and has no session
   * yet. dockerd serves nothing until then, so scripts ask right after a restart. A change of address counts as a start.
   */
  async waitUntilSettled(): Promise<void> {
    const { clock } = this.deps
    while (this.isRestarting && clock.monotonicMs() < this.startedMs + firstSessionWaitMs) await delay(clock, 20)
    if (!this.current?.manager) await this.waitForSession(this.startedMs + firstSessionWaitMs)
  }

  /**
   * Unlocks the disk and takes part. Throws `invalid` for a wrong key, and stays locked. Throws `conflict` if it is not
   * locked.
   */
  unlock(unlockKey: Uint8Array): Promise<void> {
    return this.work.run(async () => {
      const state = this.sealed
      if (!state) {
        this.control()
        throw conflict('swarm is not locked')
      }
      await this.disk.lock.unlock(unlockKey)
      this.sealed = undefined
      await this.resume(state)
      if (this.failure !== '') throw unavailable(`swarm component could not be started: ${this.failure}`)
    })
  }

  /**
   * Creates a swarm with this node as its first manager, or from the existing state if forced. Returns the node's id.
   */
  init(options: SwarmInitOptions): Promise<string> {
    return this.work.run(async () => {
      const known = options.forceNewCluster ? await this.knownState() : undefined
      if (known) return this.forceNewCluster(options, known)
      this.assertInNone()
      const ports = await PortChoice.read(this.deps.hostPorts)
      const { isBesideDocker } = ports
      const dataPathPort = options.dataPathPort || ports.replaceDataPathPort(defaults.dataPathPort)
      const usual = this.addressChoice.forFounder(options)
      const state = isBesideDocker ? ports.avoidDocker(usual, options.advertiseAddr, dataPathPort) : usual
      const unlockKey = options.spec.encryption.autoLockManagers ? createUnlockKey() : undefined
      const founded = await foundCluster({
        spec: options.spec,
        ...(unlockKey && { unlockKey }),
        defaultAddressPool: options.defaultAddrPool.length > 0 ? options.defaultAddrPool : [...defaults.addressPool],
        subnetSize: options.subnetSize > 0 ? options.subnetSize : defaults.subnetSize,
        dataPathPort,
        isBesideDocker,
        availability: options.availability,
        address: splitAddress(state.advertiseAddress, defaults.remoteApiPort).host,
        nowMs: this.deps.clock.nowMs(),
        ids: this.deps.ids,
      })
      // The first networks have to avoid the networks of this host.
      founded.node.description = await this.deps.agent.describe(founded.identity.certPem, founded.identity.rootsPem)
      await this.begin(async () => {
        await this.disk.lock.begin(unlockKey, 0)
        const identity = await NodeIdentity.adopt(this.identityDeps(), founded.identity)
        state.managers = [{ nodeId: identity.nodeId, address: state.advertiseAddress, weight: 1 }]
        await this.startMembership(state, identity, { kind: 'found', founded })
      }, state)
      // The next command may list the nodes, so this one has to be ready.
      await this.waitUntilConnected()
      return founded.node.id
    })
  }

  /**
   * Makes the swarm of a backup again, with this host as a new node and its only manager. Nothing is written until the
   * whole file is decoded, and a crash before the state file exists leaves no swarm.
   */
  async restore(options: SwarmRestoreOptions): Promise<SwarmRestoreResult> {
    const { agent, clock, rng, ids, log } = this.deps
    const assertInNone = async (): Promise<void> => {
      if (!(await this.isInSwarm())) return
      throw unavailable(
        'This node is already part of a swarm, which a backup never replaces. Restore it on another host, or run "docker swarm leave --force" first.',
      )
    }
    await assertInNone()
    const usual = this.addressChoice.forFounder(options)
    const ports = await PortChoice.read(this.deps.hostPorts)
    // A slow client must not hold up other commands, or the end of the daemon.
    const { identity, unlockKey, snapshot, isBesideDocker, summary, notes } = await restoreCluster({
      ...options,
      clock,
      ids,
      address: splitAddress(usual.advertiseAddress, defaults.remoteApiPort).host,
      ...(ports.isBesideDocker && { avoidDockerPort: (port) => ports.replaceDataPathPort(port) }),
      describe: (certPem, rootsPem) => agent.describe(certPem, rootsPem),
    })
    const state = isBesideDocker ? ports.avoidDocker(usual, options.advertiseAddr) : usual
    const { nodeId } = identity
    await this.work.run(async () => {
      options.signal.throwIfAborted()
      await assertInNone()
      await this.begin(async () => {
        await this.disk.lock.begin(unlockKey, 0)
        const dataKeys = must(this.disk.lock.dataKeys, 'a manager has a data key')
        const self = { raftId: newRaftId(rng), nodeId, address: state.advertiseAddress }
        await seedLog({ dir: this.disk.raftFolder, dataKeys, self, snapshot, log })
        const adopted = await NodeIdentity.adopt(this.identityDeps(), identity)
        state.managers = [{ nodeId, address: state.advertiseAddress, weight: 1 }]
        await this.startMembership(state, adopted, undefined)
      }, state)
      log.info('the swarm was restored from a backup', { cluster: summary.ClusterID, backupTime: summary.Time })
      // The swarm is whole by now, so the caller gets the result even if it is slow to start.
      await this.waitForSession(clock.monotonicMs() + restoreWaitMs)
    })
    return { NodeID: nodeId, Backup: summary, Notes: notes }
  }

  /**
   * Joins a swarm with a token, or tells a member of it new addresses. Resolves when the session with a manager has
   * started, and fails after a time.
   */
  join(options: SwarmJoinOptions): Promise<void> {
    return this.work.run(async () => {
      const chooseAgain = (advertiseAddr: string) =>
        this.addressChoice.forKnownNode(
          { ...options, advertiseAddr },
          must(this.current, 'only a member joins again').state,
        )
      const rejoined =
        this.current && (await stateAfterJoiningAgain(this.current, options, chooseAgain, this.deps.clock))
      if (rejoined) {
        await this.restartMembership(rejoined)
        if (this.failure !== '') throw unavailable(`This node cannot take part in its swarm: ${this.failure}`)
        this.current?.locateManagers()
        return await this.waitUntilConnected()
      }
      this.assertInNone()
      if (options.joinToken === '')
        throw new StatusError('invalid', 'a join token is required: see "docker swarm join-token" on a manager')
      if (options.remoteAddrs.length === 0)
        throw new StatusError('invalid', 'at least one address of a manager (host:port) is needed to join')
      const usual = this.addressChoice.forNewNode(options)
      const ports = await PortChoice.read(this.deps.hostPorts)
      let state = usual
      const managers = options.remoteAddrs.map((text) => {
        const { host, port } = splitAddress(text, defaults.remoteApiPort)
        return joinAddress(host, port)
      })
      const { clock } = this.deps
      const abort = new AbortController()
      const issued = await joinCluster({
        token: options.joinToken,
        managers,
        availability: options.availability,
        onSwarm: ({ dataPathPort, isBesideDocker }) => {
          if (isBesideDocker || ports.isBesideDocker)
            state = ports.avoidDocker(usual, options.advertiseAddr, dataPathPort)
          this.firstDataPathPort = dataPathPort
        },
        clock,
        signal: abort.signal,
      })
      await this.begin(async () => {
        const identity = await NodeIdentity.adopt(this.identityDeps(managers), issued)
        state.managers = managers.map((address) => ({ nodeId: '', address, weight: 1 }))
        await this.startMembership(state, identity, { kind: 'join', managers })
      }, state)
      await this.waitUntilConnected()
    })
  }

  /** Leaves the swarm. Without `force`, a manager refuses with Docker's text. */
  leave(force: boolean): Promise<void> {
    return this.work.run(async () => {
      const state = this.current?.state ?? (await this.files.load())
      if (!state) throw unavailable('This node is not part of a swarm')
      if (this.sealed && !force)
        throw unavailable(
          'Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this message.',
        )
      const manager = this.current?.manager
      if (manager && !force) throw leavingManager(manager)
      if (manager && this.current) await leaveGroup(this.current, manager, this.deps)
      await this.stopParts()
      await this.deps.agent.clear()
      await this.erase()
      this.sealed = undefined
      this.failure = ''
      this.deps.log.info('this node left the swarm')
    })
  }

  /** The control API. Throws `unavailable` with Docker's text if this node is not a manager. */
  control(): Control {
    if (this.sealed) throw managerNeeded.locked()
    if (!this.current) {
      if (this.failure !== '') throw unavailable(`This node cannot take part in its swarm: ${this.failure}`)
      throw managerNeeded.notInSwarm()
    }
    if (!this.current.manager) {
      const { managerFailure } = this.current
      if (managerFailure !== '')
        throw unavailable(`This node cannot take part in its swarm as a manager: ${managerFailure}`)
      throw managerNeeded.worker()
    }
    const { manager } = this.current
    return translatingControl(manager.control, (thrown) => (this.isDemotion(thrown) ? managerNeeded.worker() : thrown))
  }

  /** Whether a call failed because this node was demoted during it, and not because its manager was restarted. */
  private isDemotion(thrown: unknown): boolean {
    if (thrown instanceof NotAManagerError) return true
    return (
      thrown instanceof NotAppliedError &&
      this.current !== undefined &&
      this.current.manager === undefined &&
      this.current.managerFailure === ''
    )
  }

  /** Stops taking part. Files on disk stay, and containers keep running. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.clockWatch[Symbol.dispose]()
    this.addresses[Symbol.dispose]()
    await this.work.run(() => this.stopParts())
  }

  /** Starts, then writes the state file. A failure leaves nothing. */
  private async begin(start: () => Promise<void>, state: SwarmState): Promise<void> {
    await this.erase()
    await mkdir(this.files.folder, { recursive: true, mode: 0o700 })
    try {
      await start()
      await this.files.save(state)
      this.failure = ''
    } catch (thrown) {
      await this.stopParts()
      await this.erase()
      throw thrown
    }
  }

  private async erase(): Promise<void> {
    await this.files.erase()
    await this.disk.lock.forget()
  }

  /**
   * Takes part in the swarm on disk. After a failure, the daemon still serves its own containers, and `info` and the
   * swarm commands give the reason.
   */
  private async resume(state: SwarmState): Promise<void> {
    try {
      if (!this.disk.lock.dataKeys) await this.disk.lock.load()
      if (this.disk.lock.locked) {
        this.sealed = state
        this.deps.log.warn('the swarm is locked: unlock this manager with "swarm unlock"')
        return
      }
      // Only now, because a new cluster from this copy needs the disk's keys.
      const refusal = await this.files.loadRefusal()
      if (refusal !== undefined) return await this.stayOut(refusal)
      const identity = await NodeIdentity.load(this.identityDeps())
      if (!identity)
        throw new StatusError(
          'internal',
          'the certificate of this node is missing: leave the swarm with --force and join again',
        )
      if (!renewsItself(identity, state)) identity.assertValid()
      // The node was demoted, and stopped before it had removed a manager's files.
      if (identity.role === NodeRole.worker) await this.disk.forgetAll()
      const ports = await PortChoice.read(this.deps.hostPorts)
      const present = await this.addresses.update(ports.giveWay(state, identity.role), identity)
      // With a full disk, the next start finds the same addresses again.
      if (present !== state)
        await this.files.save(present).catch((err: unknown) => this.deps.log.warn('cannot save addresses', { err }))
      await this.startMembership(present, identity, 'again')
    } catch (thrown) {
      if (thrown instanceof CopyOfManagerError) return await this.refuse(thrown.message)
      await this.stopParts()
      this.failure = messageOf(thrown)
      this.waitingForClock = thrown instanceof CertificateTimeError ? state : undefined
      this.deps.log.error(`this node cannot take part in its swarm: ${this.failure}`, { err: thrown })
    }
  }

  private onCopy(membership: SwarmMembership, reason: string): void {
    void this.work.run(async () => (this.current === membership ? this.refuse(reason) : undefined))
  }

  /** Remembers the refusal, or else this host would take the other's place, with old data, whenever that one restarts. */
  private async refuse(reason: string): Promise<void> {
    const { log } = this.deps
    await this.files.saveRefusal(reason).catch((err: unknown) => log.warn('cannot save a refusal', { err }))
    await this.stayOut(reason).catch((err: unknown) => log.error('cannot remove the tasks of a copied node', { err }))
  }

  /** Ends the tasks of a host that is a copy of another. */
  private async stayOut(reason: string): Promise<void> {
    this.failure =
      `${reason}, so this one runs no tasks. If it is a clone, run "skep swarm leave --force" on it and join again. ` +
      'To make a new swarm of the copy of a manager, run "skep swarm init --force-new-cluster --advertise-addr ADDRESS". ' +
      `If it is the original, shut the other down, remove ${this.files.refusalPath} and restart skepd`
    this.deps.log.error(`this node cannot take part in its swarm: ${this.failure}`)
    await this.stopParts()
    await this.deps.agent.clear()
  }

  /** Ends all connections and begins anew, at the host's present addresses. Containers keep running. */
  private async restartMembership(changed?: SwarmState): Promise<void> {
    if (!this.current) return
    const { state } = this.current
    using _restart = this.markRestart()
    await this.stopParts()
    try {
      if (changed) await this.files.save(changed)
    } finally {
      await this.resume(changed ?? state)
    }
  }

  /** Makes `waitUntilSettled` wait until the result is disposed, and then for the first session. */
  private markRestart(): Disposable {
    const mark = (isRestarting: boolean): void => {
      this.isRestarting = isRestarting
      this.startedMs = this.deps.clock.monotonicMs()
    }
    mark(true)
    return { [Symbol.dispose]: () => mark(false) }
  }

  private onClockSet(byMs: number): void {
    this.deps.log.info('the clock of this host was set', { byMs: Math.round(byMs) })
    // At once: a founder that waits for its first session may need another certificate for that.
    this.current?.identity.clockWasSet()
    void this.work.run(async () => {
      const state = this.waitingForClock
      if (!state || this.current || this.failure === '') return
      this.waitingForClock = undefined
      this.failure = ''
      await this.resume(state)
    })
  }

  private async startMembership(
    state: SwarmState,
    identity: NodeIdentity,
    start: ManagerStart | 'again' | undefined,
  ): Promise<void> {
    const { agent, onManager, networkPlugins, outside, clock, rng, ids, log } = this.deps
    const { disk } = this
    await builtInAuthorities()
    const membership: SwarmMembership = new SwarmMembership({
      state,
      identity,
      disk,
      agent,
      tunnelServices: this.deps.tunnelServices,
      save: (changed) => this.files.save(changed),
      onCopy: (reason) => this.onCopy(membership, reason),
      ...(onManager && { onManager }),
      ...(networkPlugins && { networkPlugins }),
      acmeNetwork: this.deps.acmeNetwork,
      alertSender: this.deps.alertSender,
      ...(outside?.network.mtuAt(state.dataPathAddress) !== undefined && { outside: outside.network }),
      clock,
      rng,
      ids,
      log,
    })
    this.current = membership
    await membership.begin(start)
  }

  private async stopParts(): Promise<void> {
    const membership = this.current
    this.current = undefined
    await membership?.end()
  }

  /**
   * The source of a new cluster. Undefined on a node without files of a swarm, which then creates an empty one as in
   * Docker. Throws `unavailable` for an incomplete copy, which a new swarm would erase.
   */
  private async knownState(): Promise<SwarmState | undefined> {
    if (this.sealed) throw managerNeeded.locked()
    const known = this.current?.state ?? (await this.files.load())
    if (known) return known
    const { folder } = this.files
    if (!(await this.files.hasRemains())) {
      this.deps.log.warn(`no state of a swarm found for the new cluster: creating an empty one (looked in ${folder})`)
      return undefined
    }
    throw unavailable(`${folder} has files of a swarm but no state.json: complete the copy, or remove it`)
  }

  /**
   * Starts over alone with this manager's state, and with new addresses if given, because the state may come from
   * another host. A failure leaves the node unchanged.
   */
  private async forceNewCluster(options: AddressOptions, known: SwarmState): Promise<string> {
    const readdressed = options.advertiseAddr !== '' || options.dataPathAddr !== ''
    const addresses = readdressed
      ? this.addressChoice.forKnownNode(
          { ...options, advertiseAddr: options.advertiseAddr || known.advertiseAddress },
          known,
        )
      : known
    const identity = await NodeIdentity.load(this.identityDeps())
    if (!identity) throw unavailable('the certificate of this node is missing')
    if (identity.role !== NodeRole.manager) throw unavailable('only a manager can make a new cluster of its state')
    const state: SwarmState = {
      ...addresses,
      managers: [{ nodeId: identity.nodeId, address: addresses.advertiseAddress, weight: 1 }],
    }
    const { clock, rng, ids, log } = this.deps
    using _restart = this.markRestart()
    await this.stopParts()
    let goesOnAs = known
    // This may be the first TLS connection of the process, if something kept the node from taking part.
    await builtInAuthorities()
    try {
      const alone = await Manager.start({
        ...(await managerOptions({ disk: this.disk, state, identity, clock, rng, ids, log })),
        forceNewCluster: true,
      })
      // From now on, its log contains no other manager.
      goesOnAs = state
      await alone[Symbol.asyncDispose]()
      await this.files.save(state)
      await this.files.forgetRefusal()
      await this.startMembership(state, identity, undefined)
      this.failure = ''
    } catch (thrown) {
      await this.stopParts()
      this.failure = ''
      await this.resume(goesOnAs)
      throw thrown
    }
    return identity.nodeId
  }

  private async waitUntilConnected(): Promise<void> {
    if (await this.waitForSession(this.deps.clock.monotonicMs() + joinWaitMs)) return
    throw new StatusError(
      'deadline',
      'Timeout was reached before node joined. The attempt to join the swarm will continue in the background. Use the "docker info" command to see the current swarm status of your node.',
    )
  }

  /** False if this node takes part and still has no session at that monotonic time. */
  private async waitForSession(untilMs: number): Promise<boolean> {
    const { clock } = this.deps
    while (this.current && !this.current.session.state.connected) {
      if (clock.monotonicMs() >= untilMs) return false
      await delay(clock, 20)
    }
    return true
  }

  private assertInNone(): void {
    if (!this.current && !this.sealed && this.failure === '') return
    throw managerNeeded.alreadyInSwarm()
  }

  /** `managers` are asked for the unlock key. By default, the known ones. */
  private identityDeps(managers?: readonly string[]) {
    const { clock, rng, log } = this.deps
    const knownManagers = () => this.current?.managers.bestFirst ?? managers ?? []
    const beforeManager = (identity: TlsIdentity) => this.disk.seal(identity, knownManagers())
    return { files: this.identityFiles, clock, rng, log: log.child({ part: 'identity' }), beforeManager }
  }
}

/**
 * Whether this node is the only manager, and so issues its next certificate itself, whatever became of the last one.
 */
function renewsItself(identity: NodeIdentity, { managers }: SwarmState): boolean {
  return identity.role === NodeRole.manager && managers.every(({ nodeId }) => nodeId === identity.nodeId)
}
