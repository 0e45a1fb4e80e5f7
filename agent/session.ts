import { setMaxListeners } from 'node:events'
import { anySignal, onAbort, unlessAborted } from '#base/abort.js'
import { must } from '#base/assert.js'
import { delay, TimeLimit } from '#base/clock.js'
import { errorCodeOf, kindOf, messageOf, StatusError } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { jittered, type Rng } from '#base/rng.js'
import { Sequencer } from '#base/sequencer.js'
import { CertificateState, NodeRole, type Node } from '#model/node.js'
import { leaseRenewalMs } from '#model/services/task-lease.js'
import {
  dispatcherService,
  type AnswerQuestionRequest,
  type DispatcherMethods,
  type HeartbeatRequest,
  type NodeQuestion,
  type ReportDataPathRequest,
  type SessionMessage,
  type TaskStatusUpdate,
  type WeightedPeer,
} from '#wire/services/dispatcher-service.js'
import type { Client, ServiceTable } from '#wire/service-table.js'
import { clientOf, type ManagerConnection } from '#wire/transport.js'
import { AssignmentAssembler, type AssignmentConsumer } from './assignments.js'
import { DescriptionUpdates, type DescriptionDeps } from './description-updates.js'
import type { ManagerContact } from './manager-contact.js'
import type { ManagerList } from './managers.js'
import { followNetworks, type NetworkConsumer } from './network-stream.js'
import { NextAttempt, type SessionConnections } from './next-attempt.js'
import { isOutdatedManager, outdatedManagersError } from './identity/outdated-managers.js'
import type { Reporter } from './reporter.js'
import type { TaskLeases } from './task-leases.js'

export interface SessionDeps extends DescriptionDeps {
  identity: SessionIdentity
  managers: ManagerList
  connections: SessionConnections
  consumer: AssignmentConsumer
  /** Without it, network tables are not requested. */
  networks?: NetworkConsumer
  reporter: Reporter
  /** Hears of each heartbeat that is answered, and may ask for one. */
  contact?: ManagerContact
  /** Each heartbeat renews them. */
  leases?: TaskLeases
  /** Read at the start of each session: see `Worker.listSurvivors`. */
  listSurvivors?: () => TaskStatusUpdate[]
  /** Goes with each heartbeat: see `digestOfFindings`. */
  findingsDigest?: () => number | undefined
  rng: Rng
  log: Logger
  /** `--advertise-addr`. If empty, the manager uses the address that it sees. */
  advertiseAddress: string
  /** Called at the start of each session. */
  onBegun?: () => void
  /** The node object changed. */
  onNode?: (node: Node) => void
  /** Gets the swarm's switch for automatic cleanup, before the first assignments of a session. */
  onCleanup?: (isOn: boolean) => void
  /** A manager asks this node a question for a user. Rejects with the reason if there is no answer. */
  onQuestion?: (kind: string, body: Uint8Array) => Promise<Uint8Array>
  /** The managers refuse this host, because another one has its identity. No further session starts. */
  onCopy?: (reason: string) => void
  /** The list of managers changed, and should be saved for the next start. */
  onManagers?: (managers: readonly WeightedPeer[]) => void
}

/** The parts of this node's identity that a session needs. */
export interface SessionIdentity {
  readonly role: NodeRole
  /** A certificate was requested. `onRole` or the next session reports the answer. */
  readonly renewing: boolean
  onRole(listener: (role: NodeRole) => void): () => void
  renewSoon(role: NodeRole): void
  trustRoots(rootsPem: string): Promise<void>
}

/** Used until the manager sets another. */
const firstHeartbeatMs = 5_000
/** How long a manager may take to start the session. */
const beginTimeoutMs = 15_000
/** A node with leases waits no longer for a session or a heartbeat, so that it has time to try another manager. */
const leasedTimeoutMs = 8_000
/** Long enough for an election, and for an attempt with a manager whose host is dead. */
const reconnectGraceMs = 15_000
const assignmentRetryMs = 500
const reportTimeoutMs = 5_000
/** Long enough for an election. A daemon that reaches no manager stops later by this time. */
const shutdownNoticeTimeoutMs = 3_000
const shutdownNoticeRetryMs = 100
/** How long a manager whose host answers no probes may take to answer a heartbeat. */
const lostManagerTimeoutMs = 1_000
/** Questions that take longer, such as fetching an image, are asked again. */
const answersWaitMaxMs = 2_000

