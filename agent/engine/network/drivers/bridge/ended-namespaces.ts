import type { Clock, Timer } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { readIfPresent } from '#sys/files.js'
import { inNetns, Netns } from '../../../kernel/netns.js'
import type { HostKernel } from '../../host-kernel.js'
import type { LingeringLinks } from './lingering-links.js'

/** Containers that end less than this far apart count as ending together. */
export const releaseAfterQuietMs = 250
/** The kernel locks all network configuration while it destroys namespaces, so it gets only some at a time. */
export const releasedAtOnce = 25
export const releasePeriodMs = 100

/**
 * Keeps the network namespaces of containers that end together from the kernel, until the last container has ended.
 * Each running container has a sysfs of its own, and Linux 7 searches all of them for each sysfs file of each
 * interface that it destroys. Beside 1,000 containers that takes 15 ms or more for one namespace.
 *
 * Only a descriptor holds a namespace, so a crash of the daemon releases it.
 */
export class EndedNamespaces implements Disposable {
  private readonly held: { netns: Netns; hostLinks: readonly string[] }[] = []
  private timer: Timer | undefined

  constructor(
    private readonly deps: { kernel: HostKernel; clock: Clock; log: Logger },
    private readonly lingering: LingeringLinks,
  ) {}

  get count(): number {
    return this.held.length
  }

  /**
   * Keeps the namespace of this file, which the caller removes next. Sets the host's ends of its veth pairs down, so that
   * nothing answers for its addresses. Returns false and does nothing if it has TCP connections: the kernel may still be
   * sending their last data.
   */
  hold(path: string, hostLinks: readonly string[]): boolean {
    const { kernel, log } = this.deps
    if (inNetns(path, hasConnections)) return false
    this.held.push({ netns: Netns.open(path), hostLinks })
    kernel.remover
      .setDown(hostLinks)
      .catch((err: unknown) => log.warn('cannot disconnect an ended container', { interfaces: hostLinks, err }))
    this.scheduleRelease(releaseAfterQuietMs)
    return true
  }

  /** Releases the oldest namespaces now. */
  release(count: number): void {
    for (const { netns, hostLinks } of this.held.splice(0, count)) {
      netns.close()
      for (const name of hostLinks) this.lingering.add(name)
    }
  }

  /** Releases all namespaces. The next daemon deletes the interfaces that the kernel leaves. */
  [Symbol.dispose](): void {
    this.timer?.cancel()
    for (const { netns } of this.held.splice(0)) netns.close()
  }

  private scheduleRelease(afterMs: number): void {
    this.timer?.cancel()
    this.timer = this.deps.clock.setTimer(afterMs, () => {
      this.release(releasedAtOnce)
      if (this.count > 0) this.scheduleRelease(releasePeriodMs)
    })
  }
}

/** Whether the thread's namespace has TCP connections. It reads counters, because a list searches the whole host's. */
function hasConnections(): boolean {
  const counters = ['sockstat', 'sockstat6'].map((file) => readIfPresent(`/proc/thread-self/net/${file}`)).join('')
  const count = (protocol: string): number =>
    Number(new RegExp(`^${protocol}: inuse (\\d+)`, 'm').exec(counters)?.[1] ?? 0)
  // UDP sockets end with their process, so one that is left is the name server's. That listens on TCP too.
  const listeners = count('UDP') > 0 ? 1 : 0
  return count('TCP') + count('TCP6') > listeners
}
