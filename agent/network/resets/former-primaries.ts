import type { NetworkEndpoint } from '#model/networks/network-table.js'
import type { ClusterTables } from '../tables/cluster-tables.js'

/** Finds the tasks that are no longer the primary of their service. */
export class FormerPrimaries {
  /** The rows of the primaries at the last update. */
  private primaries: readonly NetworkEndpoint[] = []

  constructor(private readonly tables: ClusterTables) {}

  /**
   * Returns the tasks that have stopped being a primary since the last call. If the tables are new, any replica may have
   * been the primary meanwhile.
   */
  findNew(areTablesNew: boolean): NetworkEndpoint[] {
    const rows = this.tables.listRowsWithRole()
    const earlier = [...this.primaries, ...(areTablesNew ? rows : [])]
    this.primaries = rows.filter(({ role }) => role === 'primary')
    return this.withoutPrimaries(earlier)
  }

  /** By addresses, because a slot's next task may have the same. */
  withoutPrimaries(rows: readonly NetworkEndpoint[]): NetworkEndpoint[] {
    const placeOf = ({ networkId, addresses }: NetworkEndpoint): string => `${networkId} ${addresses[0]}`
    const places = new Set(this.primaries.map(placeOf))
    return rows.filter((row) => !places.has(placeOf(row)))
  }
}