/** The state of the session, for `info`. */
export type SessionState = { connected: true; manager: string } | { connected: false; error: string }

/**
 * The agent's connection to the managers: one session with any of them. If it breaks, a new one starts with another
 * manager. Heartbeats, assignments and reports run in parallel, so that none waits for another. If one fails, all stop
 * and the next session starts.
 */
export class Session {
  /** Kept after its session has ended, to show the managers that this daemon was in the swarm before. */
  private sessionId = ''
  private current: SessionState = { connected: false, error: 'not connected to a manager yet' }
  /** When the last session ended, in monotonic milliseconds. Undefined once the managers refuse this node. */
  private lostAtMs: number | undefined
  private readonly next: NextAttempt
  private readonly descriptions: DescriptionUpdates
  private readonly answering = new Set<Promise<void>>()
  /** The current session, or the attempt to begin one. */
  private attempt: { address: string | undefined; restart: AbortController } | undefined
  private isRefusedAsRemoved = false
  /** No further session will start. */
  private over = false
  /** Set once the present session is the last. */
  private powersOff = false
  private readonly deliveries = new Sequencer()
  /** The manager of the last session. `left` is aborted when a session begins with another. */
  private last: { address: string; left: AbortController } | undefined
  /** Callers that wait for a session. */
  private readonly waiting = new Set<() => void>()
  /** See `isRestoredSwarm`. They are not called again, because each call makes this node ready there for a while. */
  private readonly restoredAddresses = new Set<string>()

  constructor(private readonly deps: SessionDeps) {
    this.next = new NextAttempt(deps)
    this.descriptions = new DescriptionUpdates(deps)
  }

  /** It is the same object until a session begins or ends. */
  get state(): SessionState {
    return this.current
  }

  /**
   * Whether there is a session, or the next one is not overdue yet. Sessions also end in a healthy swarm: with each
   * election, and when their manager is demoted or restarted.
   */
  get isActive(): boolean {
    if (this.current.connected) return true
    if (this.lostAtMs === undefined) return false
    return this.deps.clock.monotonicMs() - this.lostAtMs < reconnectGraceMs + this.next.pace.spreadMs
  }

  /** Whether a manager has said so since the last session. The next attempt may go to another, which is only away. */
  get wasRemoved(): boolean {
    return this.isRefusedAsRemoved
  }

  /** Tells the leader that this node's description has changed. */
  describeAgain(): void {
    this.descriptions.noteChange()
  }

  /** Starts a new session at once. */
  refresh(): void {
    this.attempt?.restart.abort(new StatusError('cancelled', 'the session is being restarted'))
  }

  /**
   * Moves the session to this node's own manager whenever that finds a new leader. The old session has ended with the
   * old leader, but a manager on a dead host does not say so. Returns a listener for the manager's Raft node.
   */
  followOwnManager(address: string): (leadership: { term: number; leader: object | undefined }) => void {
    let followedTerm: number | undefined
    return ({ term, leader }) => {
      if (!leader || term === followedTerm) return
      followedTerm = term
      this.next.address = address
      this.refresh()
    }
  }

  /** Whether a manager answers a heartbeat now. A session looks connected for some time after its manager has died. */
  async isAnswered(timeoutMs: number): Promise<boolean> {
    if (!this.state.connected) return false
    try {
      await this.dispatcher().heartbeat({ sessionId: this.sessionId }, { timeoutMs })
      return true
    } catch {
      return false
    }
  }

  /**
   * These nodes have stopped answering probes. Their managers are avoided, and left unless they answer a heartbeat at
   * once. A large swarm keeps to its pace, because its handshakes would all come together.
   */
  async avoidManagers(lostNodeIds: ReadonlySet<string>): Promise<void> {
    const { managers, connections, log } = this.deps
    const { attempt, sessionId } = this
    const lost = managers.known.filter(({ nodeId }) => lostNodeIds.has(nodeId)).map(({ address }) => address)
    if (this.next.pace.spreadMs > 0 || lost.length === managers.known.length) return
    for (const address of lost) managers.recordLoss(address)
    if (attempt?.address === undefined || !lost.includes(attempt.address)) return
    try {
      await this.dispatcher().heartbeat({ sessionId }, { timeoutMs: lostManagerTimeoutMs })
    } catch (thrown) {
      if (attempt !== this.attempt) return
      log.warn(`leaving manager ${attempt.address}: its host answers no probes`, { err: thrown })
      this.recordFailure(new StatusError('unavailable', `the host of manager ${attempt.address} answers no probes`))
      connections.check(attempt.address)
      this.refresh()
    }
  }

