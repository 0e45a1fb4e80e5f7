import { strict as assert } from 'node:assert'
import { BuildArgs } from '#engine/build/dockerfile/build-args.js'
import { applyChanges } from '#engine/image/config-changes.js'
import { expand, parsePairs, splitWords } from '#engine/image/words.js'
import { jsonList } from '#engine/image/json-list.js'

const values: Record<string, string> = {
  a: 'one',
  empty: '',
  spaced: 'x y',
  path: '/usr',
  long: 'a/b/c.tar.gz',
  suffix: '.tar.gz',
}
const lookUp = (name: string): string | undefined => values[name]

describe('words of a Dockerfile', () => {
  it('refuse variables that are nested too deeply', () => {
    const nested = (operator: string, depth: number): string =>
      `${`\${none${operator}`.repeat(depth)}x${'}'.repeat(depth)}`
    assert.equal(expand(nested(':-', 100).repeat(2), lookUp, '\\'), 'xx')
    for (const operator of [':-', '#', '/a/'])
      assert.throws(() => expand(nested(operator, 20_000), lookUp, '\\'), /more than 100 variables within one another/)
  })

  it('refuse ranges of ports that are repeated without end', () => {
    assert.throws(() => applyChanges({}, [`EXPOSE ${'1-65535 '.repeat(1000)}`]), /EXPOSE has more than 196608 ports/)
  })

  it('refuse variables that multiply, in one word or over many instructions', () => {
    const tooMuch = /cannot expand \$A: variables add up to more than 4194304 characters/
    const doubled = (times: number) => applyChanges({ Env: ['A=0123456789'] }, Array<string>(times).fill('ENV A=$A$A'))
    assert.equal(doubled(16).Env?.[0]?.length, 2 + 10 * 2 ** 16)
    assert.throws(() => doubled(40), tooMuch)
    const copies = Array.from({ length: 20 }, (_, n) => `LABEL copy${n}=$A`)
    assert.throws(() => applyChanges({ Env: [`A=${'x'.repeat(1024 * 1024)}`] }, copies), tooMuch)
    assert.throws(() => expand(`\${A//x/${'y'.repeat(5000)}}`, () => 'x'.repeat(4000), '\\'), tooMuch)
  })

  const cases: [string, string][] = [
    ['plain', 'plain'],
    ['$a', 'one'],
    ['${a}b', 'oneb'],
    ['$a.b', 'one.b'],
    ['$none', ''],
    ['${none:-other}', 'other'],
    ['${empty:-other}', 'other'],
    ['${empty-other}', ''],
    ['${a:+set}', 'set'],
    ['${none:+set}', ''],
    ['${none:-${a}s}', 'ones'],
    ['${none:-"a}b"}', 'a}b'],
    ["'$a'", '$a'],
    ['"$a $spaced"', 'one x y'],
    ['\\$a', '$a'],
    ['"a\\"b\\n"', 'a"b\\n'],
    ['a"b c"d', 'ab cd'],
    ['$', '$'],
    ['$path/bin:$path', '/usr/bin:/usr'],
    ['${long#*/}', 'b/c.tar.gz'],
    ['${long##*/}', 'c.tar.gz'],
    ['${long%.*}', 'a/b/c.tar'],
    ['${long%%.*}', 'a/b/c'],
    ['${long#x}', 'a/b/c.tar.gz'],
    ['${long/\\//-}', 'a-b/c.tar.gz'],
    ['${long//\\//-}', 'a-b-c.tar.gz'],
    ['${long/.tar.??/}', 'a/b/c'],
    ['${long//[.]/x}', 'a/b/c.tar.gz'],
    ['${long%$suffix}', 'a/b/c'],
    ['${none#x}', ''],
  ]
  for (const [word, meaning] of cases) {
    it(`${word} is ${meaning}`, () => assert.equal(expand(word, lookUp, '\\'), meaning))
  }

  it('cannot have unclosed expressions or unknown modifiers', () => {
    for (const word of ['"a', "'a", '${a', '${a:-b', '${a^b}', '${a:#b}', '${a#b', '${}', '${a#*x*y*z}'])
      assert.throws(() => expand(word, lookUp, '\\'), { kind: 'invalid' }, word)
    assert.throws(() => expand('${none:?is needed}', lookUp, '\\'), /none: is needed/)
  })

  it('may use another escape character', () => {
    assert.equal(expand('C:\\dir`$a', lookUp, '`'), 'C:\\dir$a')
  })

  it('are split only at spaces outside quotes', () => {
    assert.deepEqual(splitWords('a  "b c"d \'e f\' g\\ h', '\\'), ['a', '"b c"d', "'e f'", 'g\\ h'])
  })

  it('form pairs in both notations, and the value of a variable is never split', () => {
    assert.deepEqual(parsePairs('ENV', 'k=$spaced l="m n" o=', lookUp, '\\'), [
      ['k', 'x y'],
      ['l', 'm n'],
      ['o', ''],
    ])
    assert.deepEqual(parsePairs('ENV', 'name the whole $a', lookUp, '\\'), [['name', 'the whole one']])
    assert.throws(() => parsePairs('ENV', 'a=b c', lookUp, '\\'), /can't find = in "c"/)
    assert.throws(() => parsePairs('ENV', 'alone', lookUp, '\\'), /ENV must have two arguments/)
  })

  it('are JSON only if they form a list of strings', () => {
    assert.deepEqual(jsonList('["a", "b\\n"]'), ['a', 'b\n'])
    assert.equal(jsonList('[ -f /x ] && true'), undefined)
    assert.equal(jsonList('["a", 1]'), undefined)
  })
})

describe('build arguments', () => {
  it('come from the client, then the stage, then before FROM', () => {
    const args = new BuildArgs({ A: 'given', D: null, HTTP_PROXY: 'p', LOST: 'x' })
    args.declareGlobal('B', 'global')
    args.declareGlobal('A', 'default')
    assert.deepEqual([args.global('A'), args.global('B'), args.stage().get('A')], ['given', 'global', undefined])
    const stage = args.stage()
    stage.declare('B', undefined)
    stage.declare('A', 'other')
    stage.declare('C', undefined)
    stage.declare('D', 'default')
    assert.deepEqual(stage.environment().declared, [
      ['A', 'given'],
      ['B', 'global'],
      ['D', 'default'],
    ])
    assert.deepEqual(stage.environment().proxies.at(-1), ['HTTP_PROXY', 'p'])
    assert.deepEqual(args.listUnused(), ['LOST'])
    assert.equal(args.stage().get('A'), undefined)
    assert.equal(args.stage(stage).get('A'), 'given')
  })

  it('include the platforms, always in FROM, and after ARG in a stage', () => {
    const args = new BuildArgs({}, { os: 'linux', architecture: 'arm', variant: 'v7' })
    assert.deepEqual(
      [args.global('TARGETPLATFORM'), args.global('TARGETARCH'), args.global('TARGETVARIANT')],
      ['linux/arm/v7', 'arm', 'v7'],
    )
    const stage = args.stage()
    assert.equal(stage.get('TARGETOS'), undefined)
    stage.declare('TARGETOS', undefined)
    assert.equal(stage.get('TARGETOS'), 'linux')
  })
})
