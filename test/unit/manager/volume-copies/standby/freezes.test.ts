import { strict as assert } from 'node:assert'
import { freezeFaults } from '#manager/monitoring/problems/round-faults.js'
import { withIds } from '#manager/monitoring/problems/judge.js'
import { planEnds, planFaults, writeRow } from '#manager/monitoring/problems/rows.js'
import { standbyStatusOf, type StandbyStatus } from '#model/data/standby-status.js'
import type { Fault } from '#model/monitoring/problem.js'
import { StandbyFixture, twoCopies, withLabels } from './fixture.js'

const minuteMs = 60_000

describe('the freezes of a standby copy', () => {
  let standby: StandbyFixture
  const readStatus = (): StandbyStatus =>
    standbyStatusOf(standby.record, false, standby.swarm.manager.clock.nowMs()).status
  const listFaults = (): Fault[] => freezeFaults(standby.swarm.manager.store.view())
  const countCaptures = (): number => standby.asked.filter((one) => one === 'n1 capture').length

  beforeEach(async () => {
    standby = await StandbyFixture.start()
    await standby.deploy()
  })
  afterEach(() => standby[Symbol.asyncDispose]())

  it('are no problem below 2 % of the time, even with one long freeze', async () => {
    for (const pauseMs of [1_100, 20_000, 1_100, 1_100, 1_100, 1_100]) {
      standby.node('n1').pauseMs = pauseMs
      await standby.pass(minuteMs)
      assert.deepEqual([readStatus().LastFreezeSeconds, listFaults()], [pauseMs / 1000, []])
    }
  })

  it('are a problem above that, which its remedy ends', async () => {
    standby.node('n1').pauseMs = 1_500
    await standby.pass(6 * minuteMs)
    const [fault] = listFaults()
    assert.match(
      fault?.message ?? '',
      /volume data on \w+ freezes its tasks for 2\.5% of the time\. Each copy freezes them for 1\.50 s/,
    )
    const [, every = ''] = /skep\.copy-every=(\w+)/.exec(fault?.remedy ?? '') ?? []
    await standby.swarm.deploy('db', withLabels({ ...twoCopies, 'skep.copy-every': every }))
    await standby.pass(2_000)
    assert.deepEqual(listFaults(), [])
  })

  it('stay a problem while their node is down', async () => {
    const { store, clock } = standby.swarm.manager
    standby.node('n1').pauseMs = 1_500
    await standby.pass(6 * minuteMs)
    const rows = planFaults(store.view(), withIds(listFaults()), () => clock.nowMs(), clock.nowMs())
    await store.update((tx) => rows.forEach((row) => writeRow(tx, row)))
    await standby.setState('n1', 'down')
    assert.deepEqual([rows.length, planEnds(store.view(), withIds(listFaults()), new Map(), clock.nowMs())], [1, []])
  })

  it('wait for an hour after one ran into the limit, also under a new leader, or until the limit is raised', async () => {
    standby.node('n1').pauseMs = 40_000
    standby.asked.length = 0
    await standby.pass(3 * minuteMs)
    standby.replaceLeader()
    await standby.pass(3 * minuteMs)
    assert.deepEqual([countCaptures(), readStatus().State], [1, 'failed'])
    await standby.swarm.manager.pass(150 * minuteMs, minuteMs)
    assert.equal(countCaptures(), 2)
    standby.node('n1').pauseMaxMs = 60_000
    await standby.pass(40_000)
    assert.deepEqual([readStatus().State, standby.record.overrun], ['ok', undefined])
  }).timeout(60_000)
})
