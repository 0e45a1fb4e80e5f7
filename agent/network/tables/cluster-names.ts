import { EncodedList, encodeItems, type EncodedItems } from '#base/json-parts.js'
import { clusterScope } from './cluster-scope.js'
import { ClusterTables, type ClusterNetwork, type TableRow } from './cluster-tables.js'
import { localScope, type NameScope } from '#engine/network/dns/names.js'
import type { OverlayNames, OwnNames } from '#engine/network/dns/overlay-names.js'

/** The managers' tables as a record. After an upgrade a newer release reads it, so fields may only be added. */
interface SavedTables {
  rows: TableRow[]
  /** The nodes that did not answer on the data path. */
  lost: string[]
}

/** Gives the engine's name server the names of services and tasks from the managers' tables. */
export class ClusterNames implements OverlayNames {
  private readonly encoded = new WeakMap<ClusterNetwork, { version: number; rows: EncodedItems }>()

  constructor(private readonly tables = new ClusterTables()) {}

  get isComplete(): boolean {
    return this.tables.isComplete
  }

  scopeOf(networkId: string, asker?: string, own?: OwnNames): NameScope | undefined {
    const table = this.tables.networks.get(networkId)
    // Tasks cannot reach each other on the ingress network, so it has no names, as in Docker.
    if (table?.network.spec.ingress) return localScope(table.network.spec.name, [])
    return table && clusterScope(table, asker, own)
  }

  watch(onChange: () => void): void {
    this.tables.onChange = onChange
  }

  toRecord(networkIds: readonly string[]): Omit<SavedTables, 'rows'> & { rows: EncodedList } {
    const tables = networkIds.flatMap((id) => this.tables.networks.get(id) ?? [])
    return { rows: new EncodedList(tables.map((table) => this.encode(table))), lost: [...this.tables.lost] }
  }

  fromRecord({ rows = [], lost = [] }: Partial<SavedTables> = {}): ClusterNames {
    const tables = new ClusterTables()
    tables.apply('complete', rows)
    tables.setLostNodes(new Set(lost))
    return new ClusterNames(tables)
  }

  private encode(table: ClusterNetwork): EncodedItems {
    const { network, services, endpoints, version } = table
    const known = this.encoded.get(table)
    if (known?.version === version) return known.rows
    const named = network.spec.ingress
      ? []
      : [
          ...[...services.values()].map((service): TableRow => ({ action: 'update', service })),
          ...[...endpoints.values()].map((endpoint): TableRow => ({ action: 'update', endpoint })),
        ]
    const rows = encodeItems([{ action: 'update', network } satisfies TableRow, ...named])
    this.encoded.set(table, { version, rows })
    return rows
  }
}
