import type { Clock } from '#base/clock.js'
import type { GroupLoad } from '../runtime/cgroup/load.js'

export type Resource = 'cpu' | 'memory' | 'pids'

/** A resource of which the containers together leave next to nothing. */
export interface Pressure {
  resource: Resource
  lastedMs: number
  /** What the containers use and may use: CPUs, bytes or processes. */
  used: number
  capacity: number
  /** The container that uses the most. Unknown for the CPU until it was measured twice. */
  top?: { id: string; used: number }
}

interface PressureDeps {
  /** The group that has all containers. Undefined while none runs. */
  readAll(): GroupLoad | undefined
  /** By the container's id. Called only under pressure. */
  readEach(): Map<string, GroupLoad>
  host: { cpus: number; memoryBytes: number }
  availableMemoryBytes(): number
  clock: Clock
}

/** Pressure begins at the first share of the capacity, and ends below the second. */
const fullShares = { begin: 0.9, end: 0.75 }
/** Memory is short below both of these, and until twice as much is available. */
const availableShareMin = 0.05
const availableBytesMin = 512 * 2 ** 20
const sampleGapMinMs = 5_000
/** Outside a swarm, only "skep doctor" measures. */
const sampleAgeMaxMs = 120_000
/** Another container is named only if it uses this much more, so that equal ones do not take turns. */
const overtakeFactor = 1.5

/**
 * Finds the pressure that this engine's containers cause. It measures their cgroup against the host or that group's own
 * limits, so the load of other programs does not count. The node's regular check of itself drives it.
 */
export class PressureWatch {
  private last: { atMs: number; all: GroupLoad; each: Map<string, GroupLoad> | undefined } | undefined
  private found = new Map<Resource, Pressure>()

  constructor(private readonly deps: PressureDeps) {}

  /** Whether a recent measurement has found that pressure. */
  has(resource: Resource): boolean {
    return this.found.has(resource) && this.deps.clock.monotonicMs() - (this.last?.atMs ?? 0) < sampleAgeMaxMs
  }

  /** Whether the containers have used up their process ids at this moment. */
  isOutOfPids(): boolean {
    const all = this.deps.readAll()
    return all !== undefined && all.pids >= fullShares.begin * all.pidsMax
  }

  measure(): Pressure[] {
    const { clock, host } = this.deps
    const { last } = this
    const atMs = clock.monotonicMs()
    const gapMs = atMs - (last?.atMs ?? -Infinity)
    if (gapMs < sampleGapMinMs) return [...this.found.values()]
    const all = this.deps.readAll()
    const found = new Map<Resource, Pressure>()
    let each: Map<string, GroupLoad> | undefined
    const usedBy = (resource: Resource, load: GroupLoad, before: GroupLoad | undefined): number => {
      if (resource !== 'cpu') return resource === 'pids' ? load.pids : load.memoryBytes
      return before ? (load.cpuSeconds - before.cpuSeconds) / (gapMs / 1000) : 0
    }
    const judge = (load: GroupLoad, resource: Resource, capacity: number): void => {
      const used = usedBy(resource, load, last?.all)
      if (!this.isShort(resource, used, capacity)) return
      const old = this.found.get(resource)
      each ??= this.deps.readEach()
      const users = [...each].map(([id, one]) => ({ id, used: usedBy(resource, one, last?.each?.get(id)) }))
      const rank = (user: { id: string; used: number }): number =>
        user.used * (user.id === old?.top?.id ? overtakeFactor : 1)
      const [top] = users.filter((user) => user.used > 0).sort((a, b) => rank(b) - rank(a))
      found.set(resource, { resource, used, capacity, lastedMs: old ? old.lastedMs + gapMs : 0, ...(top && { top }) })
    }
    if (all) {
      judge(all, 'cpu', Math.min(host.cpus, all.cpusMax))
      judge(all, 'memory', Math.min(host.memoryBytes, all.memoryBytesMax))
      judge(all, 'pids', all.pidsMax)
    }
    this.last = all && { atMs, all, each }
    this.found = found
    return [...found.values()]
  }

  private isShort(resource: Resource, used: number, capacity: number): boolean {
    const lasts = this.found.has(resource)
    if (resource !== 'memory') return used >= capacity * (lasts ? fullShares.end : fullShares.begin)
    if (used < capacity / 2) return false
    const neededBytes = Math.min(availableBytesMin, availableShareMin * capacity) * (lasts ? 2 : 1)
    return (
      Math.min(this.deps.availableMemoryBytes(), capacity < this.deps.host.memoryBytes ? capacity - used : Infinity) <
      neededBytes
    )
  }
}
