import { strict as assert } from 'node:assert'
import { parseEnvFile, warnOnce } from '#compose/dotenv.js'
import { interpolate, variablesOf } from '#compose/interpolate.js'

const values = new Map([
  ['A', 'a'],
  ['EMPTY', ''],
])
const missing: string[] = []
const filled = (text: string): string =>
  interpolate(
    text,
    (name) => values.get(name),
    (name) => missing.push(name),
  )

describe('variables in a Compose file', () => {
  it('have their values, defaults and alternatives', () => {
    const cases = {
      '$A-${A}': 'a-a',
      '${NO:-x}${NO-x}${EMPTY:-x}${EMPTY-x}${A:-x}': 'xxxa',
      '${NO:+x}${A:+x}${EMPTY:+x}${EMPTY+x}': 'xx',
      '${X:-${Y:-${Z:-deep}}}': 'deep',
      '${JSON:-{"k":{"l":1}}} $$A $ 5 $5 100$': '{"k":{"l":1}} $A $ 5 $5 100$',
      '${NO:-$A${A}}': 'aa',
    }
    for (const [text, expected] of Object.entries(cases)) assert.equal(filled(text), expected, text)
  })

  it('are empty and reported if they are not set', () => {
    missing.length = 0
    assert.equal(filled('<$NO${NOT_EITHER}${WITH:-default}>'), '<>'.replace('>', 'default>'))
    assert.deepEqual(missing, ['NO', 'NOT_EITHER'])
  })

  it('are listed with their defaults, also those within defaults', () => {
    const listed = variablesOf('$A ${B:-x ${C?why}} $$D ${E+y} ${F}$5 {$G}').map(
      ({ name, required, defaultValue, presenceValue }) => [name, required, defaultValue, presenceValue].join('|'),
    )
    assert.deepEqual(listed, ['A|false||', 'B|false|x ${C?why}|', 'C|true||', 'E|false||y', 'F|false||', 'G|false||'])
  })

  it('can be required', () => {
    assert.equal(filled('${A:?set it}${EMPTY?set it}'), 'a')
    assert.throws(() => filled('${EMPTY:?set $A}'), /required variable EMPTY is missing a value: set a$/)
    assert.throws(() => filled('${NO?}'), /required variable NO is missing a value$/)
  })

  it('are refused in a form that means nothing', () => {
    for (const text of ['${A', '${}', '${A:x}', '${5}', '${A:-{}'])
      assert.throws(() => filled(text), /invalid interpolation format[^]*escape any \$/, text)
    assert.throws(() => filled('${A+'.repeat(60) + '}'.repeat(60)), /more than 50 defaults within one another/)
  })
})

describe('an env file', () => {
  const parsed = (text: string): Record<string, string> => {
    const into = new Map<string, string>()
    parseEnvFile(text, 'a.env', (name) => values.get(name), into)
    return Object.fromEntries(into)
  }

  it('has comments, quotes, references and values over several lines', () => {
    const text = String.raw`
# a comment
PLAIN=one two   # not this
HASH=a#b
export EXPORTED = yes
YAML: value
SINGLE='$A it\'s \n'
DOUBLE="$A\n\"two\" \$A \$$" # not this
LINES="first
second"
REFERENCE=\${PLAIN:-x}/$A
A
NOWHERE
EMPTY=`
    assert.deepEqual(parsed(text.replace(String.raw`\${PLAIN`, '${PLAIN')), {
      PLAIN: 'one two',
      HASH: 'a#b',
      EXPORTED: 'yes',
      YAML: 'value',
      SINGLE: String.raw`$A it's \n`,
      DOUBLE: 'a\n"two" $A $$',
      LINES: 'first\nsecond',
      REFERENCE: 'one two/a',
      A: 'a',
      EMPTY: '',
    })
  })

  it('may have the line endings of Windows', () => {
    assert.deepEqual(parsed('X=1\r\nY="2"\r\n\r\n# c\r\nZ=3 # c\r\n'), { X: '1', Y: '2', Z: '3' })
  })

  it('is refused with the line of a mistake', () => {
    assert.throws(() => parsed('X=1\n\nA B=2'), /^StatusError: a\.env:3: key cannot contain a space: "A B"/)
    assert.throws(() => parsed('X=1\n%=2'), /a\.env:2: unexpected character "%" in variable name/)
    assert.throws(() => parsed("X='it's'"), /a\.env:1: unexpected character "'" .* X ends at its second quote/)
    assert.deepEqual(parsed("X='it\\'s'"), { X: "it's" })
    assert.throws(() => parsed('# c\nX="1\n'), /a\.env:2: the quote of X is not closed/)
  })

  it('is refused without showing a password that has a dollar sign before a brace', () => {
    assert.throws(() => parsed('X=1\nPASSWORD=my${hunter2'), /a\.env:2: (?![^]*hunter2).*PASSWORD .*single quotes$/)
  })

  it('says that more values are cut short than it names', () => {
    const warningsFor = (count: number): string[] => {
      const said: string[] = []
      const text = Array.from({ length: count }, (_, i) => `P${i}=my$hunter2`).join('\n')
      const warn = warnOnce((sentence) => said.push(sentence))
      parseEnvFile(text, 'a.env', () => undefined, new Map(), warn)
      return said
    }
    assert.equal(warningsFor(10).length, 10)
    assert.match(warningsFor(20).slice(10).join('\n'), /^more values lose .*$/)
  })

  it('is read in a time that grows with its length', () => {
    const lines = Array.from({ length: 20_000 }, (_, i) => `NAME_${i}="$A ${i}" # note`)
    assert.equal(Object.keys(parsed(lines.join('\n'))).length, 20_000)
  })
})
