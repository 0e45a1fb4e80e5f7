import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import { BuildError } from '#cli/build/build-error.js'
import { CheckoutOutput } from '#cli/checkout/output.js'
import { OutputFilter } from '#daemon/sources/output-filter.js'
import type { SourceSettings } from '#model/stacks/stack-source.js'
import { bufferedText } from '#test/support/buffered-text.js'

function createFilter(variables: Record<string, string>, password = '', stack = 'shop'): OutputFilter {
  const settings = { variables, repository: { password } } as SourceSettings
  return new OutputFilter({ stack, settings }, '/checkout')
}

describe("the output of a followed stack's build", () => {
  const rows: [name: string, variables: Record<string, string>, output: string, shown: string][] = [
    ['a long value within a word', { KEY: 'long-secret' }, 'xlong-secretx', 'x${KEY}x'],
    ['a short password within a word', { KEY: 'ab12' }, 'xab12x', 'x${KEY}x'],
    ['two letters only as a word', { KEY: 'ab' }, 'about u:ab@h "ab" tab', 'about u:***@h "***" tab'],
    ['a short word or number within a word', { A: 'hunter', B: '4711' }, '-phunter pin4711x', '-p*** pin***x'],
    [
      'a value in base64',
      { KEY: 'long-secret' },
      `${btoa('long-secret')} ${btoa('ann:long-secret')}`,
      '${KEY}ZXQ= YW5uOmxv${KEY}',
    ],
    [
      'nothing of a grant that the reader has to copy',
      { HOST: 'redis', DOMAIN: 'example.com' },
      'redis: "skep stack grant shop --image redis --route example.com" example.com',
      '***: "skep stack grant shop --image redis --route example.com" ${DOMAIN}',
    ],
    ['the password of a URL', { DB: 'postgres://ann:p%40ssword@db/shop' }, 'password=p@ssword', 'password=***'],
    ['a digit, but not in numbers', { DEBUG: '1' }, '#1 1.500 [1/3] v1 1.2 DEBUG=1', '#1 1.500 [1/3] v1 1.2 DEBUG=***'],
    ["no digit of the builder's", { DEBUG: '1' }, '1 warning found, exit code: 1', '1 warning found, exit code: 1'],
    ['a sign, but not in a rule', { SEP: '-' }, '------ a-b SEP=-', '------ a-b SEP=***'],
    ['values that overlap', { A: 'first-half', B: 'half-second' }, 'first-half-second', '${A}${B}'],
    [
      'each line of a value',
      { PEM: '{\r\n  line one\n}' },
      '#2 0.100 {\n#2 0.101   line one',
      '#2 0.100 {\n#2 0.101   ${PEM}',
    ],
    ['a value that a shell has split', { KEY: 'two \t words' }, 'two words', '${KEY}'],
    ['a quoted or encoded value', { KEY: 'p"ss/word' }, 'p\\"ss/word p%22ss%2Fword', '${KEY} ${KEY}'],
    ['a value with colours in it', { KEY: 'long-secret' }, 'long\x1b[1m-secret', '${KEY}'],
    ['a value with the path of the checkout', { URL: 'h/checkout/key' }, 'h/checkout/key /checkout/a', '${URL} a'],
    [
      "nothing of the stack's own names",
      { A: 'shop', B: 'web', C: '' },
      'shop shop-web shop_web',
      'shop shop-web shop_web',
    ],
  ]
  for (const [name, variables, output, shown] of rows)
    it(`hides ${name}`, () => assert.equal(createFilter(variables).cleanMessage(output), shown))

  it("leaves the stack's name whole, although a value is a part of it", () => {
    const filter = createFilter({ MODE: 'prod' }, '', 'shop-prod')
    assert.equal(filter.cleanMessage('skep stack sync shop-prod prod'), 'skep stack sync shop-prod ***')
  })

  it('hides the token and the logins for registries', () => {
    const auth = btoa('ann:pass:word')
    const filter = createFilter({ DOCKER_AUTH_CONFIG: JSON.stringify({ auths: { r: { auth } } }) }, 'glpat-token')
    assert.equal(filter.cleanLines(`glpat-token ${auth} pass:word\n`), '*** *** ***\n')
  })

  it('cuts an endless line, and hides a value that is cut or broken there', () => {
    const filter = createFilter({ KEY: 'long-secret' })
    const start = 'x'.repeat(1995)
    assert.equal(filter.cleanLines(`#1 0.100 ${start}long-secret${start}long-s\n`), `#1 0.100 ${start}\${KEY}…\n`)
    assert.equal(filter.cleanLines('#2 0.100 other\n#1 0.200 ecret end\n'), '#2 0.100 other\n#1 0.200 ${KEY} end\n')
  })

  it('is plain text', () => {
    assert.equal(createFilter({}).cleanLines('\x1b[2J\x1b]0;title\x07<b>\u202e\0\n10%\r20%\r\n'), '<b>\n20%\n')
  })

  it('reaches the leader in whole lines, however it was written', () => {
    const stdout = new PassThrough()
    const output = new CheckoutOutput({ stdout })
    for (const byte of Buffer.concat([Buffer.from('sécret'), Buffer.of(0xff, 10)])) output.stdout.write(Buffer.of(byte))
    assert.deepEqual(JSON.parse(bufferedText(stdout)), { kind: 'output', lines: 'sécret\ufffd\n' })
  })

  it('names the error of a failed step, although much output has followed it', () => {
    const noise = Array.from({ length: 100 }, (_, at) => `line ${at}`)
    const step = { name: '[2/2] RUN make', lines: [...noise, 'TypeError: x is no function', ...noise] }
    const output = new CheckoutOutput({ stdout: new PassThrough() })
    assert.match(
      output.describeFailure(new BuildError(3, 'the frame', 'exit code: 3', step)),
      /^The build failed at \[2\/2\] RUN make\n {2}TypeError: x is no function\n {2}…\n {2}line 90\n[^]*line 99\nexit code: 3$/,
    )
  })
})
