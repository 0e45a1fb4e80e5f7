import { alignedDelayMs, delay, type Clock, type Timer } from '#base/clock.js'
import { invalid, notFound, unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { reportedRequestsMax } from '#model/monitoring/request-figures.js'
import { reportedTasksMax, type UsageJson, type UsageQuery } from '#model/monitoring/usage.js'
import type { WeekJson, WeekQuery } from '#model/monitoring/usage-week.js'
import type { Client, Handlers } from '#wire/service-table.js'
import {
  usageService,
  type NodeUsage,
  type UsageHour,
  type UsageMethods,
  type UsageReport,
  type UsageReportResponse,
} from '#wire/services/usage-service.js'
import { clientOf, type Transport } from '#wire/transport.js'
import { CurrentUsage } from './current-usage.js'
import { describeUsage } from './describe-usage.js'
import { historyMs } from './history.js'
import { HostFigures } from './host-figures.js'
import { RequestFigures } from './request-figures.js'
import { UsageHistory } from './usage-history.js'
import { describeWeek } from './week/describe-week.js'
import { UsageWeek, type ReadHours } from './week/usage-week.js'
import { WeekRecorder } from './week/week-recorder.js'
import type { Store } from '../../store/store.js'

export interface ClusterUsageDeps {
  store: Store
  clock: Clock
  log: Logger
  /** The id of this manager's node. */
  nodeId: string
  connections: { to(address: string): Transport }
  /** Where the last week is kept. A manager without it keeps only the last hour. */
  usageDirectory?: string | undefined
}

/** How long a report waits, so that later ones can share its message to the other managers. */
const shareDelayMs = 1_000
const shareTimeoutMs = 2_000
const copyTimeoutMs = 60_000
const weekCopyTimeoutMs = 600_000
/** The least time between two readings for the history. */
const recordPeriodMinMs = 5_000
/** A reading looks at every task. So that it takes about 1 % of a core, they get rarer with more tasks, up to a limit. */
const recordMsPerTask = 2
const recordPeriodMaxMs = 300_000

/**
 * The usage of all tasks, on every manager. Each manager passes the reports that it gets on to the others
 * and keeps its own history, so a change of the leader loses nothing. While all nodes are idle, none is recorded.
 */
export class ClusterUsage implements AsyncDisposable {
  /** The fresh figures, also for the leader's loops. */
  readonly current: CurrentUsage
  /** The requests at the HTTP proxies, also for the leader's loops. */
  readonly requests: RequestFigures
  private readonly hosts: HostFigures
  private readonly history: UsageHistory
  private readonly week: UsageWeek | undefined
  private readonly recorder: WeekRecorder | undefined
  private readonly stop = new AbortController()
  private readonly unshared: NodeUsage[] = []
  private unsharedEntries = 0
  private shareTimer: Timer | undefined
  private expiryTimer: Timer | undefined
  private isRecording = false
  private copy: Promise<void> | undefined

  constructor(private readonly deps: ClusterUsageDeps) {
    this.current = new CurrentUsage(deps)
    const { usageDirectory: directory } = deps
    const listOtherManagers = (): Map<string, ReadHours> => this.listWeekSources()
    this.week = directory === undefined ? undefined : new UsageWeek({ ...deps, directory, listOtherManagers })
    const recorder = (this.recorder =
      this.week && new WeekRecorder({ ...deps, current: this.current, week: this.week }))
    this.requests = new RequestFigures({ ...deps, recorder, oldestFreshMs: () => this.current.oldestFreshMs() })
    this.hosts = new HostFigures({ ...deps, recorder, current: this.current })
    this.history = new UsageHistory({ ...deps, recorder, current: this.current, requests: this.requests })
  }

  readonly handlers: Handlers<UsageMethods> = {
    report: async (report, { caller }) => this.report(caller?.nodeId ?? '', report),
    share: async ({ nodes }) => {
      for (const report of nodes) this.accept(report)
      if (nodes.some(({ isIdle }) => !isIdle)) void this.recordWhileReported()
      return {}
    },
    readHistory: () => this.history.exportChunks(),
    readWeek: ({ firstHour }) => this.exportWeek(firstHour),
  }

  /** Takes the report of a node whose session is with this manager. */
  report(nodeId: string, { tasks, proxy, host, isIdle }: UsageReport): UsageReportResponse {
    if (
      tasks.length > reportedTasksMax ||
      Math.max(proxy?.counts.length ?? 0, proxy?.loads.length ?? 0) > reportedRequestsMax
    )
      throw invalid(`the report of node ${nodeId} is over the limit of entries`)
    const accepted = this.accept({ nodeId, tasks: this.current.withoutStrays(nodeId, tasks), proxy, host, isIdle })
    if (!accepted) throw notFound(`node ${nodeId} not found: it is not, or no longer, part of the swarm`)
    this.queueShare(accepted)
    if (!isIdle) void this.recordWhileReported()
    return { periodMs: this.current.periodMs }
  }

  /** See `describeUsage`. */
  describe(query: UsageQuery): Promise<UsageJson> {
    const { current, requests, hosts, history } = this
    return describeUsage({ ...this.deps, current, requests, hosts, history }, query)
  }

  /** See `describeWeek`. */
  async describeWeek(query: WeekQuery): Promise<WeekJson> {
    if (!this.week) throw unavailable('this manager keeps no usage on its disk')
    return describeWeek({ ...this.deps, week: this.week }, query)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stop.abort()
    this.shareTimer?.cancel()
    this.expiryTimer?.cancel()
    this.recorder?.[Symbol.dispose]()
    await this.week?.[Symbol.asyncDispose]()
  }

  private async *exportWeek(firstHour: number): AsyncGenerator<UsageHour> {
    for await (const hour of this.week?.read(firstHour) ?? []) yield hour.encode()
  }

  private listWeekSources(): Map<string, ReadHours> {
    const read =
      (manager: Client<UsageMethods>): ReadHours =>
      (firstHour, signal) =>
        manager.readWeek({ firstHour }, { signal, timeoutMs: weekCopyTimeoutMs })
    return new Map([...this.otherManagers()].map(([id, manager]) => [id, read(manager)]))
  }

  /** Undefined for an unknown node. */
  private accept(report: NodeUsage): NodeUsage | undefined {
    const { nodeId, proxy, host, isIdle } = report
    if (!this.deps.store.view().get('node', nodeId)) return undefined
    if (host) this.hosts.accept(nodeId, host)
    if (proxy) this.requests.accept(nodeId, proxy)
    return { ...report, tasks: isIdle ? [] : this.current.accept(report) }
  }

  private async recordWhileReported(): Promise<void> {
    if (this.isRecording) return
    const { clock, log } = this.deps
    const { signal } = this.stop
    this.isRecording = true
    this.expiryTimer?.cancel()
    // This manager is new, has restarted or was cut off, unless no task ran.
    this.copy ??= this.copyHistory().finally(() => (this.copy = undefined))
    void this.week?.copyFromOthers()
    try {
      do {
        const tasksMs = this.deps.store.view().count('task') * recordMsPerTask
        const periodMs = Math.max(recordPeriodMinMs, this.current.periodMs, Math.min(recordPeriodMaxMs, tasksMs))
        await delay(clock, periodMs > recordPeriodMinMs ? periodMs : alignedDelayMs(clock, periodMs), signal)
        await this.history.record(periodMs)
        await this.history.expire()
      } while (this.current.expire())
      signal.throwIfAborted()
      this.expiryTimer = clock.setTimer(historyMs, () => void this.history.expire())
    } catch (thrown) {
      if (!signal.aborted) log.error('cannot record the usage of tasks', { err: thrown })
    } finally {
      this.isRecording = false
    }
  }

  /** Asks all other managers, because each may have gaps of its own. */
  private async copyHistory(): Promise<void> {
    const options = { signal: this.stop.signal, timeoutMs: copyTimeoutMs }
    const copies = [...this.otherManagers().values()].map(async (manager) => {
      for await (const chunk of manager.readHistory({}, options)) this.history.fillGaps(chunk)
    })
    for (const result of await Promise.allSettled(copies)) {
      if (result.status === 'rejected')
        this.deps.log.debug('cannot copy the usage history of another manager', { err: result.reason })
    }
  }

  private queueShare(report: NodeUsage): void {
    const { store, nodeId } = this.deps
    const managers = store.view().managers()
    if (this.stop.signal.aborted || managers.every(({ id }) => id === nodeId)) return
    const { tasks, proxy } = report
    this.unshared.push(report)
    this.unsharedEntries += 1 + tasks.length + (proxy ? proxy.counts.length + proxy.loads.length : 0)
    if (this.unsharedEntries >= reportedTasksMax) this.share()
    else this.shareTimer ??= this.deps.clock.setTimer(shareDelayMs, () => this.share())
  }

  /** A message that is lost is not repeated, because newer reports follow. */
  private share(): void {
    const nodes = this.unshared.splice(0)
    this.unsharedEntries = 0
    this.shareTimer?.cancel()
    this.shareTimer = undefined
    for (const manager of this.otherManagers().values()) {
      manager
        .share({ nodes }, { timeoutMs: shareTimeoutMs })
        .catch((err: unknown) => this.deps.log.debug('cannot pass usage reports on to another manager', { err }))
    }
  }

  /** By the ids of their nodes. */
  private otherManagers(): Map<string, Client<UsageMethods>> {
    const { store, nodeId, connections } = this.deps
    const clients = new Map<string, Client<UsageMethods>>()
    for (const { id, managerStatus } of store.view().managers())
      if (id !== nodeId && managerStatus?.address)
        clients.set(id, clientOf(usageService, connections.to(managerStatus.address)))
    return clients
  }
}
