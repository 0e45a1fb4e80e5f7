import { notFound } from '#base/errors.js'
import type { LogMessage, LogOptions, LogSelector } from '#model/control.js'
import { LogPositions } from '#model/monitoring/log-positions.js'
import type { Node } from '#model/node.js'
import type { Task } from '#model/task.js'
import { isTerminal, TaskState } from '#model/task-state.js'
import type { PublishLogsMessage, SubscriptionMessage } from '#wire/services/logbroker-service.js'
import type { LogSink } from './sink.js'
import type { ReadTx } from '../../store/store.js'

/** One caller's request for logs: the nodes that take part, what they sent, and when everything has arrived. */
export class LogSubscription {
  /** Nodes that were asked and have not finished. */
  private readonly open = new Set<string>()
  private readonly finished = new Set<string>()
  /** Nodes whose first task started after the request. */
  private readonly late = new Set<string>()
  /** Counts the connections of a node, to recognize what comes from an earlier one. */
  private readonly connections = new Map<string, number>()
  private readonly positions: LogPositions
  /** Why logs are missing, by node or task. */
  private readonly reasons = new Map<string, string>()

  constructor(
    readonly id: string,
    readonly selector: LogSelector,
    readonly options: LogOptions,
    readonly sink: LogSink,
  ) {
    this.positions = new LogPositions(options.positions)
  }

  /** The request for the node's agent. It continues after the lines that have arrived. */
  message(tx: ReadTx, nodeId: string, close = false): SubscriptionMessage {
    const positions = close ? [] : tx.tasksByNode(nodeId).flatMap(({ id }) => this.positions.of(id) ?? [])
    // The store does not know on which node a removed task ran.
    if (!close && this.options.removed)
      positions.push(...this.positions.list().filter(({ taskId }) => !tx.get('task', taskId)))
    const options: LogOptions = {
      ...this.options,
      // A log that began after the request is wanted whole.
      ...(this.late.has(nodeId) && { tail: -1 }),
      ...(positions.length > 0 && { positions }),
    }
    return { id: this.id, selector: this.selector, options, close, ...(this.sink.isSorted && { sorted: true }) }
  }

  matches(task: Task): boolean {
    const { serviceIds, taskIds, nodeIds } = this.selector
    return (
      taskIds.includes(task.id) ||
      serviceIds.includes(task.serviceId) ||
      (task.nodeId !== '' && nodeIds.includes(task.nodeId))
    )
  }

  /** Adds the current tasks. Returns nodes that have to be asked for the first time. */
  collect(tx: ReadTx): string[] {
    return this.tasks(tx).flatMap((task) => this.include(task))
  }

  /** Adds a task. Returns its node if that has to be asked for the first time. */
  include(task: Task, isNew = false): string[] {
    const { nodeId } = task
    if (nodeId === '') {
      // A task that was given up before it had a node has no log that could be missing.
      const isAwaited = task.desiredState <= TaskState.complete && !this.options.follow
      // Among the tasks of many services, one that waits for a node is no reason to fail.
      if (isAwaited && !this.sink.isSorted) this.reasons.set(task.id, `task ${task.id} has not been scheduled`)
      return []
    }
    return this.includeNode(nodeId, isNew)
  }

  /** The nodes that were not asked, and may have logs of removed tasks. */
  listOtherNodes(tx: ReadTx): Node[] {
    if (!this.wantsRemoved) return []
    return tx.list('node').filter((node) => node.description && !this.open.has(node.id) && !this.finished.has(node.id))
  }

  /** Goes on without a node. A follower asks it when it connects. */
  skipNode(nodeId: string, warning: string): void {
    this.finished.add(nodeId)
    this.sink.warn?.(nodeId, warning)
  }

  /** Adds a node. Returns it if it has to be asked. */
  includeNode(nodeId: string, isNew = false): string[] {
    if (this.open.has(nodeId)) return []
    if (this.finished.has(nodeId) && !this.options.follow) return []
    if (isNew && !this.finished.has(nodeId)) this.late.add(nodeId)
    this.open.add(nodeId)
    this.sink.expect(nodeId)
    return [nodeId]
  }

  /** The node's agent has a new connection. A follower continues with it if it may have more lines. */
  reconnect(tx: ReadTx, nodeId: string): void {
    this.connections.set(nodeId, this.connectionOf(nodeId) + 1)
    if (!this.options.follow || !this.finished.has(nodeId)) return
    if (this.wantsRemoved || tx.tasksByNode(nodeId).some((task) => isLive(task) && this.matches(task))) {
      this.open.add(nodeId)
      this.reasons.delete(nodeId)
    }
  }

  /** The number of the node's current connection. */
  connectionOf(nodeId: string): number {
    return this.connections.get(nodeId) ?? 0
  }

  isOpenFor(nodeId: string): boolean {
    return this.open.has(nodeId)
  }

  /** Passes lines on. Resolves when there was room, with false if the caller has gone. */
  async send(nodeId: string, lines: readonly LogMessage[], progress: PublishLogsMessage['progress']): Promise<boolean> {
    // Before any await: the node may connect again while the caller is slow.
    for (const line of lines) this.positions.recordLine(line)
    return this.sink.send(nodeId, lines, progress)
  }

  /** The node has sent everything, or `reason` says why it cannot. */
  done(nodeId: string, reason?: string): void {
    // A follower also takes lines from a node that it had given up, so the sink may know of one that is not open.
    this.sink.finish(nodeId, reason)
    if (!this.open.delete(nodeId)) return
    this.finished.add(nodeId)
    if (reason !== undefined) this.reasons.set(nodeId, reason)
  }

  /**
   * Ends the caller's stream when nothing more can arrive. With `follow`, that is when the requested tasks have ended.
   */
  endIfComplete(tx: ReadTx): boolean {
    if (this.open.size > 0) return false
    if (this.options.follow) {
      const { serviceIds, nodeIds, taskIds } = this.selector
      if (serviceIds.length > 0 || nodeIds.length > 0) return false
      if (taskIds.some((id) => isLive(tx.get('task', id)))) return false
    }
    const reasons = [...this.reasons.values()].sort()
    this.sink.close(
      reasons.length === 0
        ? undefined
        : // Not `unavailable`: asking again would not help.
          notFound(
            `warning: incomplete log stream. some logs could not be retrieved for the following reasons: ${reasons.join(', ')}`,
          ),
    )
    return true
  }

  private get wantsRemoved(): boolean {
    return this.options.removed === true && this.selector.serviceIds.length > 0
  }

  private tasks(tx: ReadTx): Task[] {
    const { serviceIds, taskIds, nodeIds } = this.selector
    const found = [
      ...serviceIds.flatMap((id) => tx.tasksByService(id)),
      ...nodeIds.flatMap((id) => tx.tasksByNode(id)),
      ...taskIds.flatMap((id) => tx.get('task', id) ?? []),
    ]
    return [...new Map(found.map((task) => [task.id, task])).values()]
  }
}

function isLive(task: Task | undefined): boolean {
  return task !== undefined && !isTerminal(task.status.state)
}
