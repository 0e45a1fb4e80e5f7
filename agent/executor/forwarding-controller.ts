import type { Task } from '#model/task.js'
import type { Controller, Observed } from './controller.js'

/** Leaves every step to another controller. Subclasses change some of them. */
export class ForwardingController implements Controller {
  constructor(protected readonly inner: Controller) {}

  get containerId(): string | undefined {
    return this.inner.containerId
  }

  update(task: Task): void {
    this.inner.update(task)
  }

  prepare(signal: AbortSignal, changed?: () => void): Promise<void> {
    return this.inner.prepare(signal, changed)
  }

  start(signal: AbortSignal, changed: () => void): Promise<void> {
    return this.inner.start(signal, changed)
  }

  wait(signal: AbortSignal, changed: () => void): Promise<void> {
    return this.inner.wait(signal, changed)
  }

  restart(signal: AbortSignal): Promise<boolean> {
    return this.inner.restart(signal)
  }

  shutdown(signal: AbortSignal): Promise<void> {
    return this.inner.shutdown(signal)
  }

  remove(): Promise<void> {
    return this.inner.remove()
  }

  observe(): Promise<Partial<Observed>> {
    return this.inner.observe()
  }
}
