import { strict as assert } from 'node:assert'
import type { Clock } from '#base/clock.js'
import { Heartbeats } from '#manager/dispatcher/heartbeats.js'
import { systemRng } from '#sys/system-rng.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('the deadlines of heartbeats', () => {
  function start() {
    const clock = new ManualClock()
    const seen = { sweeps: 0, expired: [] as string[] }
    const counting: Clock = {
      nowMs: () => clock.nowMs(),
      monotonicMs: () => clock.monotonicMs(),
      setTimer: (delayMs, callback) =>
        clock.setTimer(delayMs, () => {
          seen.sweeps++
          callback()
        }),
    }
    const onExpired = (id: string): void => void seen.expired.push(id)
    const heartbeats = new Heartbeats(counting, systemRng, { periodMs: () => 5_000, missedMax: 3, onExpired })
    heartbeats.start()
    return { clock, heartbeats, seen }
  }

  it('are swept every 2 s while the nodes report', async () => {
    const { clock, heartbeats, seen } = start()
    for (let beat = 0; beat < 15; beat++) {
      heartbeats.beat('n1')
      await clock.advance(4_000)
    }
    assert.deepEqual(seen, { sweeps: 31, expired: [] })
  })

  it('expire within a tenth of the period, also if they were set during a rest', async () => {
    for (const withinMs of [0, 300, 7_100, 14_100]) {
      const { clock, heartbeats, seen } = start()
      await clock.advance(4_100)
      heartbeats.expect('n1', withinMs)
      await clock.advance(withinMs)
      assert.deepEqual(seen.expired, [])
      await clock.advance(500)
      assert.deepEqual(seen.expired, ['n1'], `${withinMs} ms`)
    }
  })

  it('leave time to read the heartbeats after a freeze of any length', async () => {
    for (let frozenMs = 1_000; frozenMs < 20_000; frozenMs += 1_100) {
      const { clock, heartbeats, seen } = start()
      await clock.advance(4_000)
      heartbeats.expect('n1', 7_100)
      clock.jump(frozenMs)
      await clock.advance(2_000)
      assert.deepEqual(seen.expired, [], `${frozenMs} ms`)
    }
  })
})
