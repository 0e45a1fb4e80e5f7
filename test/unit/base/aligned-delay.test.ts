import { strict as assert } from 'node:assert'
import { alignedDelayMs } from '#base/clock.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('the delay before the next round of periodic work', () => {
  it('lets loops share their wake-ups, whenever they have begun, and makes none slower', async () => {
    const clock = new ManualClock(0)
    const wakeUps = new Set<number>()
    for (const periodMs of [2_000, 2_000, 2_000, 5_000, 5_000, 10_000, 30_000]) {
      await clock.advance(777)
      const round = (): void => {
        const delayMs = alignedDelayMs(clock, periodMs)
        assert.ok(delayMs >= periodMs / 2 && delayMs <= periodMs, `${delayMs} ms for a period of ${periodMs} ms`)
        wakeUps.add(clock.monotonicMs())
        clock.setTimer(delayMs, round)
      }
      round()
    }
    await clock.advance(60_000)
    wakeUps.clear()
    await clock.advance(60_000)
    assert.equal(wakeUps.size, 36)
  })

  it('adds no round after a timer that has fired early', () => {
    assert.equal(alignedDelayMs(new ManualClock(3_999.2), 2_000), 2_001)
  })
})
