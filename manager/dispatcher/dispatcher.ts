import { onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { invalid, kindOf, notFound, StatusError, unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import type { Subscription } from '#base/watch-queue.js'
import type { Node } from '#model/node.js'
import { isUnreachable, type ProbeHost } from '#model/hosts/unreachable-host.js'
import { isOutdated } from '#model/release.js'
import { NotAppliedError } from '#wire/grpc/error-status.js'
import type {
  AcknowledgeNetworksRequest,
  AssignmentsMessage,
  AssignmentsRequest,
  AwaitDrainRequest,
  DispatcherMethods,
  HeartbeatRequest,
  HeartbeatResponse,
  NetworksMessage,
  NetworksRequest,
  ReportDataPathRequest,
  SessionMessage,
  SessionRequest,
  UpdateDescriptionRequest,
  UpdateTaskStatusRequest,
} from '#wire/services/dispatcher-service.js'
import type { CallContext, Empty, Handlers } from '#wire/service-table.js'
import { stopMembers } from '../data/rules/member-restores.js'
import { describeHandover } from '../data/rules/orderly-stops.js'
import { recordMissingVolume } from '../data/rules/vanished-volumes.js'
import { wakeService } from '../specs/sleep-phase.js'
import { finishSteps, stepForAWhile } from '../store/steps.js'
import type { Store, StoreEvent } from '../store/store.js'
import { AssignmentStreams } from './assignment-streams.js'
import { Attachments } from './attachments.js'
import { pacingOf } from './cluster-info.js'
import { CopyCheck } from './copies.js'
import { DataPaths } from './data-paths.js'
import { ImageTracker } from './image-tracker.js'
import { LeaseGrants } from './lease-grants.js'
import { NetworkDispatch } from './network-dispatch.js'
import { NodeLiveness } from './node-liveness.js'
import { NodeQuestions, noSessionError } from './node-questions.js'
import { NodeUpdates, type KeepSurvivingTask } from './node-updates.js'
import type { ProbeNode } from './restarting-nodes.js'
import { cleanupNeeds, serviceNeeds } from './service-needs.js'
import { SessionNews } from './session-news.js'
import { Sessions, type Session } from './sessions.js'
import { StatusBatcher } from './status-batcher.js'

export interface DispatcherDeps {
  store: Store
  clock: Clock
  rng: Rng
  ids: IdSource
  log: Logger
  /** The id of this manager's node. */
  nodeId: string
  /** Without it, a node whose daemon has said goodbye is down in the usual time. */
  probeNode?: ProbeNode | undefined
  /** Without it, the tasks of a dead host are replaced only when its node is down. */
  probeHost?: ProbeHost | undefined
  /** Without it, a node that was down stops all tasks that it had. */
  keepSurvivingTask?: KeepSurvivingTask
  /** See `LeaseGrants`. Without it, this manager is taken for the only one. */
  confirmLead?: () => Promise<void>
}

/**
 * The leader's side of the agents' sessions: which nodes are there, what they have to run, and their reports.
 * Everything in it can be rebuilt from the store; to a new leader every node is unknown.
 */
export class Dispatcher {
  /** Which nodes have which images. */
  readonly images: ImageTracker
  private running: { stop: AbortController; events: Subscription<StoreEvent>; ended: Promise<void> } | undefined
  /** The changes that wait for a start to read the store. */
  private starting: Subscription<StoreEvent> | undefined
  private readonly sessions: Sessions
  private readonly copies: CopyCheck
  private readonly liveness: NodeLiveness
  private readonly leases: LeaseGrants
  private readonly updates: NodeUpdates
  private readonly statuses: StatusBatcher
  private readonly networkTables: NetworkDispatch
  private readonly attachments: Attachments
  private readonly dataPaths: DataPaths
  private readonly questions: NodeQuestions
  private readonly news: SessionNews
  private readonly assignmentStreams: AssignmentStreams

  constructor(private readonly deps: DispatcherDeps) {
    const { store, clock, ids, nodeId } = deps
    this.sessions = new Sessions(ids, clock, () => this.assignmentStreams.restMs)
    const sendTables = (nodeId: string): void => this.networkTables.sendPending(nodeId)
    this.assignmentStreams = new AssignmentStreams({ store, clock, sessions: this.sessions, sendTables })
    this.updates = new NodeUpdates(store, clock, { ...deps, hasSession: (id) => this.sessions.has(id) })
    this.leases = new LeaseGrants(deps)
    this.liveness = new NodeLiveness({
      ...deps,
      sessions: this.sessions,
      updates: this.updates,
      askNode: (...question) => this.ask(...question),
      onGone: (id) => this.forgetReports(id),
      ignoreLoss: (work) => this.ignoreLoss(work),
    })
    this.copies = new CopyCheck({
      sessions: this.sessions,
      clock,
      askNode: (...question) => this.ask(...question),
      onWait: (id) => this.liveness.extendDeadline(id),
    })
    this.statuses = new StatusBatcher(store, clock, nodeId, deps.log, (...question) => this.ask(...question))
    const areAssignmentsPaced = (): boolean => this.assignmentStreams.restMs > 0
    this.networkTables = new NetworkDispatch({ store, clock, sessions: this.sessions, areAssignmentsPaced })
    this.attachments = new Attachments({ store, clock, ids })
    this.dataPaths = new DataPaths()
    this.images = new ImageTracker({
      ...deps,
      nodeOf: (call) => this.nodeOf(call),
      hasSession: (id) => this.sessions.has(id),
    })
    this.questions = new NodeQuestions(clock, ids)
    this.news = new SessionNews({ store, sessions: this.sessions, questions: this.questions })
  }

  /** The methods that agents call. They answer `unavailable` unless this manager leads. */
  readonly handlers: Handlers<DispatcherMethods> = {
    session: (request, call) => this.session(request, call),
    heartbeat: (request, call) => this.heartbeat(request, call),
    updateDescription: (request, call) => this.updateDescription(request, call),
    assignments: (request, call) => this.assignments(request, call),
    updateTaskStatus: (request, call) => this.updateTaskStatus(request, call),
    networks: (request, call) => this.networks(request, call),
    acknowledgeNetworks: (request, call) => this.acknowledgeNetworks(request, call),
    awaitDrain: (request, call) => this.awaitDrain(request, call),
    // These belong to the node, not to its session: containers start and stop between two sessions.
    attachNetwork: async (request, call) => this.attachments.attach(this.callerOf(call), request, call.signal),
    detachNetwork: async ({ attachmentId }, call) => {
      await this.attachments.detach(this.callerOf(call), attachmentId)
      return {}
    },
    renameAttachment: async ({ attachmentId, containerName }, call) => {
      await this.attachments.rename(this.callerOf(call), attachmentId, containerName)
      return {}
    },
    findNetwork: async ({ network }, call) => this.attachments.find(this.callerOf(call), network),
    listNeeds: async ({ volumes, forCleanup }, call) => {
      const [view, node] = [this.deps.store.view(), this.nodeOf(call)]
      return forCleanup ? cleanupNeeds(view, node) : serviceNeeds(view, node, volumes)
    },
    reportMissingVolume: async (missing, call) => {
      const { id } = this.nodeOf(call)
      return this.deps.store.update((tx) => recordMissingVolume(tx, id, missing))
    },
    describeHandover: async (_, call) => describeHandover(this.deps.store.view(), this.nodeOf(call)),
    stopMembers: async (request, call) => {
      const { id } = this.nodeOf(call)
      return this.deps.store.update((tx) => stopMembers(tx, id, request))
    },
    wakeService: async ({ serviceId }, call) => {
      const node = this.nodeOf(call)
      const cause = `a request or connection at node ${node.description?.hostname ?? node.id}`
      await this.deps.store.update((tx) => wakeService(tx, serviceId, cause, this.deps.clock.nowMs()))
      return {}
    },
    reportDataPath: (request, call) => this.reportDataPath(request, call),
    answerQuestion: async ({ sessionId, ...answer }, call) => {
      this.questions.answer(this.recordContact(call, sessionId).nodeId, answer)
      return {}
    },
  }

  /** Accepts nodes. Called when this manager becomes the leader. */
  async start(): Promise<void> {
    if (this.running || this.starting) return
    const { tx, events } = this.deps.store.viewAndWatch(concernsDispatcher)
    this.starting = events
    const reading = this.networkTables.read(tx)
    while (!stepForAWhile(reading, this.deps.clock, tx.count('task'))) {
      await this.deps.store.nextTurn()
      // It was stopped meanwhile, and the tables may belong to a later term by now.
      if (this.starting !== events) return
    }
    this.starting = undefined
    const stop = new AbortController()
    this.running = { stop, events, ended: this.pump(events, stop.signal) }
    this.leases.start()
    this.liveness.start(tx)
    this.images.start(tx)
  }

  /** Sends a question to a node through its session. Throws `unavailable` if it has none, and the node's own error. */
  async ask(nodeId: string, kind: string, body: Uint8Array, signal?: AbortSignal): Promise<Uint8Array> {
    const stream = this.sessions.streamOf(nodeId, 'session')
    if (!stream) throw noSessionError(`node ${nodeId} cannot be asked: it has no session with the managers`)
    return this.questions.ask(nodeId, kind, body, () => stream.notify(), signal)
  }

  /** For how long the node can have got no lease. */
  silentForMs(nodeId: string): number {
    return this.running ? this.leases.silentForMs(nodeId) : 0
  }

  findingsDigestOf(nodeId: string): number | undefined {
    return this.sessions.of(nodeId)?.findingsDigest
  }

  /** Resolves when the nodes have applied their tables as of now, except those that are down, silent or too slow. */
  async waitForTables(signal: AbortSignal): Promise<void> {
    // The tables follow the store in a turn of their own.
    await this.deps.store.nextTurn()
    await this.networkTables.waitForAllNodes(signal)
  }

  /** Ends all sessions, so that agents look for the new leader. Called when this manager stops leading. */
  async stop(): Promise<void> {
    const { running } = this
    this.starting?.close()
    this.starting = undefined
    if (!running) return
    this.running = undefined
    running.stop.abort()
    running.events.close()
    this.liveness.stop()
    this.sessions.endAll(unavailable('this manager is no longer the leader'))
    this.news.clear()
    this.assignmentStreams.clear()
    this.networkTables.close()
    this.dataPaths.clear()
    this.images.stop()
    this.questions.clear()
    await running.ended
  }

  private async *session(request: SessionRequest, call: CallContext): AsyncGenerator<SessionMessage, void, undefined> {
    const nodeId: string = this.nodeOf(call).id
    if (this.copies.hasRival(nodeId, request.sessionId)) {
      await this.copies.refuseCopy(nodeId, request.sessionId, call.signal)
      // The node may have been removed meanwhile, or this manager may no longer lead.
      this.nodeOf(call)
    }
    if (isOutdated(request)) throw await this.liveness.refuseOutdated(nodeId, request.description)
    const session = this.sessions.open(nodeId, request.sessionId)
    session.descriptionVersion++
    this.copies.onSessionOpened(session, request.sessionId)
    using stream = this.sessions.stream(session, 'session', call.signal)
    const news = this.news.begin(nodeId)
    // Questions on an earlier stream will not be answered, nor those on this one once the node has left it.
    this.questions.forget(nodeId)
    using _left = onAbort(call.signal, () => this.news.isCurrent(nodeId, news) && this.questions.forget(nodeId))
    this.liveness.onSessionBegun(nodeId)
    this.leases.recordContact(nodeId)
    this.deps.log.info('node registered', { node: nodeId, session: session.id })
    await this.liveness.markReady(session, request, call)
    // The request lives as long as the session, so the leader would hold a second status of every task in the swarm.
    delete request.survivors
    stream.notify()
    while (await stream.wait()) {
      const message = this.news.takeMessage(session, news)
      if (message) yield message
    }
  }

  private async heartbeat(
    { sessionId, goodbye, powersOff, findingsDigest, leases }: HeartbeatRequest,
    call: CallContext,
  ): Promise<HeartbeatResponse> {
    const session = this.recordContact(call, sessionId)
    const { nodeId } = session
    if (findingsDigest !== undefined) session.findingsDigest = findingsDigest
    this.networkTables.recordContact(nodeId)
    const view = this.deps.store.view()
    const { periodMs, waitMs } = this.liveness.onHeartbeat(nodeId)
    if (powersOff) await this.liveness.markOff(nodeId)
    else if (goodbye) await this.liveness.beginGrace(nodeId)
    else if (isUnreachable(view.get('node', nodeId))) this.ignoreLoss(this.markReachable(nodeId))
    const granted = leases && { leases: { taskIds: await this.leases.grant(nodeId, leases.taskIds) } }
    return { periodMs, waitMs, ...pacingOf(view), ...granted }
  }

  /** Returns the caller's session. Each call that can renew a lease, or report a new one, has to go through it. */
  private recordContact(call: CallContext, sessionId: string): Session {
    const session = this.sessions.get(this.callerOf(call), sessionId)
    this.leases.recordContact(session.nodeId)
    return session
  }

  private async updateDescription(
    { sessionId, version, description }: UpdateDescriptionRequest,
    call: CallContext,
  ): Promise<Empty> {
    const session = this.sessions.get(this.callerOf(call), sessionId)
    const { nodeId } = session
    if (!description) throw invalid(`node ${nodeId} has sent no description`)
    if (version !== session.descriptionVersion + 1)
      throw notFound(`description ${version} of node ${nodeId} is out of sequence: start a new session`)
    session.descriptionVersion = version
    await this.updates.describe(nodeId, description)
    // The record may have newer copy settings than the node has reported, and then does not change.
    this.news.queue(nodeId, { node: true })
    return {}
  }

  private async markReachable(nodeId: string): Promise<void> {
    await this.updates.markReachable(nodeId)
    await this.showDataPaths(this.dataPaths.involvedNodeIds())
  }

  private async *assignments(
    { sessionId }: AssignmentsRequest,
    call: CallContext,
  ): AsyncGenerator<AssignmentsMessage, void, undefined> {
    yield* this.assignmentStreams.stream(this.sessions.get(this.callerOf(call), sessionId), call.signal)
  }

  private async updateTaskStatus({ sessionId, updates }: UpdateTaskStatusRequest, call: CallContext): Promise<Empty> {
    const { nodeId } = this.recordContact(call, sessionId)
    await this.statuses.report(nodeId, updates)
    return {}
  }

  private networks(request: NetworksRequest, call: CallContext): AsyncGenerator<NetworksMessage, void, undefined> {
    return this.networkTables.stream(this.sessions.get(this.callerOf(call), request.sessionId), request, call.signal)
  }

  private async acknowledgeNetworks(
    { sessionId, sequence }: AcknowledgeNetworksRequest,
    call: CallContext,
  ): Promise<Empty> {
    this.networkTables.acknowledge(this.sessions.get(this.callerOf(call), sessionId), sequence)
    return {}
  }

  private async awaitDrain({ sessionId, taskId }: AwaitDrainRequest, call: CallContext): Promise<Empty> {
    const { nodeId } = this.sessions.get(this.callerOf(call), sessionId)
    await this.networkTables.drainTask(taskId, nodeId, call.signal)
    return {}
  }

  private async reportDataPath({ sessionId, ...report }: ReportDataPathRequest, call: CallContext): Promise<Empty> {
    const { nodeId } = this.sessions.get(this.callerOf(call), sessionId)
    await this.showDataPaths(this.dataPaths.report(nodeId, report))
    return {}
  }

  /** Writes the data path faults of these nodes into their status. */
  private async showDataPaths(nodeIds: ReadonlySet<string>): Promise<void> {
    const view = this.deps.store.view()
    const nodes = [...nodeIds]
      .flatMap((id) => view.get('node', id) ?? [])
      .filter(({ status }) => status.state === 'ready')
    const messages = this.dataPaths.messages(nodes)
    // Only the transaction can tell whether a message changes: the view lacks the writes for earlier reports.
    await Promise.all(nodes.map(({ id }) => this.updates.message(id, messages.get(id) ?? { message: '' })))
  }

  /** The calling node, identified by its certificate. */
  private callerOf({ caller }: CallContext): string {
    if (!this.running) throw new NotAppliedError('this manager does not lead: the dispatcher is with the leader')
    if (!caller)
      throw new StatusError('unauthorized', 'the dispatcher is for nodes of the swarm: a certificate is needed')
    return caller.nodeId
  }

  /** The calling node's object. Throws `notFound` if it was removed. */
  private nodeOf(call: CallContext): Node {
    const nodeId = this.callerOf(call)
    const node = this.deps.store.view().get('node', nodeId)
    if (!node) throw notFound(`node ${nodeId} not found: it is not, or no longer, part of the swarm`)
    return node
  }

  private async pump(first: Subscription<StoreEvent>, stopped: AbortSignal): Promise<void> {
    let events = first
    while (!stopped.aborted) {
      try {
        const batch = await events.takeAll()
        if (!batch || stopped.aborted) return
        if (batch.some((event) => event.table === 'restore')) this.startOver()
        else this.observe(batch)
      } catch (thrown) {
        if (stopped.aborted) return
        if (kindOf(thrown) !== 'exhausted')
          this.deps.log.error('the dispatcher failed and restarts from the store', { err: thrown })
        events.close()
        events = this.deps.store.watch(concernsDispatcher)
        if (this.running) this.running.events = events
        this.startOver()
      }
    }
  }

  /** Some changes were missed: every node gets its complete set again. */
  private startOver(): void {
    const view = this.deps.store.view()
    this.liveness.readPeriod(view)
    finishSteps(this.networkTables.read(view))
    this.news.queueForAll({ node: true, managers: true, cluster: true })
    this.assignmentStreams.startOver(view)
  }

  private observe(batch: readonly StoreEvent[]): void {
    const view = this.deps.store.view()
    this.networkTables.observe(view, batch)
    for (const event of batch) {
      if (event.table === 'node') this.nodeChanged(event)
      else if (event.table === 'cluster') {
        this.liveness.readPeriod(view)
        this.news.queueForAll({ cluster: true })
      }
    }
    this.assignmentStreams.observe(view, batch)
  }

  /** Forgets what a node that is gone reported about others, and fails the questions to it. */
  private forgetReports(nodeId: string): void {
    const concerned = this.dataPaths.forget(nodeId)
    this.images.forget(nodeId)
    this.questions.forget(nodeId)
    if (this.running) this.ignoreLoss(this.showDataPaths(concerned))
  }

  private nodeChanged({ action, object, old }: Extract<StoreEvent, { table: 'node' }>): void {
    if (action === 'remove') {
      this.liveness.forget(object.id)
      this.leases.forget(object.id)
      this.forgetReports(object.id)
      this.sessions.end(object.id, new StatusError('forbidden', `node ${object.id} was removed from the swarm`))
      this.news.forget(object.id)
    } else if (action === 'create') this.liveness.awaitFirstSession(object.id)
    else this.news.queue(object.id, { node: true })
    const before = (action === 'remove' ? object : old)?.managerStatus
    const after = action === 'remove' ? undefined : object.managerStatus
    if (before?.address === after?.address && before?.reachability === after?.reachability) return
    this.news.queueForAll({ managers: true })
  }

  /** Failed because leadership was lost: the next leader reads the store itself. */
  private ignoreLoss(work: Promise<void>): void {
    work.catch((thrown: unknown) => {
      if (this.running) this.deps.log.warn('cannot write to the store', { err: thrown })
    })
  }
}

function concernsDispatcher({ table }: StoreEvent): boolean {
  return table !== 'commit'
}
