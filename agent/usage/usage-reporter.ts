import { alignedDelayMs, delay, type Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { TimeSlice } from '#base/time-slice.js'
import type { ProxyReport } from '#model/monitoring/request-figures.js'
import { isPlaced, type Task } from '#model/task.js'
import {
  idleReportPeriods,
  reportedTasksMax,
  usagePeriodMinMs,
  type HostUsage,
  type TaskUsage,
} from '#model/monitoring/usage.js'
import type { UsageReport, UsageReportResponse } from '#wire/services/usage-service.js'
import type { UsageCounters } from '#engine/containers/view/usage-counters.js'

export type MeasurableTask = Pick<Task, 'id' | 'serviceId' | 'nodeId' | 'status'>

interface UsageReporterDeps {
  /** The tasks of this node, with their status. */
  tasks: () => MeasurableTask[]
  /** Undefined if the container does not run or has no cgroup. May return `before` if it has not run since then. */
  readCounters: (containerId: string, before?: UsageCounters) => UsageCounters | undefined
  /** Undefined while the swarm has no HTTP routes. */
  requests?: () => { measure(): Promise<ProxyReport>; acknowledge(): void } | undefined
  measureHost: () => Promise<HostUsage>
  send: (report: UsageReport, signal: AbortSignal) => Promise<UsageReportResponse>
  clock: Clock
  log: Logger
}

interface Sample extends UsageCounters {
  atMs: number
  /** The number of samples in a row in which no counter has grown. */
  restingFor: number
}

const growingCounters = ['cpuSeconds', 'receivedBytes', 'sentBytes'] as const

/** The longest time for which sampling keeps the event loop. */
const sliceMs = 2
/**
 * The memory and traffic of an idle task are read once in this many samples. They can change without CPU time, when the
 * kernel forwards its packets or reclaims its memory.
 */
const fullSampleEvery = 8

/**
 * Measures this host and its tasks and reports their usage. It sends rates, not counters, so the managers need neither this
 * node's clock nor an earlier report. Without tasks and routes it reports more rarely.
 */
export class UsageReporter implements Disposable {
  private readonly stop = new AbortController()
  private samples = new Map<string, Sample>()
  private periodMs = usagePeriodMinMs

  constructor(private readonly deps: UsageReporterDeps) {}

  start(): void {
    void this.run()
  }

  [Symbol.dispose](): void {
    this.stop.abort()
  }

  private async run(): Promise<void> {
    const { clock, log, send } = this.deps
    const { signal } = this.stop
    for (let period = 1; !signal.aborted; period++) {
      try {
        // A large swarm asks for a longer period, to limit the reports that its managers get.
        const isPaced = this.periodMs > usagePeriodMinMs
        await delay(clock, isPaced ? this.periodMs : alignedDelayMs(clock, usagePeriodMinMs), signal)
        const requests = this.deps.requests?.()
        const isIdle = !requests && this.activeTasks().length === 0
        if (isIdle && period % idleReportPeriods !== 0) continue
        const host = await this.deps.measureHost().catch((err: unknown) => {
          log.debug('cannot measure the usage of the host', { err })
          return undefined
        })
        const proxy = await requests?.measure().catch((err: unknown) => {
          log.debug('cannot measure the requests of the HTTP proxy', { err })
          return undefined
        })
        const { periodMs } = await send({ tasks: await this.measure(), host, isIdle, ...(proxy && { proxy }) }, signal)
        if (proxy) requests?.acknowledge()
        this.periodMs = Math.max(usagePeriodMinMs, periodMs)
      } catch (thrown) {
        if (!signal.aborted) log.debug('cannot report the usage of tasks', { err: thrown })
      }
    }
  }

  private activeTasks(): MeasurableTask[] {
    return this.deps.tasks().filter((task) => task.serviceId !== '' && isPlaced(task))
  }

  /** A task has figures from the second sample of its container's run. */
  private async measure(): Promise<TaskUsage[]> {
    const slice = new TimeSlice(sliceMs)
    const samples = new Map<string, Sample>()
    const measured: TaskUsage[] = []
    for (const { id, status } of this.activeTasks().slice(0, reportedTasksMax)) {
      await slice.pause()
      const previous = this.samples.get(id)
      const maySkip = previous !== undefined && previous.restingFor % fullSampleEvery !== 0
      const counters =
        status.container && this.deps.readCounters(status.container.containerId, maySkip ? previous : undefined)
      if (!counters) continue
      const restingFor =
        previous && growingCounters.every((name) => counters[name] === previous[name]) ? previous.restingFor + 1 : 0
      const sample: Sample = { ...counters, atMs: this.deps.clock.monotonicMs(), restingFor }
      samples.set(id, sample)
      if (previous?.startedMs === sample.startedMs) measured.push(usageBetween(id, previous, sample))
    }
    this.samples = samples
    return measured
  }
}

function usageBetween(taskId: string, previous: Sample, sample: Sample): TaskUsage {
  const seconds = (sample.atMs - previous.atMs) / 1_000
  // The sum over a container's interfaces falls when it loses one.
  const rateOf = (counter: (typeof growingCounters)[number]): number | undefined => {
    const growth = (sample[counter] ?? Number.NaN) - (previous[counter] ?? Number.NaN)
    return growth >= 0 ? growth / seconds : undefined
  }
  return {
    taskId,
    cpus: rateOf('cpuSeconds'),
    memoryBytes: sample.memoryBytes,
    receivedBytesPerSecond: rateOf('receivedBytes'),
    sentBytesPerSecond: rateOf('sentBytes'),
  }
}
