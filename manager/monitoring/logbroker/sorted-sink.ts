import type { Clock, Timer } from '#base/clock.js'
import type { LogMessage, MergedLogBatch } from '#model/control.js'
import { LogMerge } from '#model/monitoring/log-merge.js'
import type { PublishLogsMessage } from '#wire/services/logbroker-service.js'
import { silentTicksMax, tickMs, type LogSink } from './sink.js'

/** How long a new line waits for earlier lines of other nodes. */
const holdMs = 200

interface SortedSinkDeps {
  clock: Clock
  follow: boolean
  /** `node ID (HOSTNAME)`. */
  describeNode(nodeId: string): string
  /** Ends a node's part in the subscription. */
  giveUp(nodeId: string, reason: string): void
}

interface NodeState {
  silentTicks: number
  /** Messages that wait for the reader. The node cannot send more meanwhile. */
  waitingCount: number
}

/** Merges the lines of the nodes by time, and warns of nodes whose lines are missing instead of waiting for them. */
export class SortedSink implements LogSink {
  readonly isSorted = true
  private readonly merge: LogMerge<string>
  /** The nodes from which messages are due. */
  private readonly watched = new Map<string, NodeState>()
  /** The latest warning about each node, which is not repeated. */
  private readonly warned = new Map<string, string>()
  /** The warnings that the reader has yet to get, by node. */
  private readonly unread = new Map<string, string>()
  private ended: { failure: Error | undefined } | undefined
  private timer: Timer

  constructor(private readonly deps: SortedSinkDeps) {
    this.merge = new LogMerge(deps.clock, holdMs)
    this.timer = deps.clock.setTimer(tickMs, () => this.countSilence())
  }

  expect(nodeId: string): void {
    this.watch(nodeId)
    this.merge.setAwaited(nodeId, true)
  }

  async send(nodeId: string, lines: readonly LogMessage[], progress: PublishLogsMessage['progress']): Promise<boolean> {
    const { follow } = this.deps
    const node = this.watch(nodeId)
    this.warned.delete(nodeId)
    const sent = this.merge.send(nodeId, lines)
    if (follow && progress === 'live') this.merge.setAwaited(nodeId, false)
    node.waitingCount++
    const isOpen = await sent
    node.waitingCount--
    node.silentTicks = 0
    return isOpen
  }

  finish(nodeId: string, reason?: string): void {
    this.unwatch(nodeId)
    if (reason !== undefined) this.warnOfMissingLines(nodeId, reason)
  }

  close(failure?: Error): void {
    this.ended ??= { failure }
    this.timer.cancel()
    this.merge.close()
  }

  async *batches(): AsyncGenerator<MergedLogBatch, void, undefined> {
    while (!this.merge.isDone || this.unread.size > 0) {
      const batch = { messages: this.merge.take(), warnings: [...this.unread.values()] }
      this.unread.clear()
      if (batch.messages.length > 0 || batch.warnings.length > 0) yield batch
      else await this.merge.waitForChange()
    }
    if (this.ended?.failure) throw this.ended.failure
  }

  private countSilence(): void {
    this.timer = this.deps.clock.setTimer(tickMs, () => this.countSilence())
    for (const [nodeId, node] of this.watched) {
      if (node.waitingCount > 0 || ++node.silentTicks < silentTicksMax) continue
      this.unwatch(nodeId)
      // A follower gets the node's lines when it answers again.
      if (this.deps.follow) this.warnOfMissingLines(nodeId, `${this.deps.describeNode(nodeId)} is not available`)
      else this.deps.giveUp(nodeId, 'is not available')
    }
  }

  private watch(nodeId: string): NodeState {
    const node = this.watched.get(nodeId) ?? { silentTicks: 0, waitingCount: 0 }
    this.watched.set(nodeId, node)
    return node
  }

  private unwatch(nodeId: string): void {
    this.watched.delete(nodeId)
    this.merge.setAwaited(nodeId, false)
  }

  private warnOfMissingLines(nodeId: string, reason: string): void {
    this.warn(nodeId, `lines are missing: ${reason}`)
  }

  warn(nodeId: string, warning: string): void {
    if (this.warned.get(nodeId) === warning) return
    this.warned.set(nodeId, warning)
    this.unread.set(nodeId, warning)
    this.merge.wakeReader()
  }
}
