import { closeSync, openSync, write } from 'node:fs'
import { join } from 'node:path'
import type { Clock, Timer } from '#base/clock.js'
import { readIfPresent } from '#sys/files.js'
import type { CgroupMode } from './mode.js'
import { cgroupRoot } from './root.js'

/** Shorter than an RCU grace period, which takes at least two ticks of the kernel. */
const repeatPeriodMs = 5
/** The time from a request until its runtime has moved the process, on a busy host. */
const moveExpectedWithinMs = 60

/**
 * Prepares the kernel for moving a process into a cgroup. The first move after a pause waits for an RCU grace
 * period (10 to 20 ms), and the next ones do not, until another such period passes without any. Moving this process to
 * its own group, on another thread, takes that wait while a container or an exec is being set up.
 */
export class MigrationWarmer implements Disposable {
  private untilMs = 0
  private isBusy = false
  private isClosed = false
  private timer: Timer | undefined

  constructor(
    /** The result of `ownGroupFile`. */
    private readonly file: string | undefined,
    private readonly clock: Clock,
  ) {}

  /** A runtime will move a process soon. */
  expectMove(): void {
    this.untilMs = this.clock.monotonicMs() + moveExpectedWithinMs
    if (this.isBusy || this.isClosed || this.file === undefined) return
    this.isBusy = true
    this.move(this.file)
  }

  /** The runtime has moved it, which keeps the kernel ready for another period. */
  onMoved(): void {
    this.untilMs = 0
  }

  [Symbol.dispose](): void {
    this.isClosed = true
    this.timer?.cancel()
  }

  /** After a refusal, as without root, the start only takes longer. */
  private move(file: string): void {
    let fd: number
    try {
      fd = openSync(file, 'r+')
    } catch {
      this.isBusy = false
      return
    }
    write(fd, '0', (failure) => {
      closeSync(fd)
      const goesOn = !failure && !this.isClosed && this.clock.monotonicMs() < this.untilMs
      if (goesOn) this.timer = this.clock.setTimer(repeatPeriodMs, () => this.move(file))
      else this.isBusy = false
    })
  }
}

/** The `cgroup.procs` file of this process's own group. */
export function ownGroupFile(mode: CgroupMode): string | undefined {
  for (const line of (readIfPresent('/proc/self/cgroup') ?? '').split('\n')) {
    const [number, controllers = '', path = ''] = line.split(':')
    if (mode.version === 2 && number === '0') return join(cgroupRoot, path, 'cgroup.procs')
    const hierarchy = mode.version === 1 ? mode.hierarchies.get(controllers.split(',')[0] ?? '') : undefined
    if (hierarchy !== undefined) return join(hierarchy, path, 'cgroup.procs')
  }
  return undefined
}
