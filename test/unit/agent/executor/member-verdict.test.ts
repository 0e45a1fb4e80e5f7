import { strict as assert } from 'node:assert'
import { MemberVerdict } from '#agent/executor/member-verdict.js'
import { parseTrafficCheck } from '#model/services/traffic-check.js'
import type { TrafficStatus } from '#model/task.js'

const pass: TrafficStatus = { passes: true, reason: '' }
const no: TrafficStatus = { passes: false, reason: 'HTTP status 503' }
const refused: TrafficStatus = { passes: false, reason: 'port 1 refuses connections', away: 'silent' }
const results = { pass, no, refused, caughtUp: pass, lags: { passes: false, reason: 'the command exits with code 1' } }

describe('the verdict on a member', () => {
  /** What the member is after each result. The results `caughtUp` and `lags` are of the check for replicas. */
  function play(check: string, names: (keyof typeof results)[], last?: TrafficStatus): string {
    const verdict = new MemberVerdict(parseTrafficCheck(check), last)
    const states = names.map((name, at) => {
      const before = JSON.stringify(verdict.status)
      const note = name === 'caughtUp' || name === 'lags' ? 'noteReplica' : 'note'
      assert.equal(verdict[note](results[name], at * 1_000), before !== JSON.stringify(verdict.status))
      return verdict.status?.away ?? (verdict.status?.passes ? 'passes' : 'fails')
    })
    return states.join(' ')
  }
  const withReplica = 'http=1,primary,replica-test=true'

  it('tells a replica from a member that does not answer, after the retries', () => {
    assert.equal(
      play('http=1,primary', ['refused', 'no', 'refused', 'refused', 'pass']),
      'silent fails fails silent passes',
    )
    assert.equal(play('http=1', ['refused', 'pass']), 'fails passes')
  })

  it('gives the reason of the first answer at once', () => {
    const verdict = new MemberVerdict(parseTrafficCheck('http=1,primary'), undefined)
    verdict.note(refused, 0)
    verdict.note(no, 300)
    assert.deepEqual(verdict.status, { ...no, hasAnswered: true })
  })

  it('counts a replica only from its first pass until it has failed its retries', () => {
    assert.equal(
      play(withReplica, ['no', 'caughtUp', 'lags', 'caughtUp', 'lags', 'lags']),
      'behind fails fails fails fails behind',
    )
  })

  it('counts a replica that has lagged only after as many passes in a row', () => {
    assert.equal(
      play(withReplica, ['no', 'lags', 'caughtUp', 'lags', 'caughtUp', 'caughtUp']),
      'behind behind behind behind behind fails',
    )
  })

  it('does not hold an old lag against a primary, nor an old pass in favour of a former one', () => {
    assert.equal(play(withReplica, ['no', 'lags', 'pass']), 'behind behind passes')
    assert.equal(
      play(withReplica, ['no', 'caughtUp', 'pass', 'caughtUp', 'no', 'no']),
      'behind fails passes passes passes behind',
    )
  })

  it('goes on from the status of an earlier daemon', () => {
    assert.equal(play(withReplica, ['no', 'lags', 'lags'], no), 'fails fails behind')
    assert.equal(play(withReplica, ['no', 'caughtUp', 'caughtUp'], { ...no, away: 'behind' }), 'behind behind fails')
    assert.equal(play(withReplica, ['refused', 'no'], refused), 'silent behind')
  })
})
