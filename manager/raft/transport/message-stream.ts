import { Backoff } from '#base/backoff.js'
import { delay, type Clock } from '#base/clock.js'
import type { Rng } from '#base/rng.js'
import { entryBytes, type Message } from '../core/message.js'
import type { Removal } from '../membership.js'

/** Sends batches until they end, the signal is aborted or the connection is lost. */
export type SendBatches = (
  batches: AsyncIterable<readonly Message[]>,
  signal: AbortSignal,
) => Promise<{ removed: boolean } & Partial<Removal>>

export interface MessageStreamEvents {
  /** The stream broke, and what was being sent may be lost. */
  broken(thrown: unknown): void
  /** The other side reports that this member was removed. */
  removed(removal: Removal): void
  /** Whether a broken stream is opened again although no message waits. */
  isWatched?(): boolean
}

/** If the queue is longer, only the newest messages are kept. Raft repeats what it needs. */
const queueLengthMax = 4096
const batchBytesMax = 1024 * 1024

/** A bounded queue of messages to one member, sent in order. A broken stream is reopened after growing pauses. */
export class MessageStream {
  private queue: Message[] = []
  private wake: (() => void) | undefined
  private readonly running: Promise<void>
  private readonly backoff: Backoff
  private draining = false
  private lost = false
  private wantsBatch = false

  constructor(
    private readonly sendBatches: SendBatches,
    private readonly events: MessageStreamEvents,
    private readonly clock: Clock,
    rng: Rng,
    private readonly stopping: AbortSignal,
  ) {
    this.backoff = new Backoff(rng, 50, 1_000)
    this.running = this.run()
  }

  /** Whether the last attempt to send failed. */
  get isBroken(): boolean {
    return this.lost
  }

  send(message: Message): void {
    if (this.queue.length >= queueLengthMax) this.queue.splice(0, queueLengthMax / 4)
    this.queue.push(message)
    this.wakeUp()
  }

  /** Sends a batch, even if there is no message for it. */
  ping(): void {
    this.wantsBatch = true
    this.wakeUp()
  }

  private get isIdle(): boolean {
    return this.queue.length === 0 && !this.wantsBatch
  }

  /** Drops what waits. */
  clear(): void {
    this.queue = []
  }

  /** Resolves when everything that waits is sent, or the signal of the constructor is aborted. */
  async drain(): Promise<void> {
    this.draining = true
    this.wakeUp()
    await this.running
  }

  /** Resolves after the signal was aborted. */
  async waitUntilEnded(): Promise<void> {
    this.wakeUp()
    await this.running
  }

  private async run(): Promise<void> {
    const { stopping: signal } = this
    while (!signal.aborted && !this.draining) {
      await this.waitForMessages()
      // Nothing is left to send to a removed member. It may have been gone for years.
      if (signal.aborted || this.isIdle) return
      try {
        const { removed, byMajority = false } = await this.sendBatches(this.batches(), signal)
        if (removed) this.events.removed({ byMajority })
        if (signal.aborted || this.draining) return
        this.events.broken(undefined)
      } catch (thrown) {
        if (signal.aborted) return
        this.events.broken(thrown)
      }
      this.lost = true
      await delay(this.clock, this.backoff.nextMs(), signal).catch(() => undefined)
      // The waiting messages are outdated: the core sends entries again from where the member is. Only the newest of the
      // others may still be useful.
      this.queue = this.queue.filter((message) => message.kind !== 'append').slice(-64)
      if (this.events.isWatched?.()) this.wantsBatch = true
    }
  }

  private async *batches(): AsyncGenerator<readonly Message[]> {
    let sent = 0
    for (;;) {
      await this.waitForMessages()
      if (this.stopping.aborted || this.isIdle) return
      // The stream asks for more, so a live connection took the last batch.
      if (sent++ > 2) {
        this.lost = false
        this.backoff.reset()
      }
      yield this.takeBatch()
    }
  }

  private takeBatch(): Message[] {
    this.wantsBatch = false
    let bytes = 0
    let count = 0
    for (const message of this.queue) {
      if (message.kind === 'append') for (const entry of message.entries) bytes += entryBytes(entry)
      if (count > 0 && bytes > batchBytesMax) break
      count++
    }
    return this.queue.splice(0, count)
  }

  private async waitForMessages(): Promise<void> {
    while (this.isIdle && !this.stopping.aborted && !this.draining) {
      await new Promise<void>((resolve) => (this.wake = resolve))
    }
  }

  private wakeUp(): void {
    const wake = this.wake
    this.wake = undefined
    wake?.()
  }
}
