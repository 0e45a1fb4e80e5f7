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
  /** Accepts no more lines. The reader gets the remaining ones, then the end, or `failure` thrown. */
  close(failure?: Error): void
}

/** The most messages that wait for the caller. */
const bufferedMessagesMax = 1_000

/** The most that a line needs besides its text. */
const headBytes = 1024

/** Passes lines on as they arrive. */
export class UnsortedSink implements LogSink {
  readonly isSorted = false
  private readonly channel = new Channel<LogMessage>(bufferedMessagesMax, ({ data }) => data.length + headBytes)

  expect(): void {}

  send(_nodeId: string, lines: readonly LogMessage[]): Promise<boolean> {
    return this.channel.send(lines)
  }

  finish(): void {}

  close(failure?: Error): void {
    this.channel.close(failure)
  }

  batches(): AsyncIterable<LogMessage[]> {
    return this.channel.batches()
  }
}
