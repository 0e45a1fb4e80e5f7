import { TaskLabel } from '#agent/executor/container-spec.js'
import type { SimCluster } from './cluster.js'
import { volumesOf } from './one-writer.js'
import { epochMs } from './process.js'

/** A write that a container has acknowledged. */
export interface Row {
  timeMs: number
  serviceId: string
  image: string
}

const writePeriodMs = 100

/** Has each container that is not frozen add rows to its volumes, and remembers what each volume must have. */
export class StackRows {
  /** By the names of the volumes. */
  private readonly expected = new Map<string, Row[]>()

  constructor(private readonly cluster: SimCluster) {
    this.scheduleWrite()
  }

  list(volume: string): Row[] {
    return this.expected.get(volume) ?? []
  }

  /** Breaks the run unless exactly one host has the volume, with exactly these rows. Later rows are added to them. */
  expect(volume: string, rows: Row[], when: string): void {
    const [present = [], other] = this.cluster.hosts.map((host) => host.rows.get(volume)).filter(Boolean)
    if (other) this.cluster.violate(`${when}, two hosts have ${volume}`)
    if (present.length !== rows.length || present.some((row, at) => row !== rows[at]))
      this.cluster.violate(`${when}, ${volume} has ${present.length} rows, which are not the ${rows.length} expected`)
    this.expected.set(volume, rows)
  }

  /** Rows come between two milliseconds, so each is clearly before or after a stated moment. */
  private scheduleWrite(): void {
    const { clock, hosts } = this.cluster
    clock.setTimer(writePeriodMs + 0.5 - (clock.nowMs() % 1), () => {
      for (const host of hosts)
        for (const container of host.engine.containers.values()) {
          const { Image: image = '', Labels: labels } = container.body
          const row = { timeMs: epochMs + clock.nowMs(), serviceId: labels?.[TaskLabel.serviceId] ?? '', image }
          for (const volume of container.state.Running ? volumesOf(container) : []) {
            if (host.kept.isFrozen(volume)) continue
            host.rows.set(volume, [...(host.rows.get(volume) ?? []), row])
            this.expected.set(volume, [...this.list(volume), row])
          }
        }
      this.scheduleWrite()
    })
  }
}
