import { anySignal } from '#base/abort.js'
import { Backoff, retry } from '#base/backoff.js'
import { delay, type Clock } from '#base/clock.js'
import { kindOf, messageOf, StatusError } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { Sequencer } from '#base/sequencer.js'
import type { NetworkPluginCalls } from '#manager/allocator/plugin-networks.js'
import type { AcmeNetwork } from '#manager/http/acme/acme-network.js'
import type { GitHost } from '#manager/sources/git-host.js'
import type { NoLeaderDeps } from '#manager/monitoring/alerts/no-leader-loop.js'
import type { AlertSender } from '#manager/monitoring/alerts/notification.js'
import { OpenReports } from '#manager/monitoring/alerts/open-reports.js'
import { isSilenced } from '#manager/monitoring/alerts/silences.js'
import { realDisk } from '#manager/raft/wal/disk.js'
import { Manager, type ManagerOptions } from '#manager/manager.js'
import type { ManagerStart } from '#manager/membership/open-raft.js'
import type { Member } from '#manager/raft/membership.js'
import type { DataKeys } from '#manager/trust/keys/data-key-file.js'
import type { OpenCatalog } from '#model/backups/backup-catalog.js'
import { NodeRole } from '#model/node.js'
import { swarmSubject } from '#model/monitoring/problem.js'
import type { AskSites } from '#model/stacks/proof.js'
import type { IdentitySource } from '#wire/grpc/tls-identity.js'
import type { ManagerDisk } from './manager-disk.js'
import { NoLeaderAlert } from './no-leader-alert.js'
import { QuorumLosses } from './quorum-losses.js'
import type { SwarmState } from './state-file.js'

/** The first pause before a failed change of role, or start of a manager, is retried. Pauses grow. */
const roleRetryFirstMs = 2_000
const roleRetryMaxMs = 60_000
/** How long a demoted manager's certificate may take to change, unless the node is promoted again. */
const rejoinAfterMs = 2_000

export interface ManagerRoleDeps {
  disk: ManagerDisk
  state: Pick<SwarmState, 'listenAddress' | 'advertiseAddress'>
  /** Whether the host may lack the address to listen on for a time. */
  mayLackAddress?: boolean
  identity: IdentitySource & { readonly role: NodeRole; renewSoon(): void }
  /** host:port of the other known managers. */
  otherManagers: () => readonly string[]
  /** Whether this node has a session with a leader, which then reports that its manager has failed. */
  hasSession?: () => boolean
  findDateFault?: NoLeaderDeps['findDateFault']
  /** Aborted when this node stops taking part. */
  signal: AbortSignal
  /** Called for each manager that this node becomes, and when it ends. */
  onManager?: (manager: Manager, signal: AbortSignal) => void
  /** This manager has reported the removal of this node's, so it is the one to ask next. */
  onRemovedBy?: (manager: Member) => void
  networkPlugins?: NetworkPluginCalls
  acmeNetwork?: AcmeNetwork | undefined
  askSites?: AskSites | undefined
  git?: GitHost | undefined
  alertSender?: AlertSender | undefined
  openCatalog?: OpenCatalog | undefined
  alertHoldMs?: number | undefined
  /** Asks the host of a node whose daemon is away whether it is still there. */
  probeNode?: ManagerOptions['probeNode']
  probeHost?: ManagerOptions['probeHost']
  /** Takes over the connection of a node that opens a stream between nodes. */
  onPeer?: ManagerOptions['onPeer']
  /** Throws if the manager is too old for its swarm, or may not start beside the other nodes. */
  checkRelease?: () => Promise<void>
  /** Has the cluster port while this node is a worker. */
  workerPort?: { open(): void; close(): void }
  /** The host's own network, disk and cryptography, unless a test passes others. */
  host?: Pick<ManagerOptions, 'network' | 'storage' | 'httpSigner'>
  clock: Clock
  rng: Rng
  ids: IdSource
  log: Logger
}

/**
 * Runs the manager while this node has that role. It starts and stops when the role changes, restarts after a failure,
 * and starts over if its log has lost entries.
 */
