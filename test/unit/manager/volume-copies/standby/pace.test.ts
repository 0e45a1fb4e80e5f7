import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { freezeFaults } from '#manager/monitoring/problems/round-faults.js'
import { lossMsOf, paceAfter, periodMsOf } from '#model/data/copy-pace.js'
import { standbyStatusOf } from '#model/data/standby-status.js'
import type { CopyPace, StandbyCopy } from '#model/data/volume-standby.js'
import { StandbyFixture, twoCopies, withLabels } from './fixture.js'

describe('the period of standby copies after some rounds', () => {
  const [cheap, costly] = [
    { roundMs: 1_000, pauseMs: 100, lagMs: 700 },
    { roundMs: 9_500, pauseMs: 2_000, lagMs: 6_000 },
  ]
  function figuresAfter(rounds: Parameters<typeof paceAfter>[1][], isPaced = true): number[] {
    const pace = rounds.reduce<CopyPace | undefined>(paceAfter, undefined)
    const record = { everyMs: 10_000, isPaced, last: { pace } as StandbyCopy }
    return [periodMsOf(record), lossMsOf(record)]
  }

  it('is the shortest after the first two, and after a single costly one', () => {
    assert.deepEqual(figuresAfter([costly, costly, cheap]), [10_000, 11_000])
    assert.deepEqual(figuresAfter([costly, costly]), [15_000, 21_000])
    assert.deepEqual(figuresAfter([cheap, cheap, cheap, costly]), [15_000, 21_000])
  })

  it('pays for each round that is costly again, up to a minute, unless a label gives it', () => {
    assert.deepEqual(figuresAfter([costly, costly, costly]), [60_000, 66_000])
    assert.deepEqual(figuresAfter([cheap, costly, cheap, costly]), [60_000, 66_000])
    assert.deepEqual(figuresAfter([costly, costly, costly], false), [15_000, 21_000])
  })

  it('pays for the time of a round only as far as the host has nothing to spare', () => {
    const periodAt = (busyShare: number): number | undefined =>
      figuresAfter(Array.from({ length: 4 }, () => ({ roundMs: 4_600, pauseMs: 100, lagMs: 3_000, busyShare })))[0]
    assert.deepEqual([0.2, 0.5, 0.6, 0.8, 1].map(periodAt), [10_000, 10_000, 17_000, 47_000, 47_000])
  })
})

describe('the rounds of x-failover', () => {
  let standby: StandbyFixture
  const labels = { 'skep.failover': 'auto' }
  beforeEach(async () => void (standby = await StandbyFixture.start()))
  afterEach(() => standby[Symbol.asyncDispose]())

  /** Makes each capture freeze the tasks for 6 s. */
  function slowDown(): void {
    standby.node('n1').pauseMs = 6_000
    standby.stepsMs.set('capture', 6_000)
  }

  async function countRounds(forMs: number): Promise<number> {
    standby.asked.length = 0
    await standby.pass(forMs)
    return standby.asked.filter((one) => one === 'n1 capture').length
  }

  it('come less often while they are costly, also under a new leader, and are not overdue for that', async () => {
    await standby.deploy({ ...withLabels({}), labels })
    assert.equal(await countRounds(30_000), 6)
    slowDown()
    await standby.pass(40_000)
    standby.replaceLeader()
    assert.equal(await countRounds(120_000), 2)
    const { store, clock } = standby.swarm.manager
    const { State, Every } = standbyStatusOf(standby.record, false, clock.nowMs()).status
    assert.deepEqual([State, Every, freezeFaults(store.view())], ['ok', '1m', []])
    assert.ok(!standby.events.includes('overdue'))

    standby.stepsMs.clear()
    await standby.pass(80_000)
    assert.equal(await countRounds(30_000), 6)
  }).timeout(60_000)

  it('keep their pace on a host with room to spare, and give way when it gets busy', async () => {
    await standby.deploy({ ...withLabels({}), labels })
    standby.node('n1').busyShare = 0.3
    standby.stepsMs.set('capture', 6_000)
    await standby.pass(40_000)
    assert.equal(periodMsOf(standby.record), 9_000)
    standby.node('n1').busyShare = 0.9
    await standby.pass(30_000)
    assert.equal(periodMsOf(standby.record), 60_000)
  }).timeout(60_000)

  it('are overdue if each takes minutes', async () => {
    await standby.deploy({ ...withLabels({}), labels })
    const last = must(standby.record.last, 'it has a copy')
    const slow = { ...standby.record, last: { ...last, pace: { roundMs: 200_000, lagMs: 100_000, costsMs: [] } } }
    assert.equal(standbyStatusOf(slow, false, last.momentMs + 180_000).status.State, 'overdue')
  }).timeout(60_000)

  it('copy a new volume of the stack at once, also while they come seldom', async () => {
    const inShop = { ...labels, 'com.docker.stack.namespace': 'shop', 'skep.snapshot': 'off' }
    await standby.deploy({ ...withLabels({}), labels: inShop })
    slowDown()
    await standby.pass(40_000)
    await standby.swarm.deploy('web', { ...withLabels({}, ['files']), labels: inShop })
    await standby.pass(15_000)
    assert.deepEqual(standby.record.last?.volumes, ['data', 'files'])
  }).timeout(60_000)

  it('keep their pace beside the long rounds of two large stacks', async () => {
    for (const name of ['large1', 'large2', 'small'])
      await standby.swarm.deploy(name, withLabels({ ...twoCopies, 'skep.copy-every': '10s' }, [name]))
    await standby.pass(35_000)
    for (const { id, volumes } of standby.records) if (volumes[0] !== 'small') standby.transfersMs.set(id, 20_000)
    await standby.pass(70_000)
    const moments = new Set<number | undefined>()
    standby.onStep = () => moments.add(standby.records.find(({ volumes }) => volumes[0] === 'small')?.last?.momentMs)
    await standby.pass(60_000)
    assert.ok(moments.size >= 6, `${moments.size} copies in a minute`)
  }).timeout(60_000)

  it('keep the period of a label', async () => {
    await standby.deploy({ ...withLabels({ ...twoCopies, 'skep.copy-every': '20s' }), labels })
    slowDown()
    assert.equal(await countRounds(120_000), 6)
  }).timeout(60_000)
})
