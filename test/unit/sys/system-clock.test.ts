import { strict as assert } from 'node:assert'
import { followWallClock, systemClock } from '#sys/system-clock.js'

describe('the system clock', () => {
  let hostMs: number
  let monotonicMs: number
  let nowMs: () => number

  beforeEach(() => {
    hostMs = 1_700_000_000_000.25
    monotonicMs = 17.5
    nowMs = followWallClock({ wallMs: () => Math.floor(hostMs), monotonicMs: () => monotonicMs })
  })

  const pass = (ms: number): void => {
    hostMs += ms
    monotonicMs += ms
  }

  it('follows the host when its clock is set forward or back', () => {
    nowMs()
    for (const byMs of [86_400_000, -3_600_000, 2, -2]) {
      hostMs += byMs
      pass(10)
      assert.ok(Math.abs(nowMs() - hostMs) <= 1, `${nowMs()} instead of ${hostMs}`)
    }
  })

  it('distinguishes times within a millisecond, and never goes back by itself', () => {
    let last = nowMs()
    for (let i = 0; i < 5_000; i++) {
      pass(0.125)
      const next = nowMs()
      assert.ok(next > last, `${next} after ${last}`)
      last = next
    }
  })

  it('slows down with the clock of the host, but does not go back', () => {
    let last = nowMs()
    for (let i = 0; i < 5_000; i++) {
      hostMs += 0.125
      monotonicMs += 0.1251
      const next = nowMs()
      assert.ok(next > last - 0.001 && Math.abs(next - hostMs) <= 1, `${next} after ${last}`)
      last = next
    }
  })

  it('is the clock of this machine', () => {
    const [beforeMs, readMs, afterMs] = [Date.now(), systemClock.nowMs(), Date.now()]
    assert.ok(readMs > beforeMs - 100 && readMs < afterMs + 100)
  })
})
