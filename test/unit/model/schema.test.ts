import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { containerSpec } from '#model/containers/container-spec.js'
import { flag, int64, text, texts } from '#model/schema/kinds.js'
import { field, message, optional, part, stored } from '#model/schema/message.js'
import { skep } from '#wire/gen/skep.js'
import { specsProto } from '../../../scripts/proto-text.js'

describe('declared fields', () => {
  const inner = message('Inner', { words: field(1, 'Words', texts), isOn: optional(2, 'On', flag) })
  const outer = message('Outer', {
    name: field(1, 'Name', text, { always: true }),
    score: field(2, 'Score', int64, { fault: (score) => (score > 9 ? `${score} is too much` : undefined) }),
    delay: optional(3, 'Skep.Delay', int64),
    inner: part(4, 'Inner', inner),
    kept: optional(5, 'Kept', inner),
    secret: stored(6, text),
  })

  it('are read from JSON in upper or lower case, and have their zero value if absent', () => {
    assert.deepEqual(outer.fromJson({ name: 'a', Skep: { Delay: 0 }, secret: 's', Secret: 's' }, ''), {
      name: 'a',
      score: 0,
      delay: 0,
    })
    assert.deepEqual(outer.fromJson({ Score: null }, ''), { name: '', score: 0 })
  })

  it('are written to JSON only if they are not zero, always shown, or optional and present', () => {
    assert.deepEqual(outer.toJson({ name: '', score: 0, secret: 's' }), { Name: '' })
    assert.deepEqual(outer.toJson({ name: 'a', score: 1, delay: 0, kept: { words: [] } }), {
      Name: 'a',
      Score: 1,
      Kept: {},
      Skep: { Delay: 0 },
    })
  })

  it('treat an empty part as absent, but not an empty optional object', () => {
    const read = (Inner: object) => outer.fromJson({ Inner, Kept: Inner }, '')
    assert.deepEqual(read({ Words: [] }), { name: '', score: 0, kept: { words: [] } })
    assert.deepEqual(read({ On: false }).inner, { words: [], isOn: false })
  })

  it('are named with their path if a value is wrong', () => {
    assert.throws(() => outer.fromJson({ Inner: { Words: [1] } }, ''), { message: /^invalid JSON: Inner\.Words\[0\] / })
    assert.throws(() => outer.fromJson({ Skep: { Delay: '1' } }, 'Body'), { message: /JSON: Body\.Skep\.Delay must/ })
    assert.throws(() => outer.validate({ name: '', score: 10 }), { kind: 'invalid', message: '10 is too much' })
  })

  it('match the generated messages: after a change, run `npm run gen`', () => {
    assert.equal(readFileSync('proto/specs.proto', 'utf8'), specsProto())
    const generated = new skep.v1.ContainerSpec()
    assert.deepEqual(
      Object.keys(containerSpec.fields).filter((key) => !(key in generated)),
      [],
    )
  })
})
