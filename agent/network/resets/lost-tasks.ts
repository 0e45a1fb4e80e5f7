import type { NetworkEndpoint } from '#model/networks/network-table.js'
import type { ClusterTables } from '../tables/cluster-tables.js'

/**
 * Finds the tasks that are lost with their node, and so cannot close their connections. Neither sign proves that alone: a
 * node is silent on the data path during a blip, and down while only its daemon is dead. So a task is lost if
 *
 * - its node is down and silent,
 * - its node is down and another task has taken its place, or
 * - it has ended, and its node has been down or silent, as after a power cut with a quick boot.
 */
export class LostTasks {
  /** The rows of tasks whose node has been down or silent, with the state in which they were last found lost. */
  private readonly doubtful = new Map<string, { row: NetworkEndpoint; foundAs?: string | undefined }>()
  private silentNodes = ''

  constructor(private readonly tables: ClusterTables) {}

  /**
   * Returns the tasks that were lost since the last call. A lost task is returned again whenever its state changes, as when
   * it is replaced or ends, because clients may have reconnected to it.
   */
  findNew(areTablesNew: boolean): NetworkEndpoint[] {
    const { tables } = this
    for (const row of [...tables.listRowsOfDownNodes(), ...this.listNewlySilent(areTablesNew)]) {
      const key = `${row.networkId} ${row.taskId}`
      if (!this.doubtful.has(key)) this.doubtful.set(key, { row })
    }
    const found: NetworkEndpoint[] = []
    for (const [key, entry] of this.doubtful) {
      const row = tables.networks.get(entry.row.networkId)?.endpoints.get(entry.row.taskId)
      if (!row) this.doubtful.delete(key)
      const state = row ? this.describeLoss(row) : 'ended'
      if (state !== undefined && state !== entry.foundAs) found.push(entry.row)
      entry.foundAs = state
    }
    return found
  }

  /** Undefined unless the task is lost. */
  private describeLoss({ nodeDown, nodeId, serving }: NetworkEndpoint): string | undefined {
    const isLost = nodeDown === 'replaced' || (nodeDown !== undefined && this.tables.lost.has(nodeId))
    return isLost ? `${nodeDown} ${serving}` : undefined
  }

  /** This reads all rows, which is too slow for every update. */
  private listNewlySilent(areTablesNew: boolean): NetworkEndpoint[] {
    const { lost, networks } = this.tables
    const before = this.silentNodes
    this.silentNodes = [...lost].join()
    if (lost.size === 0 || (before === this.silentNodes && !areTablesNew)) return []
    return [...networks.values()].flatMap(({ endpoints }) =>
      [...endpoints.values()].filter(({ nodeId }) => lost.has(nodeId)),
    )
  }
}
