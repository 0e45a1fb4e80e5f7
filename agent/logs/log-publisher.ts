import { anySignal, onAbort } from '#base/abort.js'
import { kindOf, messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { Subscription } from '#base/watch-queue.js'
import type { LogMessage, LogOptions, LogSelector } from '#model/control.js'
import type { EventMessage } from '#model/engine-api/system.js'
import { rememberedTasksMax } from '#model/monitoring/log-positions.js'
import type { Task } from '#model/task.js'
import { isTerminal } from '#model/task-state.js'
import {
  type LogBrokerMethods,
  type PublishLogsMessage,
  type SubscriptionMessage,
  logBrokerService,
} from '#wire/services/logbroker-service.js'
import type { Client } from '#wire/service-table.js'
import { Backoff } from '#base/backoff.js'
import { delay, type Clock } from '#base/clock.js'
import type { Rng } from '#base/rng.js'
import { clientOf, type ManagerConnection } from '#wire/transport.js'
import { containerName, TaskLabel } from '../executor/container-spec.js'
import { hasRun, type TaskEngine, type TaskEvents } from '../executor/task-engine.js'
import type { KeptLog } from './kept-files.js'
import type { KeptLogs } from './kept-logs.js'
import { SlowPatternError } from './line-search.js'
import { SortedUpload } from './sorted-upload.js'
import { logMessages, noticeOfFailure, type LogHooks, type LogOrigin } from './task-log.js'
import { UnsortedUpload, type Upload } from './upload.js'

/** Finds the tasks of this node. */
interface LoggedTasks {
  tasks(): Task[]
  task(id: string): Task | undefined
}

interface LogPublisherDeps {
  engine: Pick<TaskEngine, 'logs' | 'inspect'>
  events: TaskEvents
  tasks: LoggedTasks
  /** Without it, a log ends with its container. */
  kept?: KeptLogs
  clock: Clock
  log: Logger
}

/**
 * Sends the logs of this node's tasks to managers that request them. Each subscription has its own stream, until it is
 * closed, or without `follow` until everything was sent.
 */
export class LogPublisher {
  constructor(private readonly deps: LogPublisherDeps) {}

  /** Listens on one connection until the signal is aborted. Rejects if the connection fails. */
  async run(broker: Client<LogBrokerMethods>, signal: AbortSignal): Promise<void> {
    const open = new Map<string, AbortController>()
    const ended = new AbortController()
    using either = anySignal(signal, ended.signal)
    const serving = new Set<Promise<void>>()
    try {
      for await (const message of broker.listenSubscriptions({}, { signal })) {
        open.get(message.id)?.abort(new Error('the subscription was closed'))
        open.delete(message.id)
        if (message.close) continue
        const closed = new AbortController()
        open.set(message.id, closed)
        const until = anySignal(either, closed.signal)
        const done = this.serve(broker, message, until).finally(() => {
          until[Symbol.dispose]()
          serving.delete(done)
          if (open.get(message.id) === closed) open.delete(message.id)
        })
        serving.add(done)
      }
    } finally {
      ended.abort(new Error('the connection to the manager ended'))
      await Promise.all(serving)
    }
  }

  private async serve(
    broker: Client<LogBrokerMethods>,
    subscription: SubscriptionMessage,
    signal: AbortSignal,
  ): Promise<void> {
    // Stops the reading of logs also when the stream ends early, after a refusal or a failed search.
    const ended = new AbortController()
    using either = anySignal(signal, ended.signal)
    try {
      await broker.publishLogs(this.messages(subscription, either), { signal })
    } catch (thrown) {
      if (!signal.aborted) this.deps.log.warn('cannot publish logs', { err: thrown, subscription: subscription.id })
    } finally {
      ended.abort(new Error('the stream of logs ended'))
    }
  }

  private async *messages(
    { id, selector, options, sorted }: SubscriptionMessage,
    signal: AbortSignal,
  ): AsyncGenerator<PublishLogsMessage, void, undefined> {
    // From here on, the manager knows that this node takes part, and waits for it.
    yield { subscriptionId: id, messages: [], close: false, ...(sorted && { progress: 'past' }) }
    using upload: Upload = sorted ? new SortedUpload(this.deps.clock, options.grep ?? '') : new UnsortedUpload()
    // Subscribe before looking at the present tasks, so that none is missed in between.
    using started = options.follow ? this.deps.events.subscribe(isStartOfTask) : undefined
    const included = new Set<string>()
    const include: Include = (task, container, chosen) => {
      if (included.has(task.id) || !selects(selector, task)) return
      if (included.size >= rememberedTasksMax)
        for (const other of included) if (!this.deps.tasks.task(other)) included.delete(other)
      included.add(task.id)
      if (container !== undefined) upload.add((hooks) => this.linesOf(task, container, chosen, signal, hooks))
      // A follower of certain tasks ends with them.
      if (namesOnlyTasks(selector) && selector.taskIds.every((one) => included.has(one))) started?.close()
    }
    if (started) upload.hold(this.followStarts(started, options, include))
    const kept = options.removed ? this.deps.kept : undefined
    const present = new Map<string, Task>()
    for (const task of [...(kept?.listRecordedTasks() ?? []), ...this.deps.tasks.tasks()])
      if (selects(selector, task)) present.set(task.id, task)
    const removed = (kept?.list() ?? []).filter(
      (log) => selects(selector, log) && !present.has(log.id) && log.endedMs >= (options.sinceMs ?? 0),
    )
    for (const chain of chainByTime(removed)) upload.add((hooks) => this.linesOfRemoved(chain, options, signal, hooks))
    for (const task of present.values()) upload.holdForPast(this.includePresent(task, options, include))
    using _aborted = onAbort(signal, () => upload[Symbol.dispose]())
    for await (const part of upload.parts()) {
      if (signal.aborted) return
      yield { subscriptionId: id, ...part }
    }
  }

  /** Includes a task if its container has started, or never will. */
  private async includePresent(task: Task, options: LogOptions, include: Include): Promise<void> {
    const container = task.status.container?.containerId ?? containerName(task)
    const found = await this.deps.engine.inspect(container, { size: false }).catch(() => undefined)
    if (found ? hasRun(found) : this.deps.kept?.has(task.id)) include(task, container, options)
    else if (isTerminal(task.status.state)) include(task, undefined, options)
  }

  /** Includes tasks whose containers start from now on, with all their lines. */
  private async followStarts(
    started: Subscription<EventMessage>,
    options: LogOptions,
    include: Include,
  ): Promise<void> {
    for await (const { Actor: actor } of started) {
      const task = this.deps.tasks.task(actor?.Attributes?.[TaskLabel.taskId] ?? '')
      if (task && actor?.ID !== undefined) include(task, actor.ID, { ...options, tail: -1 })
    }
  }

  /** The end of one log is not the end of the chain's old lines, so `onCaughtUp` is left out. */
  private async *linesOfRemoved(
    chain: readonly KeptLog[],
    options: LogOptions,
    signal: AbortSignal,
    { search }: LogHooks,
  ): AsyncGenerator<LogMessage, void, undefined> {
    for (const log of chain)
      if (!signal.aborted) yield* this.linesOf(log, undefined, options, signal, search ? { search } : {})
  }

  /** Reads the container's log, or the kept log if the container is gone. */
  private async *linesOf(
    task: LogOrigin,
    container: string | undefined,
    options: LogOptions,
    signal: AbortSignal,
    hooks: LogHooks,
  ): AsyncGenerator<LogMessage, void, undefined> {
    const position = options.positions?.find(({ taskId }) => taskId === task.id)
    const { engine, kept, clock } = this.deps
    const logs: TaskEngine['logs'] = async (ref, wanted) => {
      try {
        if (container !== undefined || !kept) return await engine.logs(ref, wanted, signal)
      } catch (thrown) {
        if (kindOf(thrown) !== 'notFound' || !kept?.has(task.id)) throw thrown
      }
      return kept.logs(task.id, wanted, signal)
    }
    try {
      yield* logMessages({ logs }, task, container ?? task.id, options, signal, position, hooks)
    } catch (thrown) {
      if (thrown instanceof SlowPatternError) throw thrown
      if (signal.aborted) return
      // A task with unreadable logs must not end the others' logs.
      this.deps.log.warn(`cannot read the logs of task ${task.id}`, { err: thrown })
      // A task that was removed meanwhile is left out, like one that was removed before.
      if (kindOf(thrown) !== 'notFound') yield noticeOfFailure(task, options, messageOf(thrown), clock.nowMs())
    }
  }
}

/** Adds the log of a task's container, if it has one, unless it was added before. */
type Include = (task: Task, container: string | undefined, options: LogOptions) => void

/**
 * Puts logs whose times do not overlap one after another. Each chain is sorted by time and has one log open at once, so
 * the memory depends on how many tasks ran together, not on how many were removed.
 */
function chainByTime(logs: readonly KeptLog[]): KeptLog[][] {
  const chains: KeptLog[][] = []
  for (const log of logs.toSorted((a, b) => a.startedMs - b.startedMs)) {
    const chain = chains.find((one) => (one.at(-1) as KeptLog).endedMs < log.startedMs)
    if (chain) chain.push(log)
    else chains.push([log])
  }
  return chains
}

function isStartOfTask({ Type, Action, Actor }: EventMessage): boolean {
  return Type === 'container' && Action === 'start' && Actor?.Attributes?.[TaskLabel.taskId] !== undefined
}

function namesOnlyTasks({ serviceIds, nodeIds }: LogSelector): boolean {
  return serviceIds.length === 0 && nodeIds.length === 0
}

/** An empty selector matches nothing. Its parts are joined by "or". */
function selects(selector: LogSelector, task: LogOrigin): boolean {
  return (
    selector.taskIds.includes(task.id) ||
    (task.serviceId !== '' && selector.serviceIds.includes(task.serviceId)) ||
    (task.nodeId !== '' && selector.nodeIds.includes(task.nodeId))
  )
}

interface KeepPublishingDeps {
  publisher: Pick<LogPublisher, 'run'>
  /** Resolves when this node has a session: in a large swarm, it waits for its turn. */
  connect: (signal: AbortSignal) => Promise<ManagerConnection>
  clock: Clock
  rng: Rng
  log: Logger
}

/** Logs are less important than tasks, so pauses are long. */
const retryFirstMs = 200
const retryMaxMs = 5_000

/** Serves the managers' requests for logs until the signal is aborted, reconnecting as necessary. */
export async function keepPublishing(
  { publisher, connect, clock, rng, log }: KeepPublishingDeps,
  signal: AbortSignal,
): Promise<void> {
  const backoff = new Backoff(rng, retryFirstMs, retryMaxMs)
  while (!signal.aborted) {
    let begunMs = Infinity
    const publish = async (): Promise<void> => {
      const { transport, left } = await connect(signal)
      begunMs = clock.monotonicMs()
      using either = anySignal(signal, left)
      await publisher.run(clientOf(logBrokerService, transport), either)
    }
    try {
      await publish()
    } catch (thrown) {
      if (signal.aborted) return
      log.debug('lost the connection for logs', { err: thrown })
    }
    // After a connection that worked for a while, reconnect at once.
    if (clock.monotonicMs() - begunMs > retryMaxMs) backoff.reset()
    await delay(clock, backoff.nextMs(), signal).catch(() => undefined)
  }
}
