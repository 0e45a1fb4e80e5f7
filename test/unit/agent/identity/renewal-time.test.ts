import { strict as assert } from 'node:assert'
import { renewalTimeMs } from '#agent/identity/renewal-time.js'
import { seededRng } from '#base/rng.js'

describe('the time of a renewal', () => {
  for (const [what, lifeMinutes, earliest, latest] of [
    ['90 days', 90 * 1440, 2.25 * 1440, 3 * 1440],
    ['an hour', 60, 15, 20],
    ['a certificate that is nearly over', 0.1, 1, 1],
  ] as const)
    it(`is after ${earliest} to ${latest} minutes for ${what}`, () => {
      const rng = seededRng(1)
      const minutes = Array.from({ length: 200 }, () => renewalTimeMs(0, lifeMinutes * 60_000, rng) / 60_000)
      assert.ok(Math.min(...minutes) >= earliest && Math.max(...minutes) <= latest)
      assert.ok(Math.max(...minutes) - Math.min(...minutes) >= (latest - earliest) * 0.8)
    })
})
