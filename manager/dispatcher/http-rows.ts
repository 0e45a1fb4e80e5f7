import { httpSettingsOf } from '#model/http/http-settings.js'
import { drainedRowKey, httpSettingsKey } from '#model/networks/network-table.js'
import { Availability, type Node } from '#model/node.js'
import { isRebooting } from '#model/hosts/reboot.js'
import { maintenanceKeyPrefix } from '#model/stacks/stack-maintenance.js'
import { maintenanceRowOf } from '../stacks/rules/maintenance.js'
import type { ReadTx, StoreEvent } from '../store/store.js'
import { canaryRows } from './http-canary-rows.js'
import { certificateRows, thumbprintRows, userRows } from './http-secret-rows.js'

/** Makes one kind of the rows that each node's proxy needs besides routes and tasks. Keys begin with the kind. */
export interface HttpRowSource {
  /** All rows, as key and value. Called when the swarm gets its first route, and by a new leader. */
  all(tx: ReadTx): Iterable<readonly [key: string, value: string]>
  /**
   * The rows that the event may have changed, as `tx` has them, with `undefined` for a row that is gone. Called for
   * each event while the swarm has routes, so it has to be fast. Equal values are not sent again.
   */
  changed(tx: ReadTx, event: StoreEvent): Iterable<readonly [key: string, value: string | undefined]>
}

/** The settings of the certificate authority stay on the managers. */
const settingsRows: HttpRowSource = {
  all: (tx) =>
    tx.list('cluster').map(({ spec }) => {
      const { httpPort, httpsPort, trustedProxies, proxyProtocolSources, headerBytesMax } = httpSettingsOf(spec)
      return [
        httpSettingsKey,
        JSON.stringify({ httpPort, httpsPort, trustedProxies, proxyProtocolSources, headerBytesMax }),
      ]
    }),
  changed: (tx, event) => (event.table === 'cluster' ? settingsRows.all(tx) : []),
}

const isDrained = (node: Node | undefined): boolean =>
  node?.spec.availability === Availability.drain || isRebooting(node)

const drainedRows: HttpRowSource = {
  all: (tx) =>
    tx
      .list('node')
      .filter(isDrained)
      .map(({ id }) => [drainedRowKey(id), 'true']),
  changed(tx, event) {
    if (event.table !== 'node') return []
    const { id } = event.object
    return [[drainedRowKey(id), isDrained(tx.get('node', id)) ? 'true' : undefined]]
  },
}

const maintenanceRows: HttpRowSource = {
  *all(tx) {
    for (const id of new Set([...tx.list('stackGrants'), ...tx.list('stackRestore')].map((row) => row.id))) {
      const row = maintenanceRowOf(tx, id)
      if (row !== undefined) yield [maintenanceKeyPrefix + id, row]
    }
  },
  changed: (tx, { table, object }) =>
    table === 'stackGrants' || table === 'stackRestore'
      ? [[maintenanceKeyPrefix + object.id, maintenanceRowOf(tx, object.id)]]
      : [],
}

export const httpRowSources: readonly HttpRowSource[] = [
  settingsRows,
  drainedRows,
  maintenanceRows,
  canaryRows,
  certificateRows,
  thumbprintRows,
  userRows,
]
