import { anySignal } from '#base/abort.js'
import { messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { markOf, type Task } from '#model/task.js'
import type { ManagerContact } from './manager-contact.js'
import { type Controller, type Observed, TaskError, TemporaryError } from './executor/controller.js'
import { ForwardingController } from './executor/forwarding-controller.js'

const stopping = { mark: 'cut-off', message: 'stopping, because the node has no manager' } as const

/** Stops a task, and fails it, when its node has been cut off from the managers for `afterMs`. */
export class DisconnectStop extends ForwardingController {
  private isStopping: boolean

  constructor(
    private readonly task: Task,
    private readonly afterMs: number,
    inner: Controller,
    private readonly deps: { contact: ManagerContact; log: Logger },
  ) {
    super(inner)
    this.isStopping = markOf(task.status) === 'cut-off'
  }

  override start(signal: AbortSignal, changed: () => void): Promise<void> {
    const { contact } = this.deps
    return this.guard(signal, changed, async (either) => {
      // A daemon that has just started looks for a manager first, but must not start what may run elsewhere.
      if (contact.isCutOffFor(this.afterMs) && !(await contact.reachesManager(0, either))) return
      await this.inner.start(either, changed)
    })
  }

  override wait(signal: AbortSignal, changed: () => void): Promise<void> {
    return this.guard(signal, changed, (either) => this.inner.wait(either, changed))
  }

  override async observe(): Promise<Partial<Observed>> {
    return { ...(await this.inner.observe()), ...(this.isStopping && stopping) }
  }

  private async guard(signal: AbortSignal, changed: () => void, step: (signal: AbortSignal) => Promise<void>) {
    const { contact, log } = this.deps
    if (!this.isStopping) {
      const over = new AbortController()
      using either = anySignal(signal, over.signal)
      contact.whenCutOffFor(this.afterMs, either).then(
        () => {
          log.warn('stopping a task, because no manager has answered for too long', { task: this.task.id })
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
