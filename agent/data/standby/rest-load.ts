import { availableParallelism } from 'node:os'
import type { CpuTicks } from '#sys/cpu-ticks.js'

/** Measures how busy the host is between two rounds of a standby copy, so that the rounds' own work does not count. */
export class RestLoad {
  /** From the end of the last round, by the id of the record. */
  private readonly ticks = new Map<string, CpuTicks>()

  constructor(
    private readonly readTicks: () => CpuTicks,
    private readonly cpus = availableParallelism(),
  ) {}

  begin(standbyId: string): void {
    this.ticks.set(standbyId, this.readTicks())
  }

  /**
   * From 0 to 1: the busy share of the CPUs or of the disk, whichever is larger. One process that always waits for the disk
   * makes it busy, however many CPUs are idle. Undefined if no round has ended before.
   */
  end(standbyId: string): number | undefined {
    const before = this.ticks.get(standbyId)
    this.ticks.delete(standbyId)
    if (!before) return undefined
    const now = this.readTicks()
    // The kernel's count of the time spent waiting for I/O can fall.
    const since = (kind: keyof CpuTicks): number => Math.max(0, now[kind] - before[kind])
    const working = since('user') + since('system')
    const all = working + since('idle')
    return all === 0 ? undefined : Math.min(1, Math.max(working, since('ioWait') * this.cpus) / all)
  }
}
