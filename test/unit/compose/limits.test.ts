import { strict as assert } from 'node:assert'
import { withServiceFiles } from '#compose/service-files.js'
import { dependencyCycles } from '#compose/validate.js'
import { parseCdiSpec } from '#engine/containers/cdi/spec-file.js'
import { ProjectFolder } from './support.js'

const start = 'services:\n  a:\n    image: x\n'
const lines = (count: number, line: (n: number) => string): string =>
  Array.from({ length: count }, (_, n) => `${line(n)}\n`).join('')

describe('the limits of Compose files', () => {
  let folder: ProjectFolder
  beforeEach(() => {
    folder = new ProjectFolder()
  })
  afterEach(() => folder.remove())

  const tooDeep = /compose\.yml:\d+: more than 200 lists and mappings within one another/
  const refused: [string, () => string, RegExp][] = [
    // Without a line: the file is refused before it is parsed.
    ['a long list', () => `${start}x-a: [${'1,'.repeat(260_000)}]`, /compose\.yml: .* more than 250000 values/],
    ['many blank lines', () => start + '\n'.repeat(2_000_001), /more than 2000000 words, blanks and comments/],
    [
      'many aliases of a long text',
      () => `x-a: &a ${'x'.repeat(100_000)}\n${start}    command: [${'*a,'.repeat(400)}]`,
      /compose\.yml:5: .* more than 33554432 characters/,
    ],
    [
      'many merges of the same keys',
      () => `x-a: &a\n${lines(2000, (n) => `  k${n}: 1`)}x-b:\n${lines(501, () => '  <<: *a')}`,
      /<< repeats more than 1000000 keys/,
    ],
    ['deep brackets', () => `x-a: ${'['.repeat(20_000)}${']'.repeat(20_000)}`, tooDeep],
    ['deep dashes', () => `x-a:\n ${'- '.repeat(20_000)}1\n${start}`, tooDeep],
    ['deep aliases', () => `x-0: &a0 [1]\n${lines(300, (n) => `x-${n + 1}: &a${n + 1} [*a${n}]`)}`, tooDeep],
    ['many documents', () => lines(1001, () => '--- {}'), /more than 1000 YAML documents/],
    ['many ranges of ports', () => `${start}    ports: [${'"1-65535",'.repeat(4)}]`, /more than 250000 ports/],
    [
      'a long chain of extends',
      () => `services:\n${lines(101, (n) => `  s${n}: {extends: s${n + 1}}`)}  s101: {image: x}`,
      /s0 in .*: more than 100 services extend one another/,
    ],
  ]
  for (const [name, text, error] of refused)
    it(`refuse ${name}`, () => assert.rejects(folder.write({ 'compose.yml': text() }).load(), error))

  it('do not count merged values that a service replaces', async () => {
    const base = `x-base: &base\n  image: x\n  environment:\n${lines(1000, (n) => `    V${n}: v`)}`
    const services = lines(300, (n) => `  s${n}: {<<: *base, environment: {A: b}}`)
    const project = await folder.write({ 'compose.yml': `${base}services:\n${services}` }).load()
    assert.equal(Object.keys(project.services).length, 300)
  })

  it('allow nesting up to the limit', async () => {
    const project = await folder.write({ 'compose.yml': `${start}x-a: ${'['.repeat(199)}1${']'.repeat(199)}` }).load()
    assert.deepEqual(Object.keys(project.services), ['a'])
  })

  it('refuse a long chain of dependencies, in either order of the file', () => {
    const chain = Array.from(
      { length: 501 },
      (_, n) => [`s${n}`, { depends_on: n < 500 ? { [`s${n + 1}`]: {} } : {} }] as const,
    )
    for (const services of [chain, chain.toReversed()])
      assert.throws(
        () => dependencyCycles(Object.fromEntries(services)),
        /s0: more than 500 services depend on one another/,
      )
    assert.deepEqual(dependencyCycles(Object.fromEntries(chain.slice(1))), [])
  })

  it('refuse variables that multiply', async () => {
    const tooMuch = /cannot expand \$A: variables add up to more than 16777216 characters/
    folder.write({ 'compose.yml': `${start}    command: [${'$A,'.repeat(20)}]` })
    await assert.rejects(folder.load({ environment: { A: 'x'.repeat(1_000_000) } }), tooMuch)
    folder.write({ 'compose.yml': start, '.env': `A=0123456789\n${'A=$A$A\n'.repeat(40)}` })
    await assert.rejects(folder.load(), tooMuch)
  })

  it('stop reading an env_file that has no end', () => {
    assert.throws(() => withServiceFiles('web', { env_file: [{ path: '/dev/zero' }] }, new Map()), /larger than 16 MB/)
  })

  it('hold for the YAML of devices too', () =>
    assert.rejects(parseCdiSpec('['.repeat(20_000), 'yaml'), /more than 200 lists and mappings/))
})
