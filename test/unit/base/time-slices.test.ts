import { strict as assert } from 'node:assert'
import { TimeSlices } from '#base/time-slices.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'

describe('time slices', () => {
  it('let work begin in order, and give the event loop a turn after 10 ms of it', async () => {
    const clock = new ManualClock()
    const slices = new TimeSlices(clock)
    const turns: number[][] = [[]]
    const work = async (tookMs: number): Promise<void> => {
      await slices.waitForTurn()
      // The time passes several promises later, as in a handler.
      for (let step = 0; step < 20; step++) await Promise.resolve()
      clock.jump(tookMs)
      turns.at(-1)?.push(tookMs)
    }
    let next = setImmediate(function nextTurn() {
      turns.push([])
      next = setImmediate(nextTurn)
    })
    await Promise.all([1, 2, 8, 30, 4, 5].map(work))
    clearImmediate(next)
    assert.deepEqual(turns, [[1, 2, 8], [30], [4, 5]])
  })
})
