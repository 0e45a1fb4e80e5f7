import type { Timer } from '#base/clock.js'
import { notFound, StatusError } from '#base/errors.js'
import type { Rng } from '#base/rng.js'
import { Semaphore } from '#base/semaphore.js'
import { defaults } from '#model/defaults.js'
import { reconnectSpreadMsOf } from '#model/hosts/reconnect-spread.js'
import type { NodeDescription } from '#model/node.js'
import { refusalMessage } from '#model/release.js'
import type { CallContext } from '#wire/service-table.js'
import type { SessionRequest } from '#wire/services/dispatcher-service.js'
import type { ReadTx, Store } from '../store/store.js'
import { heartbeatPeriodMsOf, heartbeatSpacingMsOf } from './cluster-info.js'
import { Heartbeats } from './heartbeats.js'
import { peerOf } from './network-rows.js'
import { orphanTasks, type NodeUpdates } from './node-updates.js'
import { RestartingNodes, type ProbeNode } from './restarting-nodes.js'
import type { Session, Sessions } from './sessions.js'
import { SilentHosts, type SilentHostsDeps } from './silent-hosts.js'

/**
 * Nodes notice at a heartbeat that the leader is gone. They get this many more periods to find the new one, up to a
 * limit for long periods.
 */
const reconnectGracePeriods = 2
const reconnectGraceMaxMs = 5_000

/** The time that a new node has for its first session. It needs its certificate first, perhaps from an external CA. */
const firstSessionMs = 120_000

/** A refused node asks again within some seconds, whatever the heartbeat period is. */
const refusedRetryMaxMs = 60_000

/**
 * New sessions whose writes may be under way at once. A node asks for its tasks and tables only after that write, and a
 * write takes longer the busier the leader and its followers are. So nodes come back as fast as the managers can bear.
 */
const sessionWritesMax = 24

interface NodeLivenessDeps extends Omit<SilentHostsDeps, 'periodMs' | 'onUnreachable'> {
  store: Store
  rng: Rng
  /** The id of this manager's node. */
  nodeId: string
  probeNode?: ProbeNode | undefined
  sessions: Sessions
  updates: NodeUpdates
  /** Called for a node that is down, or whose daemon has said goodbye. */
  onGone: (nodeId: string) => void
  /** Takes a write that nobody waits for. */
  ignoreLoss: (work: Promise<void>) => void
}

/** Decides when a node is unknown, restarting or down, and when the tasks of a node that is down are given up. */
export class NodeLiveness {
  private readonly heartbeats: Heartbeats
  private readonly restarting: RestartingNodes
  private readonly silentHosts: SilentHosts
  /** Nodes that are down, with the time when their tasks are given up. */
  private readonly downUntil = new Map<string, number>()
  private readonly sessionWrites = new Semaphore(sessionWritesMax)
  private periodMs = defaults.heartbeatPeriodNs / 1e6
  private orphanTimer: Timer | undefined
  private isRunning = false

  constructor(private readonly deps: NodeLivenessDeps) {
    const { store, clock, rng } = deps
    this.heartbeats = new Heartbeats(clock, rng, {
      periodMs: () => this.periodMs,
      onExpired: (id) => this.expire(id),
      missedMax: defaults.heartbeatsMissedMax,
      // A node's heartbeat times out a quarter of the reconnect spread late. The node then waits up to the whole spread
      // before it reconnects, so 1.25 spreads in all.
      reconnectMs: () => 1.25 * reconnectSpreadMsOf(store.view()),
      spacingMs: () => heartbeatSpacingMsOf(store.view()),
    })
    this.restarting = new RestartingNodes({
      probe: deps.probeNode ?? (() => Promise.resolve(false)),
      periodMs: () => this.periodMs,
      onAnswer: (id) => this.heartbeats.beat(id),
      clock,
      log: deps.log,
    })
    this.silentHosts = new SilentHosts({
      ...deps,
      periodMs: () => this.periodMs,
      onUnreachable: (id, message) => this.deps.ignoreLoss(this.deps.updates.markUnreachable(id, message)),
    })
  }

  start(tx: ReadTx): void {
    this.isRunning = true
    this.readPeriod(tx)
    this.awaitNodes(tx)
    this.heartbeats.start()
    this.silentHosts.start()
    this.armOrphans()
  }

  stop(): void {
    this.isRunning = false
    this.heartbeats.stop()
    this.restarting.clear()
    this.silentHosts.clear()
    this.orphanTimer?.cancel()
    this.downUntil.clear()
  }

  /** Takes over the cluster's heartbeat period. */
  readPeriod(tx: ReadTx): void {
    this.periodMs = heartbeatPeriodMsOf(tx) ?? this.periodMs
  }

  onSessionBegun(nodeId: string): void {
    this.heartbeats.onSessionBegun(nodeId)
    this.restarting.forget(nodeId)
    this.silentHosts.forget(nodeId)
    this.downUntil.delete(nodeId)
  }

  /** Waits for the session's turn, and records that its node is ready. Rejects if the session has ended by then. */
  markReady(
    { id, nodeId }: Session,
    { description, advertiseAddress, survivors }: SessionRequest,
    call: CallContext,
  ): Promise<void> {
    return this.sessionWrites.run(() => {
      this.deps.sessions.get(nodeId, id)
      const address = advertiseAddress || call.remoteAddress
      return this.deps.updates.ready(nodeId, description, address, call.caller?.role, survivors?.tasks)
    }, call.signal)
  }