  /**
   * Resolves when no node sends new connections to the task, as far as the managers know. Rejects if they cannot be
   * reached in time.
   */
  async awaitDrain(taskId: string, timeoutMs: number, signal: AbortSignal): Promise<void> {
    await this.dispatcher().awaitDrain({ sessionId: this.sessionId, taskId }, { timeoutMs, signal })
  }

  /** The manager of this session, for calls of this node. Throws `unavailable` without one. */
  dispatcher(): Client<DispatcherMethods> {
    return this.client(dispatcherService)
  }

  /** Like `dispatcher`, for any service of the managers. */
  client<M>(table: ServiceTable<M>): Client<M> {
    if (!this.current.connected) throw new StatusError('unavailable', this.current.error)
    return clientOf(table, this.deps.connections.to(this.current.manager))
  }

  /** Resolves once there is a session. Rejects with the signal's reason, or if there will be none. */
  async waitUntilConnected(signal: AbortSignal): Promise<void> {
    while (!this.current.connected) {
      signal.throwIfAborted()
      if (this.over) throw new StatusError('unavailable', this.current.error)
      let wake = (): void => undefined
      const changed = new Promise<void>((resolve) => (wake = resolve))
      this.waiting.add(wake)
      using _listener = onAbort(signal, wake)
      await changed
      this.waiting.delete(wake)
    }
  }

  /**
   * The connection of this session, once there is one, for streams that outlast a session. They should end when `left`
   * is aborted, because only heartbeats show that a connection is lost. Rejects as `connected` does.
   */
  async connection(signal: AbortSignal): Promise<ManagerConnection> {
    await this.waitUntilConnected(signal)
    const { address, left } = must(this.last, 'a session has begun')
    return { transport: this.deps.connections.to(address), left: left.signal }
  }

  /** Reports the state of this node's data path to the managers. */
  async reportDataPath(report: Omit<ReportDataPathRequest, 'sessionId'>, signal: AbortSignal): Promise<void> {
    await this.dispatcher().reportDataPath(
      { ...report, sessionId: this.sessionId },
      { timeoutMs: reportTimeoutMs, signal },
    )
  }

  /**
   * Tells the managers that the daemon stops and its tasks keep running. Rejects if none has recorded it in time. End
   * the session next, because a new one takes the goodbye back.
   */
  async announceShutdown(): Promise<void> {
    const { clock } = this.deps
    using limit = new TimeLimit(
      clock,
      shutdownNoticeTimeoutMs,
      () => new StatusError('deadline', 'no manager answered'),
    )
    const { signal } = limit
    for (;;) {
      await this.waitUntilConnected(signal)
      try {
        const { attempt } = this
        const sentMs = clock.monotonicMs()
        const request = { sessionId: this.sessionId, goodbye: true, ...this.listLeases() }
        const answer = await this.dispatcher().heartbeat(request, { signal })
        // Another session may have taken the goodbye back already.
        if (attempt === this.attempt) return this.deps.leases?.renew(answer.leases?.taskIds ?? [], sentMs, true)
      } catch {
        // The leader may be changing.
        await delay(clock, shutdownNoticeRetryMs, signal)
      }
    }
  }

  /** Lets the managers count the node as down at once. It gets no further session, which would take that back. */
  async announcePowerOff(): Promise<void> {
    this.powersOff = true
    const request = { sessionId: this.sessionId, powersOff: true }
    await this.dispatcher().heartbeat(request, { timeoutMs: shutdownNoticeTimeoutMs })
  }

