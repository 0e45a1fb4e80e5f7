import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { History, historyMs } from '#manager/monitoring/usage/history.js'
import { ManualClock } from '../../../../support/clocks/manual-clock.js'

const valuesOf = (history: History, key = 'a'): number[] => must(history.read(key), 'the series exists').values

describe('the history of usage', () => {
  it('has the mean of each step, and gaps where nothing was recorded', () => {
    const clock = new ManualClock(0)
    const history = new History(clock, 1)
    for (const value of [1, 2, 6]) history.record('a', [value])
    clock.jump(30_000)
    history.record('a', [0])
    clock.jump(15_000)
    assert.deepEqual(valuesOf(history).slice(-5), [Number.NaN, 3, Number.NaN, 0, Number.NaN])
  })

  it('has no gaps between the rare readings of a large swarm, unless readings were missed', () => {
    const clock = new ManualClock(0)
    const history = new History(clock, 1)
    history.record('a', [1], 33_000)
    clock.jump(33_000)
    history.record('a', [2], 33_000)
    clock.jump(66_000)
    history.record('a', [3], 33_000)
    assert.deepEqual(valuesOf(history).slice(-7), [1, 2, 2, Number.NaN, Number.NaN, Number.NaN, 3])
  })

  it('keeps exactly an hour, and shows no point of the hour before', () => {
    const clock = new ManualClock(0)
    const history = new History(clock, 1)
    for (let point = 0; point < 300; point++, clock.jump(15_000)) history.record('a', [point])
    assert.deepEqual(valuesOf(history), [...Array.from({ length: 239 }, (_, at) => 61 + at), Number.NaN])
    clock.jump(historyMs - 45_000)
    history.record('a', [7])
    assert.deepEqual(valuesOf(history).filter(Number.isFinite), [298, 299, 7])
    clock.jump(historyMs)
    history.expire('a', false)
    assert.equal(history.read('a'), undefined)
  })

  it('gets coarser with the number of series, up to a limit, and reuses freed room', () => {
    const history = new History(new ManualClock(), 1)
    for (let n = 0; n <= 120_000; n++) history.record(String(n), [1])
    assert.deepEqual(
      [999, 1_000, 9_999, 10_000, 119_999, 120_000].map((n) => history.read(String(n))?.stepMs),
      [15_000, 60_000, 60_000, 300_000, 300_000, undefined],
    )
    history.expire('0', true)
    history.record('new', [1])
    assert.equal(history.read('new')?.stepMs, 15_000)
  })

  it('fills only its gaps from a manager with another clock and more figures', () => {
    const [clock, otherClock] = [new ManualClock(0), new ManualClock(900_000_000)]
    const [history, other] = [new History(clock, 1), new History(otherClock, 2)]
    other.record('a', [1, 10])
    otherClock.jump(15_000)
    other.record('a', [2, 20])
    history.record('a', [5])
    history.fillGaps(must(other.read('a'), 'the series exists'))
    assert.deepEqual(valuesOf(history).slice(-3), [Number.NaN, 1, 5])
  })
})