export class ManagerRole implements AsyncDisposable {
  private running: Manager | undefined
  /** Aborted when the running manager stops. */
  private term = new AbortController()
  private reason = ''
  /** What has ended the log on disk. Only the log's own word allows deleting it. */
  private endedBy: 'own log' | 'majority' | 'forced cluster' | undefined
  /** Changes of role, one after another. The latest request ends the attempts for the one before. */
  private readonly work = new Sequencer()
  private wish = new AbortController()
  private readonly alert: NoLeaderAlert | undefined
  readonly quorumLosses: QuorumLosses

  constructor(private readonly deps: ManagerRoleDeps) {
    const { disk, alertSender, host, log } = deps
    const readReports = (): OpenReports =>
      new OpenReports(host?.storage?.disk ?? realDisk, `${disk.raftFolder}/no-leader`, log)
    this.quorumLosses = new QuorumLosses(deps.clock)
    const hasLeader = (): boolean => this.running?.hasLeader ?? (this.reason !== '' && deps.hasSession?.() === true)
    const state = { hasLeader, whyStopped: () => this.reason }
    this.alert = alertSender && new NoLeaderAlert({ ...deps, ...state, alertSender }, readReports)
  }

  /** Undefined on a worker, and while the manager cannot start. */
  get manager(): Manager | undefined {
    return this.running
  }

  /** Why no manager runs although this node should be one. Empty otherwise. */
  get failure(): string {
    return this.reason
  }

  /** Starts the manager. Throws what `Manager.start` throws. */
  begin(start: ManagerStart | undefined): Promise<Manager> {
    return this.startManager(start, this.deps.signal)
  }

  /** Continues with the log on disk. If it cannot be read, logs the reason and retries, because it may be repaired. */
  async beginAgain(): Promise<void> {
    try {
      const managers = this.deps.otherManagers()
      await this.begin(managers.length > 0 ? { kind: 'join', managers } : undefined)
    } catch (thrown) {
      this.reason = messageOf(thrown)
      this.deps.log.error(`this node cannot take part in its swarm as a manager: ${this.reason}`, { err: thrown })
      this.change(NodeRole.manager, roleRetryFirstMs)
    }
  }

  /** The certificate has another role, or the group removed this manager. The change happens in the background. */
  change(role: NodeRole, afterMs = 0): void {
    const { log, clock, rng } = this.deps
    this.wish.abort(new StatusError('cancelled', 'another role was requested'))
    this.wish = new AbortController()
    // Becoming a worker always finishes, because it removes a manager's files.
    const signal = role === NodeRole.worker ? this.deps.signal : anySignal(this.deps.signal, this.wish.signal)
    const backoff = new Backoff(rng, roleRetryFirstMs, roleRetryMaxMs)
    void this.work.run(async () => {
      if (afterMs > 0) await delay(clock, afterMs, signal).catch(() => undefined)
      const become = (): Promise<void> => (role === NodeRole.worker ? this.becomeWorker() : this.becomeManager(signal))
      await retry(become, { clock, backoff, signal }, (thrown) => {
        // The other managers refused it, so it is a worker.
        if (role === NodeRole.manager) this.reason = kindOf(thrown) === 'forbidden' ? '' : messageOf(thrown)
        log.warn(`cannot change the role to ${role} yet`, { err: thrown })
      }).catch(() => undefined)
    })
  }

  private async becomeManager(signal: AbortSignal): Promise<void> {
    if (this.running) return
    await this.startManager({ kind: 'join', managers: this.deps.otherManagers() }, signal)
    this.reason = ''
    this.deps.log.info('this node is a manager now')
  }

  private async becomeWorker(): Promise<void> {
    const { disk, identity } = this.deps
    const was = this.running !== undefined
    if (this.running?.store.view().get('node', identity.current().nodeId)?.spec.role === NodeRole.worker)
      this.endedBy = 'own log'
    await this.stopManager()
    await this.alert?.stop()
    if (this.endedBy !== 'own log') await disk.formerStates.add({ isDropped: this.endedBy === 'forced cluster' })
    if (identity.role === NodeRole.worker) await disk.formerStates.unmarkAll()
    await disk.forgetAll()
    this.deps.workerPort?.open()
    this.reason = ''
    if (was) this.deps.log.info('this node is a worker now')
  }

