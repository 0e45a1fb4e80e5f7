import { logMessageBytesMax, type LogMessage } from '#model/control.js'
import type { PublishLogsMessage } from '#wire/services/logbroker-service.js'
import { MessageMerge } from './message-merge.js'
import type { LogHooks } from './task-log.js'

/** What a message says besides its subscription. */
export type UploadPart = Omit<PublishLogsMessage, 'subscriptionId'>

/** Turns the logs of a node's tasks into the messages for one subscription. Disposing of it ends them early. */
export interface Upload extends Disposable {
  /** Adds the log of a task. */
  add(read: (hooks: LogHooks) => AsyncIterable<LogMessage>): void
  /** Keeps the upload open during work that may add logs with lines of the past. */
  holdForPast(work: Promise<void>): void
  /** Keeps the upload open during work that may add logs that begin later. */
  hold(work: Promise<void>): void
  /** Ends with a part that has `close`. */
  parts(): AsyncIterable<UploadPart>
}

/** The most lines in one message. A hundred parts of a very long line would be more than the leader accepts. */
const batchMax = 100

/** Sends the lines as they are read. */
export class UnsortedUpload implements Upload {
  private readonly merge = new MessageMerge<LogMessage>(batchMax, ({ data }) => data.length / logMessageBytesMax)

  add(read: (hooks: LogHooks) => AsyncIterable<LogMessage>): void {
    this.merge.add(read({}))
  }

  holdForPast(work: Promise<void>): void {
    this.merge.hold(work)
  }

  hold(work: Promise<void>): void {
    this.merge.hold(work)
  }

  async *parts(): AsyncGenerator<UploadPart, void, undefined> {
    for await (const messages of this.merge.batches()) yield { messages, close: false }
    yield { messages: [], close: true }
  }

  [Symbol.dispose](): void {
    this.merge[Symbol.dispose]()
  }
}
