import { rfc3339, type Clock } from '#base/clock.js'
import { TimeSlice } from '#base/time-slice.js'
import type { Task } from '#model/task.js'
import {
  usageFigureNames,
  usageFigures,
  usageScopes,
  type UsageHistoryJson,
  type UsageScope,
} from '#model/monitoring/usage.js'
import type { UsageHistoryChunk, UsageSeries } from '#wire/services/usage-service.js'
import {
  addTask,
  emptySum,
  finishNodeSum,
  finishSum,
  isMeasurable,
  type CurrentUsage,
  type UsageSum,
} from './current-usage.js'
import { History } from './history.js'
import type { RequestFigures } from './request-figures.js'
import type { WeekRecorder } from './week/week-recorder.js'
import type { Store } from '../../store/store.js'

interface UsageHistoryDeps {
  store: Store
  clock: Clock
  current: CurrentUsage
  requests: RequestFigures
  /** It gets each reading of a service or node too. */
  recorder?: Pick<WeekRecorder, 'addReading'> | undefined
}

/** The values of a point. */
const columns = ['Tasks', 'MeasuredTasks', ...Object.values(usageFigures)] as const
const serviceColumns = [...columns, 'RequestsPerSecond', 'FailedRequestsPerSecond'] as const
const seriesInChunk = 50

/** The tasks of a slot share a series, so a crash loop takes no more memory than a task that keeps running. */
export const slotKey = ({ serviceId, slot, nodeId }: Task): string => `${serviceId}.${slot > 0 ? slot : nodeId}`

/** The last hour of each service, slot and node. */
export class UsageHistory {
  private readonly scopes: Record<UsageScope, History>

  constructor(private readonly deps: UsageHistoryDeps) {
    const create = (): History => new History(deps.clock, columns.length)
    this.scopes = { services: new History(deps.clock, serviceColumns.length), tasks: create(), nodes: create() }
  }

  /** Adds the current figures, in one pass over the tasks. `periodMs` is the time between two calls. */
  async record(periodMs: number): Promise<void> {
    const { store, current, recorder } = this.deps
    const view = store.view()
    const slice = new TimeSlice()
    const add = (
      scope: UsageScope,
      key: string,
      { started, measured, usage }: Omit<UsageSum, 'placed'>,
      more: readonly number[] = [],
    ): void => {
      const reading = [started, measured]
      for (const name of usageFigureNames) reading.push(usage[name] ?? Number.NaN)
      this.scopes[scope].record(key, [...reading, ...more], periodMs)
      if (scope !== 'tasks') recorder?.addReading(scope, key, { started, measured, usage }, periodMs)
    }
    const services = new Map(view.list('service').map(({ id }) => [id as string, emptySum()]))
    const nodes = new Map(
      view
        .list('node')
        .map((node) => [node.id as string, { node, sum: emptySum(), fresh: current.freshUsageOn(node.id) }]),
    )
    for (const tasks of view.listInParts('task')) {
      for (const task of tasks) {
        if (!isMeasurable(task)) continue
        const ofNode = nodes.get(task.nodeId)
        const ofService = services.get(task.serviceId)
        const usage = ofNode?.fresh?.get(task.id)
        if (ofNode) addTask(ofNode.sum, task, usage)
        if (ofService) addTask(ofService, task, usage)
        if (ofService && usage) add('tasks', slotKey(task), { started: 1, measured: 1, usage })
      }
      await slice.pause()
    }
    const routed = new Set<string>(view.servicesWithRoute('any', '').map(({ id }) => id))
    const requests = routed.size > 0 ? this.deps.requests.read() : undefined
    for (const [id, sum] of services) {
      const load = requests?.hasReports && routed.has(id) ? requests.ofService(id) : undefined
      add('services', id, finishSum(sum), load && [load.perSecond, load.failedPerSecond])
      await slice.pause()
    }
    for (const { node, sum } of nodes.values()) {
      add('nodes', node.id, finishNodeSum(sum, node))
      await slice.pause()
    }
  }

  /** Removes the series that are older than an hour, and those of removed services and nodes. */
  async expire(): Promise<void> {
    const slice = new TimeSlice()
    for (const scope of usageScopes) {
      for (const key of this.scopes[scope].keys()) {
        const [id = ''] = key.split('.', 1)
        this.scopes[scope].expire(key, !this.deps.store.view().get(scope === 'nodes' ? 'node' : 'service', id))
        const pause = slice.pause()
        if (pause) await pause
      }
    }
  }

  /** `key` is the id of a service or node, or a `slotKey`. */
  read(scope: UsageScope, key: string): UsageHistoryJson | undefined {
    const series = this.scopes[scope].read(key)
    if (!series) return undefined
    const lists = (scope === 'services' ? serviceColumns : columns).map((name, column) => [
      name,
      series.values.filter((_, at) => at % series.width === column).map(roundFigure),
    ])
    return {
      Start: rfc3339(Math.round((this.deps.clock.nowMs() - series.ageMs) / 1_000) * 1_000),
      StepSeconds: series.stepMs / 1_000,
      ...(Object.fromEntries(lists) as Record<(typeof columns)[number], (number | null)[]>),
    }
  }

  /** Everything, for another manager. */
  async *exportChunks(): AsyncGenerator<UsageHistoryChunk> {
    const slice = new TimeSlice()
    for (const scope of usageScopes) {
      const keys = [...this.scopes[scope].keys()]
      for (let at = 0; at < keys.length; at += seriesInChunk) {
        const series: UsageSeries[] = keys
          .slice(at, at + seriesInChunk)
          .flatMap((key) => this.scopes[scope].read(key) ?? [])
        yield { scope, series }
        await slice.pause()
      }
    }
  }

  fillGaps({ scope, series }: UsageHistoryChunk): void {
    const known = usageScopes.find((name) => name === scope)
    if (known) for (const one of series) this.scopes[known].fillGaps(one)
  }
}

/** A figure for JSON: null if it is missing, and without the digits that a 32-bit number only pretends to have. */
export function roundFigure(value: number | undefined): number | null {
  if (value === undefined || Number.isNaN(value)) return null
  return value >= 1_000 ? Math.round(value) : Math.round(value * 1e5) / 1e5
}
