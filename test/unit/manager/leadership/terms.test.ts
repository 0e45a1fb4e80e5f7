import { strict as assert } from 'node:assert'
import { unavailable } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { followTerms } from '#manager/leadership/terms.js'
import type { Leadership } from '#manager/raft/node-types.js'
import { ManualClock, settle } from '../../../support/clocks/manual-clock.js'

function setUp() {
  const clock = new ManualClock()
  const ended = new AbortController()
  const calls: string[] = []
  const held: (() => void)[] = []
  let listener: (leadership: Leadership) => void = () => undefined
  let now: Leadership = { isLeader: false, term: 1, leader: undefined }
  const behaviour = { failures: 0, hold: false }
  followTerms({
    node: {
      get isLeader() {
        return now.isLeader
      },
      status: () => ({ term: now.term }),
      onLeadership: (given) => {
        listener = given
        return () => undefined
      },
    },
    prepare: async () => {
      calls.push('prepare')
      if (behaviour.failures-- > 0) throw unavailable('a change made just before was refused')
    },
    lead: async () => {
      calls.push('lead')
      if (behaviour.hold) await new Promise<void>((resolve) => held.push(resolve))
    },
    resign: async () => void calls.push('resign'),
    ready: () => void calls.push('ready'),
    signal: ended.signal,
    clock,
    rng: seededRng(1),
    log: nullLogger,
  })
  const become = async (isLeader: boolean, term: number): Promise<void> => {
    now = { isLeader, term, leader: undefined }
    listener(now)
    await settle()
  }
  return { clock, ended, calls, held, behaviour, become }
}

describe('the terms of a leader', () => {
  it('start with the preparation of the store, and end with the resignation', async () => {
    const { calls, become } = setUp()
    await become(true, 2)
    await become(false, 3)
    assert.deepEqual(calls, ['prepare', 'lead', 'ready', 'resign'])
  })

  it('are retried while the preparation fails', async () => {
    const { calls, behaviour, clock, become } = setUp()
    behaviour.failures = 3
    await become(true, 2)
    assert.deepEqual(calls, ['prepare'])
    await clock.advance(60_000)
    assert.deepEqual(calls, ['prepare', 'prepare', 'prepare', 'prepare', 'lead', 'ready'])
  })

  it('are not retried once they are over or the manager has stopped', async () => {
    for (const end of ['term', 'manager'] as const) {
      const { calls, behaviour, clock, ended, become } = setUp()
      behaviour.failures = Infinity
      await become(true, 2)
      if (end === 'term') await become(false, 3)
      else ended.abort()
      const before = calls.length
      await clock.advance(60_000)
      assert.deepEqual([calls.length, clock.pendingTimers], [before, 0])
    }
  })

  it('do not make the manager ready if they end while the loops start', async () => {
    const { calls, behaviour, held, become } = setUp()
    behaviour.hold = true
    await become(true, 2)
    await become(false, 3)
    await become(true, 4)
    held[0]?.()
    await settle()
    assert.deepEqual(calls, ['prepare', 'lead', 'resign', 'prepare', 'lead'])
    held[1]?.()
    await settle()
    assert.equal(calls.at(-1), 'ready')
  })
})
