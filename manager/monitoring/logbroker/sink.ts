import type { LogMessage } from '#model/control.js'
import type { PublishLogsMessage } from '#wire/services/logbroker-service.js'
import { Channel } from './channel.js'

/** Takes the lines of a subscription's nodes to its reader. */
export interface LogSink {
  /** Whether the nodes have to sort their lines. */
  readonly isSorted: boolean
  /** The node was asked for its lines. */
  expect(nodeId: string): void
  /** Resolves when the node may send more, with false if the reader has gone. */
  send(nodeId: string, lines: readonly LogMessage[], progress: PublishLogsMessage['progress']): Promise<boolean>
  /** The node has sent everything, or `reason` says why it cannot. */
  finish(nodeId: string, reason?: string): void
  /** Tells the reader something about a node. Docker's format has no place for it. */
  warn?(nodeId: string, warning: string): void
  /** Accepts no more lines. The reader gets the remaining ones, then the end, or `failure` thrown. */
  close(failure?: Error): void
}

/** Silence is counted in ticks, so that a leader that stood still itself does not blame its nodes. */
export const tickMs = 250
/** Two seconds, in which a node should have answered, and with sorted lines have sent four messages. */
export const silentTicksMax = 8

/** The most messages that wait for the caller. */
const bufferedMessagesMax = 1_000

/** The most that a line needs besides its text. */
const headBytes = 1024

/** Passes lines on as they arrive. */
export class UnsortedSink implements LogSink {
  readonly isSorted = false
  /** The nodes that were asked, and have sent nothing yet. An agent begins with an empty message at once. */
  readonly silentNodes = new Set<string>()
  private readonly channel = new Channel<LogMessage>(bufferedMessagesMax, ({ data }) => data.length + headBytes)

  expect(nodeId: string): void {
    this.silentNodes.add(nodeId)
  }

  send(nodeId: string, lines: readonly LogMessage[]): Promise<boolean> {
    this.silentNodes.delete(nodeId)
    return this.channel.send(lines)
  }

  finish(nodeId: string): void {
    this.silentNodes.delete(nodeId)
  }

  close(failure?: Error): void {
    this.channel.close(failure)
  }

  batches(): AsyncIterable<LogMessage[]> {
    return this.channel.batches()
  }
}
