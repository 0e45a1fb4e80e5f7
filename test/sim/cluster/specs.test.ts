import { strict as assert } from 'node:assert'
import { seededRng } from '#base/rng.js'
import { isWellFormed } from '#manager/specs/admit.js'
import { drawFeatures, withFeatures } from './features.js'
import { randomSpec, serviceNames } from './specs.js'

describe('the specs of simulated users', () => {
  it('are well formed, so that a life has the services and features that it is meant to have', () => {
    const rng = seededRng(1)
    for (let round = 0; round < 100; round++)
      for (const name of serviceNames) {
        const spec = withFeatures(randomSpec(rng, name), rng, new Set(drawFeatures(rng)))
        assert.ok(isWellFormed(spec), JSON.stringify(spec))
      }
  })
})
