import { onAbort, unlessAborted } from '#base/abort.js'
import { TimeLimit, type Clock } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import type { NodeDescription } from '#model/node.js'
import type { Client } from '#wire/service-table.js'
import type { DispatcherMethods, SessionMessage } from '#wire/services/dispatcher-service.js'

export interface DescriptionDeps {
  clock: Clock
  /** This node's description of itself, read at the start of each session and after each change. */
  describe: () => Promise<NodeDescription> | NodeDescription
  /** The leader has stored a changed description, and the session goes on. */
  onDescribed?: () => void
}

/** It includes reading the description, which a disk that hangs may block. */
const updateTimeoutMs = 15_000

/** Sends this node's description to the leader when it changes. Changes during one call travel together in the next. */
export class DescriptionUpdates {
  private hasChanged = false
  private wake = (): void => undefined

  constructor(private readonly deps: DescriptionDeps) {}

  noteChange(): void {
    this.hasChanged = true
    this.wake()
  }

  /** The current description, which the caller sends. */
  async read(): Promise<NodeDescription> {
    this.hasChanged = false
    return this.deps.describe()
  }

  /**
   * Sends the changes within the session that began with this message. Rejects with the signal's reason, or if a change
   * may not have arrived: a new session then has to carry it.
   */
  async run(
    dispatcher: Pick<Client<DispatcherMethods>, 'updateDescription'>,
    { sessionId, descriptionVersion = 0 }: SessionMessage,
    signal: AbortSignal,
  ): Promise<never> {
    using _ended = onAbort(signal, () => this.wake())
    for (let sent = 0; ; sent++) {
      while (!this.hasChanged && !signal.aborted) await new Promise<void>((resolve) => (this.wake = resolve))
      signal.throwIfAborted()
      await this.send(dispatcher, { sessionId, version: descriptionVersion + sent + 1 }, signal)
      this.deps.onDescribed?.()
    }
  }

  private async send(
    dispatcher: Pick<Client<DispatcherMethods>, 'updateDescription'>,
    request: { sessionId: string; version: number },
    ended: AbortSignal,
  ): Promise<void> {
    const late = (): StatusError => new StatusError('deadline', 'the description was not stored in time')
    using limit = new TimeLimit(this.deps.clock, updateTimeoutMs, late, ended)
    const description = await unlessAborted(this.read(), limit.signal)
    await dispatcher.updateDescription({ ...request, description }, { signal: limit.signal })
  }
}
