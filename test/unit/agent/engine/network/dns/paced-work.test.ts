import { strict as assert } from 'node:assert'
import { PacedWork } from '#engine/network/dns/paced-work.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('paced work', () => {
  it('runs soon after a quiet time, and then pauses in proportion to its duration', async () => {
    const clock = new ManualClock()
    let runs = 0
    const slowWork = (): void => {
      runs++
      clock.jump(10)
    }
    const work = new PacedWork(clock, slowWork, (thrown) => assert.ifError(thrown))
    work.request()
    work.request()
    await clock.advance(35)
    assert.equal(runs, 1)
    work.request()
    await clock.advance(199)
    assert.equal(runs, 1)
    await clock.advance(11)
    assert.equal(runs, 2)
    work.request()
    work.end()
    work.request()
    assert.deepEqual([runs, clock.pendingTimers], [3, 0])
  })

  it('is retried until it succeeds, and its failure is reported once', async () => {
    const clock = new ManualClock()
    const failures: unknown[] = []
    let runs = 0
    const failThrice = (): void => {
      if (++runs <= 3) throw new Error('no space')
    }
    new PacedWork(clock, failThrice, (thrown) => failures.push(thrown)).request()
    await clock.advance(60_000)
    assert.deepEqual([runs, failures.map(String)], [4, ['Error: no space']])
  })
})
