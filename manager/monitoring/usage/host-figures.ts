import type { Clock } from '#base/clock.js'
import { NodeState, type Node } from '#model/node.js'
import { hostFigures, idleReportPeriods, type HostUsage, type HostUsageJson } from '#model/monitoring/usage.js'
import type { CurrentUsage } from './current-usage.js'
import { roundFigure } from './usage-history.js'
import type { WeekRecorder } from './week/week-recorder.js'

interface HostFiguresDeps {
  clock: Clock
  current: Pick<CurrentUsage, 'oldestFreshMs'>
  recorder?: Pick<WeekRecorder, 'addHost'> | undefined
}

const names = Object.keys(hostFigures) as (keyof HostUsage)[]

/** The newest figures of each node's whole host. */
export class HostFigures {
  /** The oldest report comes first. */
  private readonly reports = new Map<string, { receivedMs: number; host: HostUsage }>()

  constructor(private readonly deps: HostFiguresDeps) {}

  /** Stores a report unless it has impossible numbers, and forgets those that are no longer fresh. */
  accept(nodeId: string, host: HostUsage): void {
    this.reports.delete(nodeId)
    if (names.every((name) => host[name] >= 0 && Number.isFinite(host[name]))) {
      this.reports.set(nodeId, { receivedMs: this.deps.clock.monotonicMs(), host })
      this.deps.recorder?.addHost(nodeId, host)
    }
    for (const [id, { receivedMs }] of this.reports) {
      if (this.isFresh(receivedMs)) break
      this.reports.delete(id)
    }
  }

  /** Undefined if the node's report is too old, or the node is down. */
  describe({ id, status }: Node): HostUsageJson | undefined {
    const report = this.reports.get(id)
    if (!report || !this.isFresh(report.receivedMs) || status.state === NodeState.down) return undefined
    return Object.fromEntries(names.map((name) => [hostFigures[name], roundFigure(report.host[name])])) as HostUsageJson
  }

  private isFresh(receivedMs: number): boolean {
    return receivedMs >= this.deps.current.oldestFreshMs(idleReportPeriods)
  }
}
