import { strict as assert } from 'node:assert'
import { WithheldTasks } from '#agent/network/primaries/withheld-tasks.js'
import { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import type { NodeId, ServiceId } from '#model/ids.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { clusterNetwork, endpointRow } from '#test/support/networks/network-rows.js'

describe('a node with the primary of three tasks', () => {
  let clock: ManualClock
  let tables: ClusterTables
  let withheld: WithheldTasks
  let isCutOff: boolean
  const receiveTables = (): void => {
    const rows = [1, 2, 3].map((n) => ({
      action: 'update' as const,
      endpoint: endpointRow('back', `t${n}`, `10.0.1.${n}`, {
        serviceId: 'db' as ServiceId,
        nodeId: `n${n}` as NodeId,
        ...(n === 1 ? { serving: true, role: 'primary' } : { serving: false, starting: true, role: 'replica' }),
      }),
    }))
    tables.apply('complete', [{ action: 'update', network: clusterNetwork('back') }, ...rows])
  }
  const lose = (...nodeIds: string[]): void => {
    tables.setLostNodes(new Set(nodeIds))
    withheld.review()
  }
  const backends = (): string[] => tables.backends('back', 'db').map(({ taskId }) => taskId)

  beforeEach(() => {
    ;[clock, tables, isCutOff] = [new ManualClock(), new ClusterTables(), false]
    withheld = new WithheldTasks({ tables, clock, isCutOff: () => isCutOff, apply: (ids) => tables.withhold(ids) })
    receiveTables()
  })

  it('follows its own check, whatever the managers send', () => {
    withheld.setFailing('t1', true)
    receiveTables()
    assert.deepEqual([backends(), tables.listRowsWithRole().filter(({ role }) => role === 'primary')], [[], []])
    withheld.setFailing('t1', false)
    assert.deepEqual(backends(), ['t1'])
  })

  it('keeps it without managers while most members answer', () => {
    isCutOff = true
    lose('n3')
    assert.deepEqual([backends(), clock.pendingTimers], [['t1'], 0])
  })

  it('gives it up once it has lost most members and the managers, until some time after they answer again', async () => {
    lose('n2', 'n3')
    assert.deepEqual(backends(), ['t1'])
    isCutOff = true
    await clock.advance(60_000)
    assert.deepEqual(backends(), [])
    lose()
    assert.deepEqual(backends(), [])
    await clock.advance(20_000)
    assert.deepEqual([backends(), clock.pendingTimers], [['t1'], 0])
  })
})
