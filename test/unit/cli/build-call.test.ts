import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import { parseCall, printAnswer } from '#cli/build/call.js'
import { warningsText } from '#cli/build/display/warnings.js'
import { BuildProgress } from '#buildkit/progress.js'
import { decodeStatus } from '#cli/build/display/solve-status.js'
import { bufferedText } from '../../support/buffered-text.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'

const source = { filename: 'Dockerfile', data: Buffer.from('FROM a\nCMD x\n').toString('base64') }

function printed(text: string, results: { warnings: unknown[]; buildError?: unknown }): { out: string; code: number } {
  const stdout = new PassThrough()
  const call = parseCall(text, false)
  assert.ok(call)
  const parts = {
    'result.json': JSON.stringify({ sources: [source], ...results }),
    'result.txt': results.warnings.map(() => '\nWARNING: A\n').join(''),
    'result.statuscode': results.warnings.length > 0 ? '1' : '0',
  }
  const code = printAnswer(call, parts, stdout)
  return { out: bufferedText(stdout), code }
}

describe('skep build --call', () => {
  it('reads the method with its options', () => {
    assert.deepEqual(parseCall('build', true), { name: 'lint', json: false, ignoresStatus: false })
    assert.equal(parseCall('build', false), undefined)
    assert.deepEqual(parseCall('outline,format=json,ignorestatus=true', false), {
      name: 'outline',
      json: true,
      ignoresStatus: true,
    })
    assert.throws(() => parseCall('a,b', false), /invalid print value: a,b/)
    assert.throws(() => parseCall('a,b=c', false), /invalid print field: b=c/)
  })

  it('prints the answer and exits as docker does', () => {
    assert.deepEqual(printed('check', { warnings: [] }), { out: 'Check complete, no warnings found.\n', code: 0 })
    assert.deepEqual(printed('check', { warnings: [{}] }), {
      out: 'Check complete, 1 warning has been found!\n\nWARNING: A\n',
      code: 1,
    })
    assert.equal(printed('check,ignorestatus=1', { warnings: [{}] }).code, 0)
    const buildError = { message: 'wrong', location: { ranges: [{ start: { line: 2 } }] } }
    assert.throws(
      () => printed('check', { warnings: [], buildError }),
      /ERROR: wrong\nDockerfile:2\n-+\n.*\n.*>>> CMD x/,
    )
  })
})

describe('warnings about a Dockerfile', () => {
  const found = ['A', 'B'].map((rule) => ({
    rule,
    description: 'Why',
    url: 'https://a.test/',
    text: 'a text',
    lines: { first: 2, last: 2 },
  }))

  it('go from the builder to the end of the build’s display', () => {
    const progress = new BuildProgress(new ManualClock())
    progress.begin('[internal] load build definition from Dockerfile')
    progress.end()
    const told = progress.translate({ warnings: { source: { name: 'Dockerfile', text: 'FROM a\nCMD x\n' }, found } })
    const warnings = told.flatMap((message) => decodeStatus(message).warnings)
    assert.equal(
      warningsText(warnings.slice(0, 1), false),
      '\n 1 warning found (use skep --debug to expand):\n - A: a text (line 2)\n',
    )
    assert.match(
      warningsText(warnings, true),
      /2 warnings found:\n - A: .*\nWhy\nMore info: https:\/\/a.test\/\nDockerfile:2\n/,
    )
    assert.equal(warningsText([], true), '')
  })
})
