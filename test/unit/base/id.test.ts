import { strict as assert } from 'node:assert'
import { idSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'

describe("a container's id", () => {
  it('never gives a host name of only digits', () => {
    const ids = idSource(seededRng(1))
    // One random id in 281 would.
    for (let count = 0; count < 5_000; count++) assert.match(ids.hexId(), /^(?!\d{12})[0-9a-f]{64}$/)
  })
})
