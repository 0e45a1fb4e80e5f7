import type { Clock, Timer } from '#base/clock.js'
import type { Encryption } from '#engine/network/drivers/wireguard/encryption.js'
import { changeoverOf, describeChangeover, presentOptionsOf } from '#model/networks/encrypted-option.js'
import type { ClusterNetwork, ClusterTables } from './tables/cluster-tables.js'

interface ChangeoversDeps {
  tables: ClusterTables
  encryption: Pick<Encryption, 'listNodesWithHandshake'>
  clock: Clock
  ownId: () => string | undefined
  /** Runs `act` while no update of the tables is being applied. */
  exclusively: (act: () => Promise<void>) => Promise<void>
  /** Called when `steps` has changed. */
  announce: () => void
}

const [pauseMinMs, pauseMaxMs] = [100, 5_000]
/** All steps take about a second. */
const stalledAfterMs = 10_000

/**
 * Tells the managers which steps this node has taken for networks that change over to encryption. A step counts once the
 * tunnels to the network's other nodes work, so a firewall that stops them leaves the network as it was.
 */
export class Changeovers implements Disposable {
  steps: string[] = []
  /** When each network began to change over, by its name. */
  private beganAtMs = new Map<string, number>()
  private timer: Timer | undefined
  private isClosed = false

  constructor(private readonly deps: ChangeoversDeps) {}

  /** The names of the networks that should have changed over by now. */
  get stalled(): string[] {
    const nowMs = this.deps.clock.monotonicMs()
    return [...this.beganAtMs].flatMap(([name, atMs]) => (nowMs - atMs > stalledAfterMs ? name : []))
  }

  /** Call it when the tables are applied. It looks again by itself while a step is open. */
  async update(pauseMs = pauseMinMs): Promise<void> {
    const { tables, encryption, clock } = this.deps
    this.timer?.cancel()
    const asked = [...tables.networks.values()].flatMap((table) => {
      const step = changeoverOf(presentOptionsOf(table.network))
      return step ? { table, text: describeChangeover(table.network.id, step) } : []
    })
    const names = asked.map(({ table }) => table.network.spec.name)
    this.beganAtMs = new Map(names.map((name) => [name, this.beganAtMs.get(name) ?? clock.monotonicMs()]))
    const reached = new Set(asked.length > 0 ? await encryption.listNodesWithHandshake().catch(() => []) : [])
    const isTaken = (table: ClusterNetwork): boolean =>
      tables.troublesOf(table.network.id).length === 0 && this.listOthers(table).every((id) => reached.has(id))
    const steps = asked.flatMap(({ table, text }) => (isTaken(table) ? text : []))
    if (this.isClosed) return
    if (steps.length < asked.length)
      this.timer = clock.setTimer(pauseMs, () => {
        void this.deps.exclusively(() => this.update(Math.min(2 * pauseMs, pauseMaxMs)))
      })
    if (steps.join() === this.steps.join()) return
    this.steps = steps
    this.deps.announce()
  }

  [Symbol.dispose](): void {
    this.isClosed = true
    this.timer?.cancel()
  }

  /** The nodes that this one sends the network's packets to, and that answer. The answers take the same tunnels. */
  private listOthers({ endpoints }: ClusterNetwork): string[] {
    const { tables, ownId } = this.deps
    return [...endpoints.values()].flatMap(({ nodeId }) =>
      nodeId === ownId() || tables.lost.has(nodeId) ? [] : nodeId,
    )
  }
}
