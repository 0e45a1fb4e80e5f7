import { strict as assert } from 'node:assert'
import { EventEmitter } from 'node:events'
import { ErrorBoundary } from '#base/error-boundary.js'
import { ManualClock, settle } from '#test/support/clocks/manual-clock.js'

describe('an error boundary', () => {
  let failures: string[]
  let boundary: ErrorBoundary
  const fail = (what: string) => (): never => {
    throw new Error(what)
  }
  beforeEach(() => {
    failures = []
    boundary = new ErrorBoundary((err) => failures.push((err as Error).message))
  })

  it('catches what a callback throws or rejects with', async () => {
    const received: string[] = []
    boundary.guard((text: string) => received.push(text))('all well')
    boundary.guard(fail('thrown'))()
    boundary.guard(() => Promise.reject(new Error('rejected')))()
    await settle()
    assert.deepEqual(received, ['all well'])
    assert.deepEqual(failures, ['thrown', 'rejected'])
  })

  it('catches what listeners of an emitter throw, and errors without a listener', () => {
    const emitter = boundary.watch(new EventEmitter())
    emitter.emit('error', new Error('unheard'))
    emitter.on('data', fail('thrown'))
    emitter.emit('data')
    emitter.on('error', () => undefined)
    emitter.emit('error', new Error('heard'))
    assert.deepEqual(failures, ['unheard', 'thrown'])
  })

  it('catches what timers throw, and does not change the time', async () => {
    const manual = new ManualClock()
    const clock = boundary.clock(manual)
    clock.setTimer(10, fail('late'))
    clock.setTimer(10, fail('cancelled')).cancel()
    await manual.advance(10)
    assert.deepEqual(failures, ['late'])
    assert.equal(clock.nowMs(), manual.nowMs())
  })
})
