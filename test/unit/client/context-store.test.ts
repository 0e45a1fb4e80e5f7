import { strict as assert } from 'node:assert'
import { ContextStore } from '#client/config/contexts/store.js'

describe('a directory for contexts that cannot be written', () => {
  it('is named with the remedy by all that would write there', () => {
    const store = new ContextStore('/dev/null/skep')
    const refusal = { message: /^cannot write to \/dev\/null\/skep\S* \(ENOTDIR\): .*SKEP_CONFIG$/ }
    assert.throws(() => store.checkWritable(), refusal)
    assert.throws(() => store.save({ name: 'prod', description: '', host: 'ssh://prod' }), refusal)
    assert.throws(() => store.keepTls('prod', { ca: 'text' }), refusal)
    assert.throws(() => store.use('prod'), refusal)
  })
})
