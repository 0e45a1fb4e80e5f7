import { AfterBurst } from '#base/after-burst.js'
import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { readIfPresent } from '#sys/files.js'
import { inNetns, Netns } from '../../../kernel/netns.js'
import type { HostKernel } from '../../host-kernel.js'
import type { LingeringLinks } from './lingering-links.js'

/**
 * Keeps the network namespaces of containers that end together from the kernel, until the last container has ended.
 * Each running container has a sysfs of its own, and Linux 7 searches all of them for each sysfs file of each
 * interface that it destroys. Beside 1,000 containers that takes 15 ms or more for one namespace.
 *
 * Only a descriptor holds a namespace, so a crash of the daemon releases it.
 */
export class EndedNamespaces implements Disposable {
  private readonly held: AfterBurst<{ netns: Netns; hostLinks: readonly string[] }>

  constructor(
    private readonly deps: { kernel: HostKernel; clock: Clock; log: Logger },
    lingering: LingeringLinks,
  ) {
    this.held = new AfterBurst(deps.clock, ({ netns, hostLinks }) => {
      netns.close()
      for (const name of hostLinks) lingering.add(name)
    })
  }

  get count(): number {
    return this.held.count
  }

  /**
   * Keeps the namespace of this file, which the caller removes next. Sets the host's ends of its veth pairs down, so that
   * nothing answers for its addresses. Returns false and does nothing if it has TCP connections: the kernel may still be
   * sending their last data.
   */
  hold(path: string, hostLinks: readonly string[]): boolean {
    const { kernel, log } = this.deps
    if (inNetns(path, hasConnections)) return false
    this.held.hold({ netns: Netns.open(path), hostLinks })
    kernel.remover
      .setDown(hostLinks)
      .catch((err: unknown) => log.warn('cannot disconnect an ended container', { interfaces: hostLinks, err }))
    return true
  }

  /** Releases the oldest namespaces now. */
  release(count: number): void {
    this.held.release(count)
  }

  /** Releases all namespaces. The next daemon deletes the interfaces that the kernel leaves. */
  [Symbol.dispose](): void {
    for (const { netns } of this.held.takeAll()) netns.close()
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
