import { strict as assert } from 'node:assert'
import { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import { OutOfReach } from '#agent/network/tables/out-of-reach.js'
import type { NodeId, ServiceId } from '#model/ids.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { clusterNetwork, endpointRow } from '#test/support/networks/network-rows.js'

describe('the tasks to which a node leads no visitor', () => {
  async function review(facts: { isCutOff: boolean; isLost: boolean; kernelAnswers: boolean; endedId?: string }) {
    const [clock, tables] = [new ManualClock(), new ClusterTables()]
    const rows = [1, 2].map((n) => ({
      action: 'update' as const,
      endpoint: endpointRow('in', `t${n}`, `10.0.1.${n}`, { serviceId: 'web' as ServiceId, nodeId: `n${n}` as NodeId }),
    }))
    tables.apply('complete', [{ action: 'update', network: clusterNetwork('in', { ingress: true }) }, ...rows])
    tables.setLostNodes(new Set(facts.isLost ? ['n2'] : []))
    const outOfReach = new OutOfReach({
      tables,
      clock,
      isCutOff: () => facts.isCutOff,
      hasEnded: ({ taskId }) => taskId === facts.endedId,
      probeHost: () => Promise.resolve(facts.kernelAnswers),
      apply: (taskIds) => tables.setOutOfReach(taskIds),
    })
    const pass = async (): Promise<string[]> => {
      for (let step = 0; step < 14; step++) await clock.advance(500)
      return [...tables.outOfReach]
    }
    outOfReach.review()
    return { taskIds: await pass(), pass, clock }
  }

  it('are none if it only lacks a manager, and that costs no timer', async () => {
    const { taskIds, clock } = await review({ isCutOff: true, isLost: false, kernelAnswers: false })
    assert.deepEqual([taskIds, clock.pendingTimers], [[], 0])
  })

  it('are none while it has a manager, which corrects its tables', async () => {
    assert.deepEqual((await review({ isCutOff: false, isLost: true, kernelAnswers: false, endedId: 't1' })).taskIds, [])
  })

  it('are those of a silent host, until its kernel answers', async () => {
    const facts = { isCutOff: true, isLost: true, kernelAnswers: false }
    const { taskIds, pass } = await review(facts)
    facts.kernelAnswers = true
    assert.deepEqual([taskIds, await pass()], [['t2'], []])
  })

  it('are those that have ended, until it has a manager', async () => {
    const facts = { isCutOff: true, isLost: false, kernelAnswers: true, endedId: 't1' }
    const { taskIds, pass, clock } = await review(facts)
    facts.isCutOff = false
    assert.deepEqual([taskIds, await pass(), clock.pendingTimers], [['t1'], [], 0])
  })
})
