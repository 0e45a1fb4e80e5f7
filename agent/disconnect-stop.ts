import { anySignal } from '#base/abort.js'
import { messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { type Task } from '#model/task.js'
import type { ManagerContact } from './manager-contact.js'
import { type Controller, type Observed, TaskError, TemporaryError } from './executor/controller.js'
import { ForwardingController } from './executor/forwarding-controller.js'

const stopping = { mark: 'cut-off', message: 'stopping, because the node has no manager' } as const

/** Says how long a task may run without the managers. Both methods reject with the signal's reason. */
export interface Fence {
  allowsStart(signal: AbortSignal): Promise<boolean>
  whenClosed(signal: AbortSignal): Promise<void>
}

/** The fence of `--stop-on-disconnect`. */
export function fenceAfter(afterMs: number, contact: ManagerContact): Fence {
  return {
    // A daemon that has just started looks for a manager first, but must not start what may run elsewhere.
    allowsStart: async (signal) => !contact.isCutOffFor(afterMs) || contact.reachesManager(0, signal),
    whenClosed: (signal) => contact.whenCutOffFor(afterMs, signal),
  }
}

/** Stops a task, and fails it, when its fence closes. */
export class DisconnectStop extends ForwardingController {
  private isStopping: boolean

  constructor(
    private readonly task: Task,
    private readonly fence: Fence,
    inner: Controller,
    private readonly log: Logger,
  ) {
    super(inner)
    this.isStopping = task.status.mark === 'cut-off'
  }

  override start(signal: AbortSignal, changed: () => void): Promise<void> {
    return this.guard(signal, changed, async (either) => {
      if (await this.fence.allowsStart(either)) await this.inner.start(either, changed)
      else this.isStopping = true
    })
  }

  override wait(signal: AbortSignal, changed: () => void): Promise<void> {
    return this.guard(signal, changed, (either) => this.inner.wait(either, changed))
  }

  override async observe(): Promise<Partial<Observed>> {
    return { ...(await this.inner.observe()), ...(this.isStopping && stopping) }
  }

  private async guard(signal: AbortSignal, changed: () => void, step: (signal: AbortSignal) => Promise<void>) {
    if (!this.isStopping) {
      const over = new AbortController()
      using either = anySignal(signal, over.signal)
      this.fence.whenClosed(either).then(
        () => {
          this.log.warn('stopping a task, because no manager has answered for too long', { task: this.task.id })
          this.isStopping = true
          over.abort(new TaskError({ kind: 'cut-off' }))
        },
        () => undefined,
      )
      try {
        await step(either)
      } catch (thrown) {
        if (!this.isStopping) throw thrown
      } finally {
        over.abort(new TaskError('the step is over'))
      }
      if (!this.isStopping) return
    }
    changed()
    await this.inner.shutdown(signal).catch((thrown: unknown) => {
      // It may still run, so the task has not ended.
      throw new TemporaryError(messageOf(thrown))
    })
    throw new TaskError({ kind: 'cut-off' })
  }
}
