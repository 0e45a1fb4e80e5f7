import { alignedDelayMs, type Clock, type Timer } from '#base/clock.js'
import type { CsiDriver } from '#model/data/csi.js'
import { deepEqual } from '#model/schema/equality.js'

/** How often the drivers are asked whether they are there. */
const probePeriodMs = 5_000
/** A driver that does not answer for a moment is still reported. */
const missedProbesMax = 3

export interface DriverWatchDeps {
  /** Describes the drivers that answer, and names all that are registered. */
  probeDrivers: () => Promise<{ answering: CsiDriver[]; registered: readonly string[] }>
  clock: Clock
}

/** Watches this host's storage drivers, and reports changes to the managers. */
export class DriverWatch {
  private known = new Map<string, { driver: CsiDriver; silentLooks: number }>()
  private timer: Timer | undefined

  constructor(private readonly deps: DriverWatchDeps) {}

  /** Calls `changed` whenever `describe` would return something else than before. */
  begin(changed: () => void): void {
    this.end()
    const next = (): void => {
      const timer = this.deps.clock.setTimer(alignedDelayMs(this.deps.clock, probePeriodMs), () => {
        const before = this.drivers
        void this.probeDrivers().then(() => {
          if (this.timer !== timer) return
          next()
          if (!deepEqual(before, this.drivers)) changed()
        })
      })
      this.timer = timer
    }
    next()
  }

  end(): void {
    this.timer?.cancel()
    this.timer = undefined
  }

  /** The drivers as they are now. */
  async describe(): Promise<CsiDriver[]> {
    await this.probeDrivers()
    return this.drivers
  }

  private get drivers(): CsiDriver[] {
    return [...this.known.values()].map(({ driver }) => driver).sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  private async probeDrivers(): Promise<void> {
    const { answering, registered } = await this.deps.probeDrivers()
    const next: typeof this.known = new Map(answering.map((driver) => [driver.name, { driver, silentLooks: 0 }]))
    for (const [name, { driver, silentLooks }] of this.known) {
      if (next.has(name) || !registered.includes(name) || silentLooks + 1 >= missedProbesMax) continue
      next.set(name, { driver, silentLooks: silentLooks + 1 })
    }
    this.known = next
  }
}
