import { strict as assert } from 'node:assert'
import { flappingReason, TrafficVerdict } from '#agent/executor/traffic-verdict.js'

const pass = { passes: true, reason: '' }
const failure = (reason = 'HTTP status 503') => ({ passes: false, reason })

describe('the verdict of a traffic check', () => {
  /** The number of changes in an hour with a result every 100 ms. */
  const countChanges = (resultAt: (count: number) => typeof pass, verdict = new TrafficVerdict(1, undefined)): number =>
    Array.from({ length: 36_000 }, (_, count) => verdict.note(resultAt(count), count * 100)).filter(Boolean).length

  it('fails after as many failures in a row as it has retries, and passes at once', () => {
    const verdict = new TrafficVerdict(2, pass)
    const results = [failure(), pass, failure(), failure(), pass]
    assert.deepEqual(
      results.map((result, at) => [verdict.note(result, at), verdict.status?.passes].join()),
      ['false,true', 'false,true', 'false,true', 'true,false', 'true,true'],
    )
  })

  it('changes only once while the result stays', () => {
    assert.deepEqual([countChanges(() => pass), countChanges(() => failure())], [1, 1])
  })

  it('changes a few times a minute at most, however the result flaps', () => {
    const verdict = new TrafficVerdict(1, undefined)
    assert.ok(countChanges((count) => (count % 2 === 0 ? pass : failure()), verdict) < 150)
    assert.deepEqual(verdict.status, failure(flappingReason))
    assert.ok(countChanges((count) => failure(`HTTP status ${500 + (count % 7)}`)) < 20)
  })

  it('lets a task back within a minute after its flapping has ended', () => {
    const verdict = new TrafficVerdict(1, undefined)
    countChanges((count) => (count % 2 === 0 ? pass : failure()), verdict)
    verdict.note(pass, 3_660_000)
    assert.deepEqual(verdict.status, pass)
  })
})
