import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { lossMsOf, periodMsOf } from '#model/data/copy-pace.js'
import type { VolumeStandby } from '#model/data/volume-standby.js'
import { stackLabel } from '#model/stacks/stack.js'
import { specOf } from '../../data/moves/fixture.js'
import { StandbyFixture } from './fixture.js'

describe('the standby copies of forty stacks on two hosts', function () {
  this.timeout(120_000)
  let standby: StandbyFixture
  before(async () => {
    standby = await StandbyFixture.start()
    for (const id of ['n2', 'n3']) await standby.swarm.setAvailability(id, 'pause')
    for (let count = 0; count < 40; count++) {
      const name = count === 0 ? 'shop' : `site${count}`
      const labels = { [stackLabel]: name, 'skep.snapshot': 'off', ...(count === 0 && { 'skep.failover': 'manual' }) }
      await standby.swarm.control.createService(specOf(name, { volumes: [name], labels }))
    }
    // A node is asked twice for this step.
    standby.stepsMs.set('receive', 1_000)
    await standby.pass(5_000)
    await standby.swarm.setAvailability('n2', 'active')
    await standby.pass(25_000)
  })
  after(() => standby[Symbol.asyncDispose]())

  const shop = (): VolumeStandby =>
    must(
      standby.records.find(({ isDefault }) => !isDefault),
      'it has asked',
    )
  const ageMsOf = ({ last }: VolumeStandby): number => standby.swarm.manager.clock.nowMs() - (last?.momentMs ?? 0)

  async function watch(forMs: number, check: () => void): Promise<void> {
    for (let leftMs = forMs; leftMs > 0; leftMs -= 2_000) await standby.pass(2_000).then(check)
  }

  it('take turns, so that none is a minute old', async () => {
    assert.equal(standby.records.length, 40)
    await standby.pass(40_000)
    await watch(60_000, () => {
      assert.ok(Math.max(...standby.records.map(ageMsOf)) < 60_000)
      assert.ok(ageMsOf(shop()) <= 13_000)
    })
  })

  it('come one at a time to a slow host, say their true period, and hold up no copy that was asked for', async () => {
    for (const { id, isDefault } of standby.records) if (isDefault) standby.transfersMs.set(id, 2_000)
    // The period is known once each has waited behind all others.
    await standby.pass(620_000)
    standby.asked.length = 0
    await watch(60_000, () => {
      assert.ok(ageMsOf(shop()) <= 13_000)
      for (const record of standby.records)
        assert.ok(ageMsOf(record) <= lossMsOf(record), `${ageMsOf(record)} ms, forecast ${lossMsOf(record)}`)
    })
    // On this busy host, the shop's rounds of 2 s come every 8 s.
    assert.equal(periodMsOf(shop()), 8_000)
    assert.equal(standby.asked.filter((one) => one === 'n1 capture').length, 8 + 10)
  })
})
