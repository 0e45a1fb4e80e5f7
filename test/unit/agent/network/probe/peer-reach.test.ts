import { strict as assert } from 'node:assert'
import { PeerReach } from '#agent/network/probe/peer-reach.js'

describe('the data path of a node', () => {
  const miss = (reach: PeerReach, times: number, nowMs: number): void => {
    for (let i = 0; i < times; i++) reach.recordMiss(nowMs)
  }

  it('is in doubt after one unanswered probe, and lost after four in a row', () => {
    const reach = new PeerReach()
    miss(reach, 3, 0)
    assert.deepEqual([reach.isDoubtful, reach.silentSinceMs], [true, undefined])
    reach.recordAnswer(0)
    assert.deepEqual([reach.isDoubtful, reach.hasAnswered], [false, true])
    miss(reach, 4, 7)
    assert.deepEqual([reach.isDoubtful, reach.silentSinceMs], [false, 7])
  })

  it('is back after one answer, or after several if it was lost again soon', () => {
    const reach = new PeerReach()
    const answersUntilBack = (nowMs: number): number => {
      for (let n = 1; ; n++) {
        reach.recordAnswer(nowMs)
        if (reach.silentSinceMs === undefined) return n
        assert(reach.isDoubtful, 'it is probed again soon')
      }
    }
    const lostAt = (nowMs: number): number => {
      miss(reach, 4, nowMs)
      assert.equal(reach.silentSinceMs, nowMs)
      return answersUntilBack(nowMs)
    }
    reach.recordAnswer(0)
    assert.deepEqual([lostAt(100_000), lostAt(110_000), lostAt(120_000), lostAt(130_000)], [1, 3, 9, 9])
    assert.equal(lostAt(300_000), 1, 'one answer is enough again after a stable time')
  })

  it('is back only after answers in a row', () => {
    const reach = new PeerReach()
    reach.recordAnswer(0)
    for (const nowMs of [100_000, 101_000]) {
      miss(reach, 4, nowMs)
      reach.recordAnswer(nowMs)
    }
    reach.recordMiss(102_000)
    reach.recordAnswer(102_000)
    reach.recordAnswer(102_000)
    assert.notEqual(reach.silentSinceMs, undefined)
    reach.recordAnswer(102_000)
    assert.equal(reach.silentSinceMs, undefined)
  })
})
