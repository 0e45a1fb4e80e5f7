import { strict as assert } from 'node:assert'
import { getEventListeners, once } from 'node:events'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { TimeLimit } from '#base/clock.js'
import { timeoutSignal, unlessAborted } from '#base/abort.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'

describe('work with a signal', () => {
  const never = new Promise<never>(() => undefined)

  it('has its own outcome, and leaves no listener', async () => {
    const { signal } = new AbortController()
    assert.equal(await unlessAborted(Promise.resolve(1), signal), 1)
    await assert.rejects(unlessAborted(Promise.reject(new Error('failed')), signal), /failed/)
    assert.equal(getEventListeners(signal, 'abort').length, 0)
  })

  it('fails with the reason of the signal, even if it was aborted before', async () => {
    const abort = new AbortController()
    const waiting = assert.rejects(unlessAborted(never, abort.signal), /enough/)
    abort.abort(new Error('enough'))
    await waiting
    await assert.rejects(unlessAborted(never, abort.signal), /enough/)
  })

  it('fails at its time limit or with an outer signal, whichever comes first', async () => {
    const clock = new ManualClock()
    for (const outerFirst of [false, true]) {
      const outer = new AbortController()
      {
        const limit = new TimeLimit(clock, 1_000, () => new Error('too late'), outer.signal)
        const waiting = assert.rejects(unlessAborted(never, limit.signal), outerFirst ? /enough/ : /too late/)
        if (outerFirst) outer.abort(new Error('enough'))
        else await clock.advance(1_000)
        await waiting
        limit[Symbol.dispose]()
      }
      assert.equal(clock.pendingTimers, 0)
    }
  })
})

describe('a timeout that only a combined signal refers to', () => {
  it('outlives a garbage collection', async () => {
    const signal = AbortSignal.any([timeoutSignal(100)])
    const aborted = once(signal, 'abort')
    await nextTurn()
    setFlagsFromString('--expose-gc')
    runInNewContext('gc()')
    await aborted
    assert.equal((signal.reason as Error).name, 'TimeoutError')
  })
})
