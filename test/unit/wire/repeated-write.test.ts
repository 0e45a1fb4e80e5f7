import { strict as assert } from 'node:assert'
import { StatusError, unavailable } from '#base/errors.js'
import { RepeatedWrite } from '#wire/forwarding/repeated-write.js'

describe('a write whose sender is demoted', () => {
  const begin = () => new RepeatedWrite({ newId: () => 'w', appliedIndex: () => 1 })
  const forbidden = new StatusError('forbidden', 'node n2 was made a worker')

  it('is refused at its first attempt', () => {
    assert.throws(() => begin().throwUnlessRepeatable(forbidden), forbidden)
  })

  it('has an unknown outcome after an attempt that was lost', () => {
    const write = begin()
    write.throwUnlessRepeatable(unavailable('the connection was lost'))
    assert.throws(() => write.throwUnlessRepeatable(forbidden), /the outcome of this call is not known/)
  })
})
