import { onAbort } from '#base/abort.js'
import type { Clock, Timer } from '#base/clock.js'
import { invalid, notFound, StatusError, unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { Queue } from '#base/queue.js'
import type { Subscription } from '#base/watch-queue.js'
import {
  logMessageBytesMax,
  type LogMessage,
  type LogOptions,
  type LogSelector,
  type MergedLogBatch,
} from '#model/control.js'
import { compileLinePattern } from '#sys/line-pattern.js'
import { NotAppliedError } from '#wire/grpc/error-status.js'
import type { CallContext, Empty, Handlers } from '#wire/service-table.js'
import type {
  LogBrokerMethods,
  LogsMethods,
  PublishLogsMessage,
  SubscriptionMessage,
} from '#wire/services/logbroker-service.js'
import { silentTicksMax, tickMs, UnsortedSink } from './sink.js'
import { SortedSink } from './sorted-sink.js'
import { LogSubscription } from './subscription.js'
import type { Store, StoreEvent } from '../../store/store.js'

/** The most callers at once. */
const subscriptionsMax = 500
/** An agent that is further behind with its subscriptions has stopped reading. */
const announcementsMax = 4 * subscriptionsMax
/** The most that is passed on of a node's reason for stopping. */
const failureLengthMax = 300
/** How long a ready node may take to listen: it may be connecting to a new leader. */
const listenGraceMs = 5_000
/** How long a node may take to listen again. A node that takes longer is probably dead. */
const reconnectGraceMs = 2_000

export interface LogBrokerDeps {
  store: Store
  clock: Clock
  ids: IdSource
}

/**
 * Collects logs from the agents for callers. A subscription is announced to the nodes that run the tasks, their agents
 * publish, and the caller reads the merged streams. Runs on the leader.
 *
 * An agent opens one `publishLogs` stream for each subscription, sends what the node's matching tasks have logged, and
 * ends it with `close`. With `follow` the stream stays open and includes matching tasks that start later. It ends when
 * the subscription is closed, or, if the subscription names only tasks, when those have ended. After a broken stream,
 * the subscription is announced again when the agent listens again, with the lines after which to continue.
 */
export class LogBroker {
  private running: { events: Subscription<StoreEvent>; ended: Promise<void> } | undefined
  private readonly subscriptions = new Map<string, LogSubscription>()
  private readonly listeners = new Map<string, Queue<SubscriptionMessage>>()
  /** When nodes stopped to listen, in monotonic milliseconds. */
  private readonly lostMs = new Map<string, number>()
  private readonly timers = new Set<Timer>()

  constructor(private readonly deps: LogBrokerDeps) {}

  /** The methods for agents. */
  readonly agentHandlers: Handlers<LogBrokerMethods> = {
    listenSubscriptions: (_request, call) => this.listen(call),
    publishLogs: (messages, call) => this.publish(messages, call),
  }

  /** The methods for managers. */
  readonly logsHandlers: Handlers<LogsMethods> = {
    subscribeLogs: async function* (
      this: LogBroker,
      { selector, options }: { selector: LogSelector; options: LogOptions },
      call: CallContext,
    ) {
      for await (const messages of this.serviceLogs(selector, options, call.signal)) yield { messages }
    }.bind(this),
  }

  start(): void {
    if (this.running) return
    const events = this.deps.store.watch(concernsLogs)
    this.running = { events, ended: this.pump(events) }
  }

  async stop(): Promise<void> {
    const { running } = this
    if (!running) return
    this.running = undefined
    running.events.close()
    for (const timer of this.timers) timer.cancel()
    this.timers.clear()
    const why = unavailable('this manager is no longer the leader')
    for (const subscription of this.subscriptions.values()) subscription.sink.close(why)
    for (const listener of this.listeners.values()) listener.close(why)
    this.subscriptions.clear()
    this.listeners.clear()
    this.lostMs.clear()
    await running.ended
  }

  /**
   * The logs of the selected tasks as they come in. Without `follow` it ends when every node has sent what it has. If
   * some could not, it then throws `unavailable` with their names.
   */
  async *serviceLogs(
    selector: LogSelector,
    options: LogOptions,
    signal: AbortSignal,
  ): AsyncGenerator<LogMessage[], void, undefined> {
    this.checkRequest(options)
    if (signal.aborted) return
    const sink = new UnsortedSink()
    const subscription = new LogSubscription(this.deps.ids.objectId(), selector, options, sink)
    using _open = this.open(subscription, signal)
    // Tells a follower that its request was accepted.
    if (options.follow) yield []
    else this.awaitFirstMessages(subscription, sink)
    yield* sink.batches()
  }

  /** As `serviceLogs`, but merged by time, and with a warning as soon as a node cannot take part. */
  async *mergedLogs(
    selector: LogSelector,
    options: LogOptions,
    signal: AbortSignal,
  ): AsyncGenerator<MergedLogBatch, void, undefined> {
    // A bad pattern is refused once here, and not by every node.
    if (options.grep !== undefined) await compileLinePattern(options.grep)
    this.checkRequest(options)
    if (signal.aborted) return
    const sink = new SortedSink({
      clock: this.deps.clock,
      follow: options.follow,
      describeNode: (nodeId) => this.describeNode(nodeId),
      giveUp: (nodeId, reason) => this.giveUp(subscription, nodeId, reason),
    })
    const subscription: LogSubscription = new LogSubscription(this.deps.ids.objectId(), selector, options, sink)
    using _open = this.open(subscription, signal)
    yield { messages: [], warnings: [] }
    yield* sink.batches()
  }

  private checkRequest(options: LogOptions): void {
    this.checkRunning()
    if (!options.stdout && !options.stderr) throw invalid('You must choose at least one stream')
    if (this.subscriptions.size >= subscriptionsMax) {
      throw new StatusError(
        'exhausted',
        `${subscriptionsMax} readers of logs are served already: end some of them first`,
      )
    }
  }

  /** Announces a subscription to its nodes. Disposing of the result withdraws it. */
  private open(subscription: LogSubscription, signal: AbortSignal): Disposable {
    const { store } = this.deps
    this.subscriptions.set(subscription.id, subscription)
    const aborted = onAbort(signal, () => subscription.sink.close())
    for (const nodeId of subscription.collect(store.view())) this.sendSubscription(subscription, nodeId)
    this.askForRemovedTasks(subscription)
    this.settle(subscription)
    return {
      [Symbol.dispose]: () => {
        aborted[Symbol.dispose]()
        subscription.sink.close()
        if (!this.subscriptions.delete(subscription.id)) return
        const view = store.view()
        for (const [nodeId, listener] of this.listeners) listener.push(subscription.message(view, nodeId, true))
      },
    }
  }

  /**
   * Nothing records where removed tasks ran, so all nodes are asked. A node that is down may have no such log, so it
   * does not fail the request.
   */
  private askForRemovedTasks(subscription: LogSubscription): void {
    const view = this.deps.store.view()
    for (const { id, status } of subscription.listOtherNodes(view)) {
      if (status.state === 'ready')
        for (const nodeId of subscription.includeNode(id)) this.sendSubscription(subscription, nodeId)
      else subscription.skipNode(id, `${this.describeNode(id)} is not available: lines of removed tasks may be missing`)
    }
  }

  /** An agent subscribes to the subscriptions for its node. */
  private async *listen(call: CallContext): AsyncGenerator<SubscriptionMessage, void, undefined> {
    const nodeId = this.callerOf(call)
    const queue = new Queue<SubscriptionMessage>(announcementsMax)
    this.listeners.get(nodeId)?.close(new StatusError('cancelled', 'another stream of the same node took its place'))
    this.listeners.set(nodeId, queue)
    this.lostMs.delete(nodeId)
    using _aborted = onAbort(call.signal, () => queue.close())
    try {
      const view = this.deps.store.view()
      for (const subscription of this.subscriptions.values()) {
        subscription.reconnect(view, nodeId)
        if (subscription.isOpenFor(nodeId)) queue.push(subscription.message(view, nodeId))
      }
      yield* queue
    } finally {
      if (this.listeners.get(nodeId) === queue) {
        this.listeners.delete(nodeId)
        this.lostMs.set(nodeId, this.deps.clock.monotonicMs())
        this.awaitConnection(nodeId)
      }
    }
  }

  /** Receives what an agent publishes for one subscription. */
  private async publish(messages: AsyncIterable<PublishLogsMessage>, call: CallContext): Promise<Empty> {
    const nodeId = this.callerOf(call)
    let subscription: LogSubscription | undefined
    let connection = 0
    let complete = false
    try {
      for await (const { subscriptionId, messages: lines, close, progress, failure } of messages) {
        if (!subscription) {
          subscription = this.subscriptions.get(subscriptionId)
          connection = subscription?.connectionOf(nodeId) ?? 0
        }
        const goneError = () => notFound(`subscription ${subscriptionId} not found: nobody reads it any more`)
        if (!subscription || subscription.id !== subscriptionId) throw goneError()
        // The agent already sends the rest on a new connection.
        if (subscription.connectionOf(nodeId) !== connection) throw goneError()
        // The node was named as missing, and the merge has passed the times of its lines.
        if (subscription.sink.isSorted && !subscription.options.follow && !subscription.isOpenFor(nodeId))
          throw goneError()
        if (lines.some(({ data }) => data.length > logMessageBytesMax))
          throw invalid(`a line of a log has more than ${logMessageBytesMax} bytes: send it in parts`)
        if (
          !(await subscription.send(
            nodeId,
            lines.map((line) => ({ ...line, nodeId })),
            progress,
          ))
        )
          throw goneError()
        if (close) {
          complete = true
          if (failure !== undefined) this.giveUp(subscription, nodeId, `stopped: ${failure.slice(0, failureLengthMax)}`)
          break
        }
      }
    } finally {
      if (subscription?.connectionOf(nodeId) === connection) {
        if (complete) subscription.done(nodeId)
        else this.awaitConnection(nodeId, [subscription], 'disconnected unexpectedly')
        this.settle(subscription)
      }
    }
    return {}
  }

  private sendSubscription(subscription: LogSubscription, nodeId: string): void {
    const view = this.deps.store.view()
    const listener = this.listeners.get(nodeId)
    const state = view.get('node', nodeId)?.status.state
    if (listener) {
      // The stream of a node that has lost its power or its network stays open for a long time.
      if (!listener.push(subscription.message(view, nodeId)) || state === 'down') this.giveUp(subscription, nodeId)
    } else if (state === 'ready') {
      this.awaitConnection(nodeId, [subscription])
    } else {
      this.giveUp(subscription, nodeId)
    }
  }

  /** Gives up on nodes that got the subscription and do not begin to answer. They are marked as down only much later. */
  private awaitFirstMessages(subscription: LogSubscription, sink: UnsortedSink): void {
    const asked = [...sink.silentNodes].filter((nodeId) => this.listeners.has(nodeId))
    const countTick = (ticks: number): void => {
      const silent = asked.filter((nodeId) => sink.silentNodes.has(nodeId) && subscription.connectionOf(nodeId) === 0)
      if (ticks === 0) for (const nodeId of silent) this.giveUp(subscription, nodeId)
      else if (silent.length > 0) this.startTimer(tickMs, () => countTick(ticks - 1))
    }
    countTick(silentTicksMax)
  }

  /** Gives up on a node that does not listen again in time. */
  private awaitConnection(
    nodeId: string,
    subscriptions: Iterable<LogSubscription> = this.subscriptions.values(),
    reason?: string,
  ): void {
    const waiting = [...subscriptions]
      .filter((subscription) => subscription.isOpenFor(nodeId))
      .map((subscription) => ({ subscription, connection: subscription.connectionOf(nodeId) }))
    if (waiting.length === 0) return
    const { clock } = this.deps
    const lostMs = this.lostMs.get(nodeId) ?? (reason === undefined ? undefined : clock.monotonicMs())
    const graceMs = lostMs === undefined ? listenGraceMs : Math.max(0, lostMs + reconnectGraceMs - clock.monotonicMs())
    this.startTimer(graceMs, () => {
      for (const { subscription, connection } of waiting)
        if (subscription.connectionOf(nodeId) === connection) this.giveUp(subscription, nodeId, reason)
    })
  }

  /** A timer that is cancelled when the broker stops. */
  private startTimer(delayMs: number, run: () => void): void {
    const timer = this.deps.clock.setTimer(delayMs, () => {
      this.timers.delete(timer)
      run()
    })
    this.timers.add(timer)
  }

  private giveUp(subscription: LogSubscription, nodeId: string, reason = 'is not available'): void {
    subscription.done(nodeId, `${this.describeNode(nodeId)} ${reason}`)
    this.settle(subscription)
  }

  private describeNode(nodeId: string): string {
    const hostname = this.deps.store.view().get('node', nodeId)?.description?.hostname
    return `node ${nodeId}${hostname ? ` (${hostname})` : ''}`
  }

  private settle(subscription: LogSubscription): void {
    subscription.endIfComplete(this.deps.store.view())
  }

  /** For followers: adds tasks that start later, and drops nodes that leave. */
  private async pump(first: Subscription<StoreEvent>): Promise<void> {
    let events = first
    for (;;) {
      const batch = await events.takeAll().catch(() => 'lost' as const)
      if (this.running?.events !== events || batch === undefined) return
      if (batch === 'lost') {
        events.close()
        events = this.deps.store.watch(concernsLogs)
        this.running.events = events
      }
      if (batch === 'lost' || batch.some(({ table }) => table === 'restore')) this.collectAll()
      else for (const event of batch) this.observe(event)
    }
  }

  private collectAll(): void {
    const view = this.deps.store.view()
    for (const subscription of this.followingSubscriptions()) {
      for (const nodeId of subscription.collect(view)) this.sendSubscription(subscription, nodeId)
    }
  }

  private observe(event: StoreEvent): void {
    if (event.table === 'task') {
      for (const subscription of this.followingSubscriptions()) {
        if (!subscription.matches(event.object)) continue
        const fresh =
          event.action !== 'remove' && event.object.nodeId !== '' && event.old?.nodeId !== event.object.nodeId
        if (fresh)
          for (const nodeId of subscription.include(event.object, true)) this.sendSubscription(subscription, nodeId)
        this.settle(subscription)
      }
    } else if (event.table === 'node' && (event.action === 'remove' || event.object.status.state === 'down')) {
      if (event.action === 'remove') this.lostMs.delete(event.object.id)
      for (const subscription of this.subscriptions.values()) {
        if (subscription.isOpenFor(event.object.id)) this.giveUp(subscription, event.object.id)
      }
    }
  }

  private followingSubscriptions(): LogSubscription[] {
    return [...this.subscriptions.values()].filter(({ options }) => options.follow)
  }

  private callerOf({ caller }: CallContext): string {
    this.checkRunning()
    if (!caller)
      throw new StatusError('unauthorized', 'the log broker is for nodes of the swarm: a certificate is needed')
    return caller.nodeId
  }

  private checkRunning(): void {
    if (!this.running) throw new NotAppliedError('this manager does not lead: the log broker is with the leader')
  }
}

function concernsLogs({ table }: StoreEvent): boolean {
  return table === 'task' || table === 'node' || table === 'restore'
}
