import { strict as assert } from 'node:assert'
import { nullLogger } from '#base/log.js'
import { DiskHealth } from '#node/disk-health.js'
import { QuorumLosses } from '#node/quorum-losses.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe("the health of a node's disk", () => {
  it('hangs after half a minute, is dead after two, and recovers with the one probe that it has started', async () => {
    const clock = new ManualClock()
    const answers: ((problem: undefined) => void)[] = []
    const states: string[] = []
    const disk: DiskHealth = new DiskHealth({
      dataRoot: '/data',
      probe: () => new Promise((resolve) => answers.push(resolve)),
      onChange: () => void states.push(`${disk.fault?.kind} ${disk.isDead}`),
      clock,
      log: nullLogger,
    })
    for (const [seconds, count] of [
      [25, 0],
      [10, 1],
      [80, 1],
      [10, 2],
    ] as const) {
      const checked = disk.check()
      await clock.advance(seconds * 1000)
      await checked
      assert.equal(states.length, count)
    }
    for (const answer of answers) answer(undefined)
    await clock.advance(1)
    assert.deepEqual(states, ['disk-hangs false', 'disk-hangs true', 'undefined false'])
    assert.deepEqual([answers.length, clock.pendingTimers], [1, 0])
  })
})

describe('the losses of the quorum', () => {
  it('are a problem from the third at any pace, without elections, announced reboots and the start', async () => {
    const clock = new ManualClock()
    const losses = new QuorumLosses(clock)
    const lose = async (seconds: number, isPlanned = false): Promise<boolean> => {
      losses.note(false, isPlanned)
      await clock.advance(seconds * 1000)
      losses.note(true, false)
      await clock.advance(3_600_000)
      return losses.flappingSinceMs !== undefined
    }
    const seen = [await lose(30), await lose(30), await lose(2), await lose(30, true), await lose(30), await lose(30)]
    assert.deepEqual(seen, [false, false, false, false, false, true])
    await clock.advance(24 * 3_600_000)
    assert.equal(losses.flappingSinceMs, undefined)
  })
})