  private async startManager(start: ManagerStart | undefined, signal: AbortSignal): Promise<Manager> {
    const { log } = this.deps
    await this.deps.checkRelease?.()
    this.deps.workerPort?.close()
    const manager = await Manager.start({
      ...(await managerOptions(this.deps, start)),
      ...this.deps.host,
      ...(start && { start }),
      signal,
    })
    this.alert?.follow(manager.store, this.deps.identity.current().nodeId)
    manager.raft.onLeadership(({ leader }) => {
      const outage = { code: 'no-leader', subject: swarmSubject, nodeId: '' }
      this.quorumLosses.note(leader !== undefined, isSilenced(manager.store.view(), outage, this.deps.clock.nowMs()))
    })
    this.running = manager
    this.endedBy = undefined
    this.term = new AbortController()
    this.deps.onManager?.(manager, this.term.signal)
    void manager.raft.stopped.then(({ reason, failure, by, isDropped }) => {
      if (this.running !== manager || reason === 'stopped') return
      if (reason === 'removed') {
        log.info('this node was removed from the managers', { reportedBy: by?.address })
        if (by) this.endedBy = isDropped ? 'forced cluster' : 'majority'
        else this.endedBy = 'own log'
        if (by) this.deps.onRemovedBy?.(by)
        this.change(NodeRole.worker)
        // After a forced new cluster, or a promotion before the certificate changed, nothing else would restart it.
        if (this.deps.identity.role === NodeRole.manager) this.change(NodeRole.manager, rejoinAfterMs)
        return
      }
      log.error(`this manager stopped: ${failure?.message ?? reason}`, { err: failure })
      this.replace(manager, reason === 'lost', failure?.message ?? reason)
    })
    return manager
  }

  /**
   * Restarts a failed manager from its disk. If its log has lost entries, it becomes a new member, because Raft does
   * not allow the old one to return, and gets everything from the others.
   */
  private replace(failed: Manager, forget: boolean, why: string): void {
    this.reason = why
    this.work
      .run(async () => {
        if (this.running !== failed) return
        await this.stopManager()
        if (!forget) return
        await this.deps.disk.formerStates.add({ isDropped: false })
        await this.deps.disk.forgetLog()
      })
      .catch((thrown: unknown) => this.deps.log.error('cannot stop the failed manager', { err: thrown }))
    this.change(NodeRole.manager, roleRetryFirstMs)
  }

  private async stopManager(): Promise<void> {
    const manager = this.running
    this.running = undefined
    this.term.abort(new StatusError('cancelled', 'this manager is stopping'))
    await manager?.[Symbol.asyncDispose]()
  }

  /** Stops the manager once the signal is aborted. Files on disk stay. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.work.run(() => this.stopManager().finally(() => this.alert?.stop()))
  }
}

/** The options of this node's manager, once its disk is prepared. */
export async function managerOptions(
  {
    disk,
    state,
    mayLackAddress,
    identity,
    networkPlugins,
    acmeNetwork,
    askSites,
    git,
    openCatalog,
    alertSender,
    alertHoldMs,
    probeNode,
    probeHost,
    onPeer,
    clock,
    rng,
    ids,
    log,
  }: Omit<ManagerRoleDeps, 'otherManagers' | 'signal' | 'onManager'>,
  start?: ManagerStart,
): Promise<Omit<ManagerOptions, 'start'>> {
  await disk.seal(identity.current(), start?.kind === 'join' ? start.managers : [])
  const { lock } = disk
  const keys = lock.dataKeys
  const follow = async (unlockKey: Uint8Array | undefined, version: number): Promise<DataKeys> => {
    const lay = !lock.sealed
    const now = await lock.follow(unlockKey, version)
    // The private key was in clear like the data key, so it is replaced too.
    if (lay && lock.sealed) identity.renewSoon()
    return now
  }
  return {
    dir: disk.raftFolder,
    identity,
    listenAddress: state.listenAddress,
    mayLackAddress,
    advertiseAddress: state.advertiseAddress,
    ...(keys && { seal: { keys, follow, renewed: (keyId) => lock.renewed(keyId) } }),
    ...(networkPlugins && { networkPlugins }),
    acmeNetwork,
    askSites,
    git,
    openCatalog,
    alertSender,
    alertHoldMs,
    ...(probeNode && { probeNode }),
    probeHost,
    ...(onPeer && { onPeer }),
    clock,
    rng,
    ids,
    log: log.child({ part: 'manager' }),
  }
}
