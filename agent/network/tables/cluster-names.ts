import { clusterScope } from './cluster-scope.js'
import { ClusterTables, type TableRow } from './cluster-tables.js'
import { localScope, type NameScope } from '#engine/network/dns/names.js'
import type { OverlayNames } from '#engine/network/dns/overlay-names.js'

/** The managers' tables as a record. After an upgrade a newer release reads it, so fields may only be added. */
interface SavedTables {
  rows: TableRow[]
  /** The nodes that did not answer on the data path. */
  lost: string[]
}

/** Gives the engine's name server the names of services and tasks from the managers' tables. */
export class ClusterNames implements OverlayNames {
  constructor(private readonly tables = new ClusterTables()) {}

  get isComplete(): boolean {
    return this.tables.isComplete
  }

  scopeOf(networkId: string): NameScope | undefined {
    const table = this.tables.networks.get(networkId)
    // Tasks cannot reach each other on the ingress network, so it has no names, as in Docker.
    if (table?.network.spec.ingress) return localScope(table.network.spec.name, [])
    return table && clusterScope(table)
  }

  watch(onChange: () => void): void {
    this.tables.onChange = onChange
  }

  toRecord(networkIds: readonly string[]): SavedTables {
    const rows = networkIds.flatMap((id): TableRow[] => {
      const table = this.tables.networks.get(id)
      if (!table) return []
      return [
        { action: 'update', network: table.network },
        ...[...table.services.values()].map((service): TableRow => ({ action: 'update', service })),
        ...[...table.endpoints.values()].map((endpoint): TableRow => ({ action: 'update', endpoint })),
      ]
    })
    return { rows, lost: [...this.tables.lost] }
  }

  fromRecord({ rows = [], lost = [] }: Partial<SavedTables> = {}): ClusterNames {
    const tables = new ClusterTables()
    tables.apply('complete', rows)
    tables.setLostNodes(new Set(lost))
    return new ClusterNames(tables)
  }
}
