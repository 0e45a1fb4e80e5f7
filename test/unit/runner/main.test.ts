import { strict as assert } from 'node:assert'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { exec } from '#sys/exec.js'
import { aloneMark, root } from '#test/runner/suites.js'

describe('the test runner', function () {
  this.timeout(120_000)
  let folder: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-suites-'))
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const file = (name: string, text: string): string => {
    const path = join(folder, `${name}.test.ts`)
    writeFileSync(path, text)
    return path
  }
  const run = async (
    args: string[],
    more: NodeJS.ProcessEnv = {},
  ): Promise<{ output: string; code: number | null }> => {
    const env = { ...process.env, SKEP_SUITE_RESULTS: join(folder, 'results'), ...more }
    const main = join(root, 'test/runner/main.ts')
    const { stdout, stderr, code } = await exec(process.execPath, ['--import', 'tsx', main, ...args], { env })
    return { output: stdout + stderr, code }
  }
  const fine = "it('passes', () => undefined)"
  const hangs = "it('never ends', () => new Promise(() => undefined))"

  it('fails if a test leaves something that keeps its process alive, and says what', async () => {
    const loops = file('loops', "it('passes', () => { const again = () => setTimeout(again, 50); again() })")
    const { output, code } = await run([loops], { SKEP_SUITE_LIMITS_MS: '600000,1000' })
    assert.equal(code, 1, output)
    assert.match(output, /its process did not end within 1 s of its last test; it is kept by .*1 Timeout/)
    assert.match(output, /begun \d+ times within 3 s: Timeout\n +at .*again .*loops\.test\.ts/)
    assert.match(output, /\n1 passed, 1 failed, 0 skipped\n$/)
  })

  it('ends a file that takes too long, and says where it was', async () => {
    const { output, code } = await run([file('waits', hangs)], { SKEP_SUITE_LIMITS_MS: '2000,500' })
    assert.equal(code, 1, output)
    assert.match(output, /waits\.test\.ts: not over after 2 s, in: (never ends|its start)/)
    assert.match(output, /\n0 passed, 1 failed, 0 skipped\n$/)
  })

  it('counts a file that exits, cannot be loaded or throws from a timer as failed, and runs the others', async () => {
    const { output, code } = await run([
      '--parallel=1',
      file('exits', "it('exits', () => process.exit(0))"),
      file('broken', "import './missing.js'"),
      file('throws', "it('throws', () => new Promise(() => setTimeout(() => { throw new Error('late') })))"),
      file('fine', fine),
    ])
    assert.equal(code, 1, output)
    assert.match(output, /exits\.test\.ts: its process ended with exit code 0, in: exits/)
    assert.match(output, /broken\.test\.ts: cannot be run\n.*missing\.js/)
    assert.match(output, /throws\.test\.ts: throws\n +Error: late/)
    assert.match(output, /\n1 passed, 3 failed, 0 skipped\n$/)
  })

  it('repeats at the end why and where each test failed, also those of the run that it continues', async () => {
    await run([file('wrong', "\nit('adds', () => { throw new Error('not 4\\n' + 'detail\\n'.repeat(1000)) })")])
    const { output, code } = await run(['--continue', file('fine', fine)])
    assert.equal(code, 1, output)
    const summary = output.slice(output.lastIndexOf('\nfailed:\n'))
    assert.match(summary, /wrong\.test\.ts: adds\n +Error: not 4\n +detail\n/)
    assert.match(summary, /at .*wrong\.test\.ts:2:/)
    assert.match(summary, /\n1 passed, 1 failed, 0 skipped\n$/)
    assert.ok(summary.length < 4_000, summary)
  })

  it('runs files side by side, but a marked test by itself, and records their times', async () => {
    const meets = (own: string, other: string): string => `
      import { existsSync, writeFileSync } from 'node:fs'
      it('meets the other file', async () => {
        writeFileSync('${folder}/${own}', '')
        while (!existsSync('${folder}/${other}')) await new Promise((resolve) => setTimeout(resolve, 20))
      })
      it('meets nobody ${aloneMark}', () => { if (existsSync('${folder}/${other}')) throw new Error('not alone') })`
    const { output, code } = await run(['--parallel=2', file('a', meets('a', 'b')), file('b', meets('b', 'a'))])
    assert.equal(code, 0, output)
    assert.match(output, /\n4 passed, 0 failed, 0 skipped\n$/)
    assert.match(readFileSync(join(folder, 'results/times.txt'), 'utf8'), /^ +\d+\.\d +\d+\.\d \S+\/a\.test\.ts$/m)
  })

  it('names the files for which the time did not suffice', async () => {
    const args = ['--parallel=1', '--within=4', file('a', hangs), file('b', hangs)]
    const { output } = await run(args, { SKEP_SUITE_LIMITS_MS: '600000,500' })
    assert.match(output, /for lack of time:\n( +\S+\/[ab]\.test\.ts\n){2}\n0 passed, 0 failed, 0 skipped\n$/)
  })

  it('names a missing program, and fails for it only in CI', async () => {
    const needs = file(
      'needs',
      `import { skipWithout } from '${root}/test/support/skip.js'
      it('needs', function () { skipWithout(this, 'frob', 'install it') })`,
    )
    const [local, ci] = [await run([needs], { CI: '' }), await run([needs], { CI: 'true' })]
    assert.match(
      local.output,
      /skipped:\n.*needs\.test\.ts: frob is missing: install it\n\n0 passed, 0 failed, 1 skipped/,
    )
    assert.match(ci.output, /\n0 passed, 1 failed, 0 skipped\n$/)
    assert.deepEqual([local.code, ci.code], [0, 1])
  })

  it('refuses a name that matches no test', async () => {
    const { output, code } = await run(['unti'])
    assert.equal(code, 2)
    assert.match(output, /'unti' is no suite/)
  })
})
