import type { Clock, Timer } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { LinkBatch } from '../../../kernel/link.js'
import type { HostKernel } from '../../host-kernel.js'

/** The kernel usually needs a tenth of this. */
const deleteAfterMs = 1_000

/**
 * Deletes the veth pairs of ended containers, if the kernel has not. It removes them with their namespace, which is
 * cheaper, but that lives as long as any of its sockets: a TCP connection whose peer does not answer keeps trying to
 * close for minutes, and the interface would keep answering for an address that was given back.
 */
export class LingeringLinks implements Disposable {
  private readonly timers = new Map<string, Timer>()

  constructor(private readonly deps: { kernel: HostKernel; clock: Clock; log: Logger }) {}

  /** The namespace with the other end of this link was released. */
  add(name: string): void {
    this.timers.get(name)?.cancel()
    this.timers.set(
      name,
      this.deps.clock.setTimer(deleteAfterMs, () => void this.remove(name)),
    )
  }

  /** Deletes the remaining veth pairs at once. After a crash, the next daemon does. */
  [Symbol.dispose](): void {
    const { links } = this.deps.kernel
    for (const [name, timer] of this.timers) {
      timer.cancel()
      try {
        const link = links.find(name)
        if (link) links.apply(new LinkBatch().deleteLink(link.index))
      } catch (err) {
        this.logFailure(name, err)
      }
    }
    this.timers.clear()
  }

  private async remove(name: string): Promise<void> {
    try {
      await this.deps.kernel.remover.remove([name])
    } catch (err) {
      this.logFailure(name, err)
    }
    this.timers.delete(name)
  }

  private logFailure(name: string, err: unknown): void {
    this.deps.log.warn('cannot delete the interface of an ended container', { interface: name, err })
  }
}