  /**
   * Records that a node is too old for a session, and returns the error for it. Its containers run on, so it keeps its
   * tasks and is not down as long as it keeps asking. A node that is down stays so: its tasks were replaced, and it would
   * never report their end, for which the next tasks in their slots would wait.
   */
  async refuseOutdated(nodeId: string, description: NodeDescription): Promise<StatusError> {
    const { store, sessions, updates, log } = this.deps
    const reason = refusalMessage(description.engineVersion)
    // Not `conflict`: that tells a node that it is a copy of another host, and it would remove its tasks.
    const refusal = new StatusError('forbidden', reason)
    const status = store.view().get('node', nodeId)?.status
    if (status?.message !== reason) log.error(`cannot accept a node: ${reason}`, { node: nodeId })
    sessions.end(nodeId, refusal)
    const isDown = status?.state === 'down' || this.downUntil.has(nodeId)
    if (!isDown) this.forget(nodeId)
    this.heartbeats.expect(nodeId, refusedRetryMaxMs)
    this.deps.onGone(nodeId)
    await updates.markRefused(nodeId, description, {
      state: isDown ? 'down' : 'disconnected',
      message: reason,
      cause: 'outdated',
    })
    return refusal
  }

  /** Returns when the next heartbeat is due: see `HeartbeatResponse`. */
  onHeartbeat(nodeId: string): { periodMs: number; waitMs: number } {
    const next = this.heartbeats.beat(nodeId)
    this.silentHosts.recordContact(nodeId)
    return next
  }

  /** Gives the node as much time as a heartbeat would. */
  extendDeadline(nodeId: string): void {
    this.heartbeats.beat(nodeId)
  }

  /** Forgets a node that was removed. */
  forget(nodeId: string): void {
    this.heartbeats.forget(nodeId)
    this.restarting.forget(nodeId)
    this.silentHosts.forget(nodeId)
    this.downUntil.delete(nodeId)
  }

  /** Resolves when the store has the goodbye, so that the next leader knows it too. */
  async beginGrace(nodeId: string): Promise<void> {
    const node = this.deps.store.view().get('node', nodeId)
    if (!node) return
    this.deps.log.info('the daemon of a node stops: its tasks stay while they run', { node: nodeId })
    this.restarting.add(peerOf(node))
    this.deps.onGone(nodeId)
    await this.deps.updates.markRestarting(nodeId)
  }

  /** The node's host has handed its data over, and shuts down. */
  markOff(nodeId: string): Promise<void> {
    this.deps.log.info('node is down: its host shuts down', { node: nodeId })
    return this.markDown(nodeId, 'its host shuts down', 'the host was shut down')
  }

  /** Every node has to connect to this leader within a limited time. */
  private awaitNodes(tx: ReadTx): void {
    const graceMs =
      this.periodMs * defaults.heartbeatsMissedMax +
      Math.min(reconnectGraceMaxMs, this.periodMs * reconnectGracePeriods) +
      reconnectSpreadMsOf(tx) +
      heartbeatSpacingMsOf(tx)
    for (const node of tx.list('node')) {
      const { id, status } = node
      if (status.state === 'down') {
        this.downUntil.set(id, this.deps.clock.monotonicMs() + defaults.orphanAfterMs)
        continue
      }
      this.heartbeats.expect(id, graceMs)
      if (status.state === 'disconnected') this.restarting.add(peerOf(node))
      if (status.state !== 'ready') continue
      this.deps.ignoreLoss(
        this.deps.updates.unknown(id, 'Node moved to "unknown" state due to leadership change in cluster'),
      )
    }
  }

  /** Without a deadline, a node that dies while it joins would stay unknown until the leader changes. */
  awaitFirstSession(nodeId: string): void {
    if (!this.deps.sessions.has(nodeId)) this.heartbeats.expect(nodeId, firstSessionMs)
  }

  private expire(nodeId: string): void {
    const state = this.deps.store.view().get('node', nodeId)?.status.state
    if (state === undefined || !this.isRunning) return
    this.deps.log.warn('node is down: it missed its heartbeats', { node: nodeId })
    void this.markDown(nodeId, 'its heartbeats were missed', `heartbeat failure for node in "${state}" state`)
  }

  /** Never rejects: a write that has failed is repeated. */
  private markDown(nodeId: string, cause: string, message: string): Promise<void> {
    this.forget(nodeId)
    this.deps.sessions.end(nodeId, notFound(`the session of node ${nodeId} ended: ${cause}`))
    this.downUntil.set(nodeId, this.deps.clock.monotonicMs() + defaults.orphanAfterMs)
    this.deps.onGone(nodeId)
    return this.deps.updates.down(nodeId, message).catch((thrown: unknown) => {
      if (!this.isRunning || this.deps.sessions.has(nodeId)) return
      this.deps.log.warn('cannot record that a node is down', { node: nodeId, err: thrown })
      this.heartbeats.expect(nodeId, 0)
    })
  }

  private armOrphans(): void {
    this.orphanTimer = this.deps.clock.setTimer(60_000, () => {
      const nowMs = this.deps.clock.monotonicMs()
      for (const [nodeId, untilMs] of [...this.downUntil]) {
        if (untilMs > nowMs) continue
        this.downUntil.delete(nodeId)
        this.deps.log.warn('giving up the tasks of a node that has been down for too long', { node: nodeId })
        this.deps.ignoreLoss(orphanTasks(this.deps.store, this.deps.clock, nodeId, this.deps.nodeId))
      }
      if (this.isRunning) this.armOrphans()
    })
  }
}
