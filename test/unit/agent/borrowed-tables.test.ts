import { strict as assert } from 'node:assert'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BorrowedTables, type TableHashes } from '#agent/borrowed-tables.js'
import { ClusterTables, type TableRow } from '#agent/network/tables/cluster-tables.js'
import { must } from '#base/assert.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { httpNetworkName, internalLabel } from '#model/http/http-network.js'
import type { NodeId, ServiceId } from '#model/ids.js'
import { httpSettingsKey } from '#model/networks/network-table.js'
import { maintenanceKeyPrefix } from '#model/stacks/stack-maintenance.js'
import { connectedStreams } from '#sys/connected-streams.js'
import { HostPeers } from '#wire/peer/peers.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'
import { eventually } from '#test/support/eventually.js'
import { clusterNetwork, endpointRow, serviceRow } from '#test/support/networks/network-rows.js'

const network = clusterNetwork('net', { name: httpNetworkName, labels: { [internalLabel]: 'true' } })
const httpRow = (key: string, value: string): TableRow => ({
  action: 'update',
  http: { networkId: network.id, key, value },
})
const peerRow = (id: string): TableRow => ({
  action: 'update',
  peer: { nodeId: id as NodeId, hostname: id, address: id },
})
const taskRow = (id: string, address: string): TableRow => ({
  action: 'update',
  endpoint: endpointRow('net', id, address, { serviceId: 'web' as ServiceId, nodeId: 'n2' as NodeId }),
})
const sent: TableRow[] = [
  ...['n1', 'n2'].map(peerRow),
  { action: 'update', network },
  { action: 'update', service: serviceRow('net', 'web', '', { http: { label: 'a.test=80', createdAtMs: 0 } }) },
  httpRow(httpSettingsKey, '{}'),
  httpRow('certificate/a.test', 'PRIVATE KEY'),
  taskRow('t1', '10.0.1.1'),
  taskRow('t2', '10.0.1.2'),
]

describe('the tables of a node that starts without a manager', () => {
  let folder: string
  let clock: ManualClock
  let disk: MemoryKeyValue
  let lender: ReturnType<typeof startNode>
  let loans: number

  function startNode(nodeId: string, records = new MemoryKeyValue()) {
    const [tables, peers] = [new ClusterTables(), new HostPeers()]
    peers.useClient({
      open: async ({ service, request }, signal) => {
        const [ours, theirs] = connectedStreams()
        const handler = must(lender.peers.findHandler(service), 'it lends')
        await Promise.resolve(handler({ nodeId, request, signal, accept: () => theirs })).finally(() => loans++)
        return ours
      },
    })
    const borrowed = new BorrowedTables({
      ...{ tables, peers, clock, rng: seededRng(1), log: nullLogger },
      records: records.bucket('hashes'),
      markPath: join(folder, nodeId),
      apply: async (rows) => void tables.apply('borrowed', rows),
    })
    borrowed.begin(nodeId)
    return { tables, peers, borrowed }
  }

  /** Returns the tables that n1 gets after its boot, once the lender has these changes. */
  async function boot(...changes: TableRow[]): Promise<ClusterTables> {
    lender.tables.apply('incremental', changes)
    rmSync(join(folder, 'n1'))
    const { tables } = startNode('n1', disk)
    await clock.advance(10_000)
    await eventually('it has its answer', () => loans > 0 && (tables.isBorrowed || clock.pendingTimers > 0))
    await clock.advance(0)
    return tables
  }

  beforeEach(async () => {
    ;[folder, clock, disk, loans] = [
      mkdtempSync(join(tmpdir(), 'skep-tables-')),
      new ManualClock(),
      new MemoryKeyValue(),
      0,
    ]
    lender = startNode('n2')
    const first = startNode('n1', disk)
    for (const { tables } of [lender, first]) tables.apply('complete', sent)
    first.borrowed.saveSoon()
    await clock.advance(2_000)
    await eventually('it has stored them', () => existsSync(join(folder, 'n1')) && disk.bucket('hashes').get('last'))
    first.borrowed.end()
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  it('come from another node, with the keys that its disk lacks', async () => {
    assert.doesNotMatch(JSON.stringify(disk.bucket<TableHashes>('hashes').list()), /PRIVATE/)
    const { http, isComplete } = await boot()
    assert.deepEqual(
      [http?.httpRows.get('certificate/a.test'), http?.endpoints.size, isComplete],
      ['PRIVATE KEY', 2, false],
    )
  })

  it('lack each row that no leader has sent to it', async () => {
    const { http, peers } = await boot(taskRow('t2', '10.0.1.9'), taskRow('t3', '10.0.1.3'), peerRow('n3'))
    assert.deepEqual([...(http?.endpoints.keys() ?? []), ...peers.keys()], ['t1', 'n1', 'n2'])
  })

  it('have no route past a new maintenance page', async () => {
    assert.equal((await boot(httpRow(`${maintenanceKeyPrefix}shop`, '{}'))).http, undefined)
  })

  it('are refused to a node that was removed', async () => {
    assert.equal((await boot({ ...peerRow('n1'), action: 'remove' })).networks.size, 0)
  })

  it('are not borrowed after a restart of only its daemon', async () => {
    startNode('n1', disk)
    await clock.advance(60_000)
    assert.equal(loans, 0)
  })
})