  /** Keeps a session open until the signal is aborted. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, log, identity } = this.deps
    // The managers read the role from the certificate at the start of a session.
    const stop = identity.onRole(() => this.refresh())
    try {
      while (!signal.aborted && !this.powersOff) {
        const address = this.next.takeAddress()
        const restart = new AbortController()
        this.attempt = { address, restart }
        const startMs = clock.monotonicMs()
        try {
          if (address === undefined)
            throw new StatusError('unavailable', 'no manager is known: leave the swarm with --force and join again')
          if (this.restoredAddresses.has(address)) throw restoredSwarmError(address)
          await this.once(address, [signal, restart.signal], () => this.next.pace.reset())
        } catch (thrown) {
          if (signal.aborted || this.powersOff) return
          if (restart.signal.aborted) {
            if (this.current.connected) this.next.address ??= address
            continue
          }
          if (kindOf(thrown) === 'conflict' && this.deps.onCopy) return this.deps.onCopy(messageOf(thrown))
          const failed = { address, thrown, hadBegun: this.current.connected, tookMs: clock.monotonicMs() - startMs }
          this.recordFailure(thrown)
          log.warn(`session with manager ${address ?? '(none)'} ended`, { err: thrown })
          await this.next.waitAfter(failed, signal).catch(() => undefined)
        }
      }
    } finally {
      stop()
      this.current = { connected: false, error: 'the session was ended' }
      this.over = true
      for (const wake of [...this.waiting]) wake()
    }
  }

  private recordFailure(thrown: unknown): void {
    this.isRefusedAsRemoved ||= errorCodeOf(thrown) === 'node-removed'
    // `forbidden` says nothing about this node: the leader also answers so to a demoted manager that forwards a call.
    if (kindOf(thrown) === 'unauthorized') this.lostAtMs = undefined
    else if (this.current.connected) this.lostAtMs = this.deps.clock.monotonicMs()
    this.current = { connected: false, error: messageOf(thrown) }
  }

  /** One session with one manager. Rejects with its first failure. */
  private async once(address: string, outer: AbortSignal[], begun: () => void): Promise<void> {
    const ended = new AbortController()
    using signal = anySignal(...outer, ended.signal)
    // Every call of the session listens, and many acknowledgements may wait for a leader.
    setMaxListeners(0, signal)
    const dispatcher = clientOf(dispatcherService, this.deps.connections.to(address))
    try {
      const { first, stream } = await this.begin(address, dispatcher, signal)
      begun()
      this.deps.managers.recordSuccess(address)
      this.current = { connected: true, manager: address }
      this.isRefusedAsRemoved = false
      if (this.last?.address !== address) {
        this.last?.left.abort(new StatusError('cancelled', 'this node has changed its manager'))
        this.last = { address, left: new AbortController() }
      }
      for (const wake of [...this.waiting]) wake()
      this.deps.log.info(`session with manager ${address} begun`, { session: this.sessionId })
      this.deps.onBegun?.()
      await all(ended, [
        this.follow(stream),
        this.heartbeat(dispatcher, signal),
        this.descriptions
          .run(dispatcher, first, signal)
          .catch((err: unknown) => this.describeInNewSession(err, signal)),
        this.assignments(dispatcher, signal),
        ...(this.deps.networks
          ? [
              followNetworks(
                { ...this.deps, dispatcher, sessionId: this.sessionId, consumer: this.deps.networks },
                signal,
              ),
            ]
          : []),
        this.deps.reporter.run(async (updates) => {
          await dispatcher.updateTaskStatus({ sessionId: this.sessionId, updates }, { signal })
        }, signal),
      ])
    } finally {
      ended.abort(new StatusError('cancelled', 'the session ended'))
    }
  }

  /** The leader forgets its open questions when a session begins, so their answers go first. */
  private async describeInNewSession(err: unknown, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted()
    this.deps.log.info('starting a new session to report the description of this node', { err })
    using limit = new TimeLimit(
      this.deps.clock,
      answersWaitMaxMs,
      () => new StatusError('deadline', 'no answer'),
      signal,
    )
    await unlessAborted(Promise.all(this.answering), limit.signal).catch(() => undefined)
    if (!signal.aborted) this.refresh()
  }

