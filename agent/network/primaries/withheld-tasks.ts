import type { Clock, Timer } from '#base/clock.js'
import type { NetworkEndpoint } from '#model/networks/network-table.js'
import type { ClusterTables } from '../tables/cluster-tables.js'

export interface WithheldTasksDeps {
  tables: ClusterTables
  /** Whether no manager answers. */
  isCutOff: () => boolean
  /** Called with all withheld tasks when they change. */
  apply: (taskIds: ReadonlySet<string>) => void
  clock: Clock
}

/** How often a node that reaches few members looks whether it has a manager. */
const recheckMs = 500
/** After a cut, members answer sooner than managers. A primary gets this long to learn that it was replaced. */
const doubtMs = 15_000

/**
 * The tasks to which this node sends nothing, whatever its tables say. Without a manager these stay as they are, while its
 * own tasks fail their checks, and the members beyond a cut choose another primary.
 */
export class WithheldTasks implements Disposable {
  private readonly failing = new Set<string>()
  /** When primaries were last outnumbered, by their tasks' ids. */
  private readonly doubtedAtMs = new Map<string, number>()
  private applied = ''
  private timer: Timer | undefined

  constructor(private readonly deps: WithheldTasksDeps) {}

  setFailing(taskId: string, isFailing: boolean): void {
    if (isFailing) this.failing.add(taskId)
    else this.failing.delete(taskId)
    this.review()
  }

  /** Call it when the tables, or the nodes that answer, have changed. */
  review(): void {
    const { tables, isCutOff, apply, clock } = this.deps
    const nowMs = clock.monotonicMs()
    for (const [id, atMs] of this.doubtedAtMs) if (nowMs - atMs >= doubtMs) this.doubtedAtMs.delete(id)
    if (tables.lost.size > 0)
      for (const row of tables.listSentPrimaries()) if (this.isOutnumbered(row)) this.doubtedAtMs.set(row.taskId, nowMs)
    this.timer?.cancel()
    this.timer = this.doubtedAtMs.size > 0 ? clock.setTimer(recheckMs, () => this.review()) : undefined
    const withheld = new Set([...this.failing, ...(isCutOff() ? this.doubtedAtMs.keys() : [])])
    const text = [...withheld].sort().join()
    if (text === this.applied) return
    this.applied = text
    apply(withheld)
  }

  [Symbol.dispose](): void {
    this.timer?.cancel()
  }

  /** Whether most of the service's tasks are on nodes that do not answer, and so could elect one of themselves. */
  private isOutnumbered({ networkId, serviceId }: NetworkEndpoint): boolean {
    const { networks, lost } = this.deps.tables
    const rows = [...(networks.get(networkId)?.byService.get(serviceId) ?? [])]
    const members = rows.filter(({ serving, starting }) => serving || starting)
    return 2 * members.filter(({ nodeId }) => lost.has(nodeId)).length > members.length
  }
}
