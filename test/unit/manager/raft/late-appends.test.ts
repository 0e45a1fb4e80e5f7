import { strict as assert } from 'node:assert'
import { LateAppends } from '#manager/raft/late-appends.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('what a Raft leader holds back', () => {
  /** The virtual milliseconds until it is sent, while an entry is committed in each of the first `busyMs`. */
  async function sentAfterMs(busyMs: number): Promise<number> {
    const clock = new ManualClock()
    const raft = { holdsBack: true, committed: 0 }
    let isSent = false
    const late = new LateAppends(raft, clock, () => (isSent = true))
    let ms = 0
    for (; !isSent && ms < 1_000; ms++) {
      late.check()
      if (ms < busyMs) raft.committed++
      await clock.advance(1)
    }
    return ms
  }

  it('is sent soon when nothing is committed, and later while the commits go on', async () => {
    assert.deepEqual([await sentAfterMs(0), await sentAfterMs(1), await sentAfterMs(1_000)], [5, 10, 25])
  })
})
