import { strict as assert } from 'node:assert'
import { boundedMessageOf, boundText } from '#base/bounded-text.js'

describe('a text that is stored', () => {
  it('keeps the cause at the end of a long error', () => {
    const message = `${'cannot reach the repository: '.repeat(40)}permission denied`
    assert.equal(boundedMessageOf(new Error(message)), message)
  })

  it('ends after a whole word, or at least a whole character, and shows that it was longer', () => {
    assert.equal(boundText('no such file here', 17), 'no such file here')
    assert.equal(boundText('no such file here', 15), 'no such file …')
    assert.equal(boundText('no such file here', 13), 'no such …')
    assert.equal(boundText('😀'.repeat(5), 4), '😀…')
  })
})
