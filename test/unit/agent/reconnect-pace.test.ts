import { strict as assert } from 'node:assert'
import { ReconnectPace } from '#agent/reconnect-pace.js'

describe('the pause before a new session', () => {
  /** The longest pauses in whole minutes, which leaves out the usual backoff. */
  const minutes = (pauses: number[]): number[] => pauses.map((ms) => Math.round(ms / 60_000))
  const longest = (): ReconnectPace => new ReconnectPace({ below: (bound) => bound - 1 })

  it('is short in a small swarm', () => {
    const pace = longest()
    assert.deepEqual(minutes([pace.afterSession(), pace.afterAttempt(15_000), pace.afterAttempt(15_000)]), [0, 0, 0])
  })

  it('is spread in a large swarm, and more widely while managers answer late, but not if one refuses at once', () => {
    const pace = longest()
    pace.spreadMs = 60_000
    const pauses = [pace.afterSession(), ...[5, 4_000, 15_000, 15_000].map((ms) => pace.afterAttempt(ms))]
    assert.deepEqual(minutes(pauses), [1, 0, 1, 2, 4])
    pace.reset()
    assert.deepEqual(minutes([pace.afterSession()]), [1])
  })

  it('starts with the first spread if the managers offer one, and doubles up to the same limit', () => {
    const pace = Object.assign(longest(), { spreadMs: 240_000, firstSpreadMs: 60_000 })
    const pauses = [pace.afterSession(), ...Array.from({ length: 6 }, () => pace.afterAttempt(15_000))]
    assert.deepEqual(minutes(pauses), [1, 1, 2, 4, 8, 16, 16])
  })

  it('is shorter without a handshake, but only for managers that let sessions wait in line', () => {
    const withFirstSpread = (firstSpreadMs: number): number =>
      Object.assign(longest(), { spreadMs: 240_000, firstSpreadMs }).withoutHandshake(8_000)
    assert.deepEqual([withFirstSpread(60_000), withFirstSpread(0)], [2_000, 8_000])
  })
})
