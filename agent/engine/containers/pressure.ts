import type { Clock } from '#base/clock.js'
import type { GroupLoad } from '../runtime/cgroup/load.js'

export type Resource = 'cpu' | 'memory' | 'pids'

/** A resource of the host that its containers together have nearly used up. */
export interface Pressure {
  resource: Resource
  lastedMs: number
  /** How much all containers use, and how much they can use at most. The unit is CPUs, bytes or processes. */
  used: number
  capacity: number
  /** The container that uses the most. For the CPU it is known from the second measurement under pressure. */
  top?: { id: string; used: number }
}

interface PressureDeps {
  /** Reads the parent cgroup of all containers. Undefined while none runs. */
  readAll(): GroupLoad | undefined
  /** Reads the cgroup of each container, by the container's id. That is slow, so it happens only under pressure. */
  readEach(): Map<string, GroupLoad>
  host: { cpus: number; memoryBytes: number }
  availableMemoryBytes(): number
  clock: Clock
}

/** Pressure on CPUs or process ids begins at one share of the capacity and ends below a lower one, so it does not flap. */
const fullShares = { begin: 0.9, end: 0.75 }
/** Memory pressure begins when the available memory is below both of these. It ends when twice as much is available. */
const availableShareMin = 0.05
const availableBytesMin = 512 * 2 ** 20
const sampleGapMinMs = 5_000
/** An older measurement is ignored. Outside a swarm only "skep doctor" measures, so the last one may be days old. */
const sampleAgeMaxMs = 120_000
/** Another container becomes `top` only if it uses this many times as much, so that the problem's text stays the same. */
const overtakeFactor = 1.5

/**
 * Finds the resources that this engine's containers have nearly used up. It compares the usage of their parent cgroup with
 * the size of the host, or with that cgroup's limit if it is lower. So a host that other programs keep busy is not under
 * pressure. It has no timer: the node's periodic self-check calls `measure`.
 */
export class PressureWatch {
  private last: { atMs: number; all: GroupLoad; each: Map<string, GroupLoad> | undefined } | undefined
  private found = new Map<Resource, Pressure>()

  constructor(private readonly deps: PressureDeps) {}

  /** Whether a recent measurement has found pressure on the resource. */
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
    // If the containers use less than half, other programs are to blame.
    if (used < capacity / 2) return false
    const neededBytes = Math.min(availableBytesMin, availableShareMin * capacity) * (lasts ? 2 : 1)
    return (
      Math.min(this.deps.availableMemoryBytes(), capacity < this.deps.host.memoryBytes ? capacity - used : Infinity) <
      neededBytes
    )
  }
}