  private async begin(
    address: string,
    dispatcher: Client<DispatcherMethods>,
    signal: AbortSignal,
  ): Promise<{ first: SessionMessage; stream: AsyncIterator<SessionMessage> }> {
    const description = await this.descriptions.read()
    const tasks = this.deps.listSurvivors?.() ?? []
    const survivors = tasks.length > 0 && { survivors: { tasks } }
    const late = new AbortController()
    // In a large swarm, sessions wait in line at the leader. To give up would waste the wait, and add work.
    const timer = this.deps.clock.setTimer(this.limitWait(beginTimeoutMs + this.next.pace.spreadMs), () =>
      late.abort(new StatusError('deadline', 'the manager did not start the session in time')),
    )
    this.deps.leases?.takeBackGoodbye()
    const stream = dispatcher
      .session(
        { description, sessionId: this.sessionId, advertiseAddress: this.deps.advertiseAddress, ...survivors },
        { signal: anySignal(signal, late.signal) },
      )
      [Symbol.asyncIterator]()
    try {
      const first = await stream.next()
      if (first.done) throw new StatusError('unavailable', 'the manager ended the session at once')
      if (this.isRestoredSwarm(address, first.value)) {
        this.restoredAddresses.add(address)
        throw restoredSwarmError(address)
      }
      this.sessionId = first.value.sessionId
      timer.cancel()
      if (isOutdatedManager(first.value.release)) await this.waitForUpgrade(address, dispatcher, signal)
      await this.take(first.value)
      return { first: first.value, stream }
    } finally {
      timer.cancel()
    }
  }

  /**
   * Takes nothing from a manager that is too old, and rejects when its session ends. The heartbeats say goodbye, so that
   * the manager neither replaces this node's tasks nor assigns new ones.
   */
  private async waitForUpgrade(
    address: string,
    dispatcher: Client<DispatcherMethods>,
    signal: AbortSignal,
  ): Promise<void> {
    const { message } = outdatedManagersError(address)
    this.deps.log.error(`this node cannot take part in its swarm: ${message}`)
    this.lostAtMs = undefined
    this.current = { connected: false, error: message }
    await this.heartbeat(dispatcher, signal, { goodbye: true })
    signal.throwIfAborted()
  }

  /**
   * Whether a new node has taken the address of a manager, knows none of this manager's peers as managers, and demotes
   * it. A swarm that was restored from a backup does so, and the demotion would end a log that is newer than the backup.
   */
  private isRestoredSwarm(address: string, { node, managers }: SessionMessage): boolean {
    const { known } = this.deps.managers
    if (this.deps.identity.role !== NodeRole.manager || node?.spec.role !== NodeRole.worker) return false
    return (
      known.some((peer) => peer.address === address && peer.nodeId !== '') &&
      managers.some((peer) => peer.address === address) &&
      !managers.some(({ nodeId }) => known.some((peer) => peer.nodeId === nodeId))
    )
  }

  private async follow(stream: AsyncIterator<SessionMessage>): Promise<void> {
    for (let next = await stream.next(); !next.done; next = await stream.next()) await this.take(next.value)
    throw new StatusError('unavailable', 'the manager ended the session')
  }

  private async take({ node, managers, rootCaPem, cleanup, questions }: SessionMessage): Promise<void> {
    const { identity, log } = this.deps
    if (rootCaPem !== undefined && rootCaPem !== '') await identity.trustRoots(rootCaPem)
    if (managers.length > 0) {
      this.deps.managers.update(managers)
      this.deps.onManagers?.(managers)
    }
    if (cleanup !== undefined) this.deps.onCleanup?.(cleanup)
    for (const question of questions) {
      const answered: Promise<void> = this.answer(question).finally(() => this.answering.delete(answered))
      this.answering.add(answered)
    }
    if (!node) return
    const { state, role } = node.certificate
    const asked = state === CertificateState.renew || state === CertificateState.rotate
    // An answer to an earlier request may have been lost, unless it is still awaited.
    const missed = state === CertificateState.issued && role !== identity.role && !identity.renewing
    if (asked || missed) {
      log.info('the managers ask for a new certificate', { state, role })
      identity.renewSoon(role)
    }
    this.deps.onNode?.(node)
  }

  /** Answers a question through the manager of this session, or refuses it with the reason. */
  private async answer({ id, kind, body }: NodeQuestion): Promise<void> {
    const { sessionId } = this
    const answer: AnswerQuestionRequest = { sessionId, id, body: new Uint8Array(0), errorKind: '', error: '' }
    try {
      if (!this.deps.onQuestion)
        throw new StatusError('unsupported', `this node cannot answer questions of kind ${kind}`)
      answer.body = await this.deps.onQuestion(kind, body)
    } catch (thrown) {
      Object.assign(answer, { errorKind: kindOf(thrown), errorCode: errorCodeOf(thrown), error: messageOf(thrown) })
    }
    try {
      await this.dispatcher().answerQuestion(answer, { timeoutMs: reportTimeoutMs })
    } catch (thrown) {
      this.deps.log.debug('cannot answer a question of the managers', { err: thrown, kind })
    }
  }

