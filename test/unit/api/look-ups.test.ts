import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import { recordLookUp, takeLookUp } from '#api/images/look-ups.js'

describe("a client's look-up of an image", () => {
  it('counts for the next write of that image on the same connection, if that comes soon', () => {
    const connection = new PassThrough()
    const isCounted = (image: string, nowMs = 0, on = connection): boolean => {
      recordLookUp(connection, 'web', 0)
      return takeLookUp(on, image, nowMs)
    }
    assert.equal(isCounted('web:latest'), true)
    assert.equal(takeLookUp(connection, 'web:latest', 0), false)
    assert.equal(isCounted(`web:latest@sha256:${'a'.repeat(64)}`), true)
    assert.equal(isCounted('web:2'), false)
    assert.equal(isCounted('web', 60_000), false)
    assert.equal(isCounted('web', 0, new PassThrough()), false)
  })
})
