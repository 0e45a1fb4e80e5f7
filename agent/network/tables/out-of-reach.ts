import type { Clock, Timer } from '#base/clock.js'
import { defaults } from '#model/defaults.js'
import type { HostPort } from '#model/hosts/unreachable-host.js'
import type { NetworkEndpoint } from '#model/networks/network-table.js'
import type { ClusterTables } from './cluster-tables.js'

export interface OutOfReachDeps {
  tables: ClusterTables
  /** Whether no manager answers. */
  isCutOff(): boolean
  /** Whether this node knows that the task does not run. */
  hasEnded(row: NetworkEndpoint): boolean
  /** Whether a kernel answers at one of the ports. */
  probeHost(ports: readonly HostPort[]): Promise<boolean>
  /** Called with all such tasks when they change. */
  apply(taskIds: ReadonlySet<string>): void
  clock: Clock
}

const recheckMs = 500
const probeEveryMs = 5_000
/** Hardly anything listens on the discard port (RFC 863). */
const closedPort = 9

/**
 * The tasks to which a node without a manager leads no visitor, so that those are refused, and try another address. Nobody
 * corrects its tables then. The lack of a manager alone proves nothing, and neither does a silent daemon, whose containers
 * may run on. So a task counts only if it has ended, or if not even the kernel of its host answers.
 */
export class OutOfReach implements Disposable {
  /** The last probes of lost nodes. `atMs` is infinite during a probe. */
  private readonly hosts = new Map<string, { isSilent: boolean; atMs: number }>()
  private applied = ''
  private timer: Timer | undefined
  private isClosed = false

  constructor(private readonly deps: OutOfReachDeps) {}

  /** Call it when the tables or the nodes that answer have changed, and when a task has ended. */
  review(): void {
    if (this.isClosed) return
    const { tables, clock } = this.deps
    const isCutOff = this.deps.isCutOff()
    for (const id of this.hosts.keys()) if (!isCutOff || !tables.lost.has(id)) this.hosts.delete(id)
    const rows = isCutOff ? tables.listVisited().flatMap(({ endpoints }) => [...endpoints.values()]) : []
    const gone = rows.filter(
      (row) => row.serving && row.serviceId !== '' && (this.deps.hasEnded(row) || this.isSilent(row)),
    )
    const taskIds = new Set<string>(gone.map(({ taskId }) => taskId))
    this.timer?.cancel()
    this.timer = tables.lost.size + taskIds.size > 0 ? clock.setTimer(recheckMs, () => this.review()) : undefined
    const text = [...taskIds].sort().join()
    if (text === this.applied) return
    this.applied = text
    this.deps.apply(taskIds)
  }

  [Symbol.dispose](): void {
    this.isClosed = true
    this.timer?.cancel()
  }

  /** By the last probe. Starts the next one if that is due. */
  private isSilent({ nodeId, nodeAddress: host }: NetworkEndpoint): boolean {
    const { tables, clock } = this.deps
    if (!tables.lost.has(nodeId)) return false
    const known = this.hosts.get(nodeId) ?? { isSilent: false, atMs: -Infinity }
    this.hosts.set(nodeId, known)
    if (clock.monotonicMs() - known.atMs >= probeEveryMs) {
      known.atMs = Infinity
      void this.deps
        .probeHost([defaults.remoteApiPort, closedPort].map((port) => ({ host, port })))
        // A probe that cannot be sent shows no silence.
        .catch(() => true)
        .then((answers) => Object.assign(known, { isSilent: !answers, atMs: clock.monotonicMs() }))
    }
    return known.isSilent
  }
}