  private async heartbeat(
    dispatcher: Client<DispatcherMethods>,
    signal: AbortSignal,
    fields?: { goodbye: true },
  ): Promise<void> {
    const { clock, rng, log, contact, leases } = this.deps
    let periodMs = firstHeartbeatMs
    const timeoutMs = (): number => periodMs + this.next.pace.patienceMs
    while (!signal.aborted) {
      const sentMs = clock.monotonicMs()
      const findingsDigest = this.deps.findingsDigest?.()
      const news = { ...fields, ...(findingsDigest !== undefined && { findingsDigest }) }
      const request = { sessionId: this.sessionId, ...news, ...this.listLeases() }
      const answer = await dispatcher.heartbeat(request, { signal, timeoutMs: this.limitWait(timeoutMs()) })
      leases?.renew(answer.leases?.taskIds ?? [], sentMs)
      const nextMs = answer.periodMs > 0 ? answer.periodMs : firstHeartbeatMs
      // Smaller differences are the managers' jitter.
      if (Math.abs(nextMs - periodMs) > periodMs / 2) log.debug('the heartbeat period changed', { periodMs: nextMs })
      periodMs = nextMs
      // In a large swarm, a lease would end before its node's turn for a new session.
      if (request.leases) this.next.setSpreads(0, 0)
      else this.next.setSpreads(answer.reconnectSpreadMs, answer.firstSpreadMs ?? 0)
      this.deps.reporter.holdBack(answer.reportDelayMs, clock)
      // Slightly early, because the transfer takes time too.
      const waitMs = answer.waitMs > 0 ? answer.waitMs : Math.max(1, jittered(rng, periodMs * 0.85, 0.1))
      contact?.recordHeartbeat(sentMs, waitMs + timeoutMs())
      const pauseMs = this.limitWait(waitMs, leaseRenewalMs)
      await (contact?.pause(pauseMs, signal) ?? delay(clock, pauseMs, signal))
    }
  }

  private listLeases(): Pick<HeartbeatRequest, 'leases'> {
    const taskIds = this.deps.leases?.taskIds ?? []
    return taskIds.length > 0 ? { leases: { taskIds } } : {}
  }

  private limitWait(waitMs: number, withLeasesMs = leasedTimeoutMs): number {
    return this.listLeases().leases ? Math.min(waitMs, withLeasesMs) : waitMs
  }

  private async assignments(dispatcher: Client<DispatcherMethods>, signal: AbortSignal): Promise<void> {
    const { clock, consumer, log } = this.deps
    while (!signal.aborted) {
      const assembler = new AssignmentAssembler()
      for await (const message of dispatcher.assignments({ sessionId: this.sessionId }, { signal })) {
        const assignments = assembler.add(message)
        if (assignments === undefined) continue
        if (assignments === 'gap') {
          log.info('an assignment is missing: requesting all of them')
          break
        }
        if (assignments.kind === 'complete') this.deps.reporter.compareWith(assignments.tasks)
        try {
          // Keep the order across sessions too, without delaying heartbeats or the next session.
          await unlessAborted(
            this.deliveries.run(() => consumer.onAssignments(assignments)),
            signal,
          )
        } catch (thrown) {
          if (signal.aborted) return
          log.error('cannot apply the assignments: requesting all of them', { err: thrown })
          break
        }
      }
      await delay(clock, assignmentRetryMs, signal)
    }
  }
}

function restoredSwarmError(address: string): StatusError {
  return new StatusError(
    'unavailable',
    `the manager at ${address} is a new one, as in a swarm that was restored from a backup: to give up this manager's state and become a worker there, run "skep swarm join ${address}"`,
  )
}

/** Rejects with the first failure, after everything has stopped. */
async function all(ended: AbortController, work: Promise<void>[]): Promise<void> {
  let failure: { thrown: unknown } | undefined
  const fail = (thrown: unknown) => {
    failure ??= { thrown }
    ended.abort(new StatusError('cancelled', 'the session ended'))
  }
  await Promise.all(work.map((one) => one.then(() => fail(new StatusError('cancelled', 'the session ended')), fail)))
  if (failure) throw failure.thrown
}

export type { Assignments, AssignmentConsumer } from './assignments.js'
