import { AfterBurst } from '#base/after-burst.js'
import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { Cgroups } from './cgroup.js'

/**
 * Keeps the empty cgroups of containers that end together, until the last container has ended. For each memory cgroup that
 * it removes, Linux visits every mounted file system (`memcg_reparent_list_lrus`), and each running container has several.
 * Beside 1,000 containers that takes 5 ms or more, during which no other cgroup can be changed.
 *
 * After a crash, the next daemon removes them.
 */
export class EndedGroups implements AsyncDisposable {
  private readonly held: AfterBurst<string>

  constructor(
    private readonly cgroups: Pick<Cgroups, 'processes' | 'remove'>,
    private readonly deps: { clock: Clock; log: Logger },
  ) {
    this.held = new AfterBurst(deps.clock, (path) => void this.remove(path))
  }

  get count(): number {
    return this.held.count
  }

  /** Returns false and does nothing if the group has processes, which the caller has to kill. */
  hold(path: string): boolean {
    if (this.cgroups.processes(path).length > 0) return false
    this.held.hold(path)
    return true
  }

  /** Call it before a group is made. A container must not get its old counters, and groups must not pile up. */
  async makeRoomFor(path: string): Promise<void> {
    if (this.held.take(path)) await this.remove(path)
    else this.held.release(1)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const path of this.held.takeAll()) await this.remove(path)
  }

  private async remove(path: string): Promise<void> {
    try {
      await this.cgroups.remove(path)
    } catch (err) {
      this.deps.log.warn('cannot remove the cgroup of an ended container', { cgroup: path, err })
    }
  }
}
