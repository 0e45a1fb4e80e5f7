import { onAbort } from '#base/abort.js'
import type { Clock, Timer } from '#base/clock.js'
import { nextTurn } from '#base/time-slice.js'
import type { ContainerStatsResponse } from '#model/engine-api/stats.js'
import type { CgroupStats } from '../../runtime/cgroup/stats.js'
import type { Container } from '../container.js'

const periodMs = 1_000
/** The number of containers that are read in one turn of the event loop. */
const turnMax = 10

/** Repeatedly reads the resource usage of one container. */
export interface UsageReader extends Disposable {
  read(): CgroupStats | undefined
}

/** When a sample is taken. */
export interface Moment {
  /** The time in the API's format. */
  read: string
  /** CPU time of the host so far, in nanoseconds. */
  hostCpuNs: number
}

export interface SamplerDeps {
  clock: Clock
  openReader(container: Container): UsageReader
  /** Called once for all containers that are sampled together. */
  moment(): Moment
  makeSample(
    container: Container,
    usage: CgroupStats | undefined,
    moment: Moment,
    previous: ContainerStatsResponse | undefined,
  ): ContainerStatsResponse
}

interface Watched {
  container: Container
  readers: Set<Reader>
  usage: UsageReader | undefined
  startedMs: number
  latest: ContainerStatsResponse | undefined
}

/** One client. It gets the newest sample and skips those that it was too slow for. */
interface Reader {
  next: ContainerStatsResponse | undefined
  wake: (() => void) | undefined
  ended: boolean
}

/** Reads the usage of all watched containers once a second, whatever the number of watchers. */
export class StatsSampler {
  private readonly watched = new Map<string, Watched>()
  private timer: Timer | undefined
  private closed = false

  constructor(private readonly deps: SamplerDeps) {}

  /** A sample now, then one every second until the signal is aborted or the container is removed. */
  async *watch(container: Container, signal: AbortSignal): AsyncGenerator<ContainerStatsResponse, void, undefined> {
    const one = this.of(container)
    const reader: Reader = { next: undefined, wake: undefined, ended: signal.aborted || this.closed }
    const end = (): void => {
      reader.ended = true
      reader.wake?.()
    }
    using _listener = onAbort(signal, end)
    const stopListening = container.onRemoval(end)
    one.readers.add(reader)
    try {
      reader.next = one.latest ?? this.sample(one, this.deps.moment())
      if (!this.closed) this.timer ??= this.deps.clock.setTimer(periodMs, () => void this.sampleAll())
      while (!reader.ended) {
        const sample: ContainerStatsResponse | undefined = reader.next
        reader.next = undefined
        if (sample) yield sample
        else await new Promise<void>((resolve) => (reader.wake = resolve))
      }
    } finally {
      stopListening()
      one.readers.delete(reader)
      if (one.readers.size === 0) this.drop(one)
    }
  }

  /** Ends every watch. */
  close(): void {
    this.closed = true
    this.timer?.cancel()
    for (const one of this.watched.values()) {
      for (const reader of one.readers) {
        reader.ended = true
        reader.wake?.()
      }
    }
  }

  private async sampleAll(): Promise<void> {
    const startMs = this.deps.clock.monotonicMs()
    const moment = this.deps.moment()
    let inTurn = 0
    for (const one of [...this.watched.values()]) {
      if (++inTurn > turnMax) {
        inTurn = 1
        await nextTurn()
      }
      if (one.readers.size === 0) continue
      const sample = this.sample(one, moment)
      for (const reader of one.readers) {
        reader.next = sample
        reader.wake?.()
      }
    }
    const tookMs = this.deps.clock.monotonicMs() - startMs
    this.timer =
      this.watched.size === 0 || this.closed
        ? undefined
        : this.deps.clock.setTimer(Math.max(1, periodMs - tookMs), () => void this.sampleAll())
  }

  private sample(one: Watched, moment: Moment): ContainerStatsResponse {
    const { container } = one
    // Another run has its own cgroup.
    if (!container.isUp || one.startedMs !== container.record.state.startedMs) this.closeUsage(one)
    if (container.isUp && !one.usage) {
      one.usage = this.deps.openReader(container)
      one.startedMs = container.record.state.startedMs
    }
    const usage = one.usage?.read()
    if (!usage) this.closeUsage(one)
    one.latest = this.deps.makeSample(container, usage, moment, one.latest)
    return one.latest
  }

  private of(container: Container): Watched {
    const known = this.watched.get(container.id)
    if (known) return known
    const made: Watched = { container, readers: new Set(), usage: undefined, startedMs: 0, latest: undefined }
    this.watched.set(container.id, made)
    return made
  }

  private drop(one: Watched): void {
    this.closeUsage(one)
    this.watched.delete(one.container.id)
    if (this.watched.size > 0) return
    this.timer?.cancel()
    this.timer = undefined
  }

  private closeUsage(one: Watched): void {
    one.usage?.[Symbol.dispose]()
    one.usage = undefined
  }
}
