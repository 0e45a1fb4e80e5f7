import { strict as assert } from 'node:assert'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { exec } from '#sys/exec.js'
import { readIfPresent } from '#sys/files.js'
import { root } from '#test/runner/suites.js'
import { eventually } from '#test/support/eventually.js'
import { skipBecause } from '#test/support/skip.js'
import { loadTypeScript } from '#test/support/typescript-loader.js'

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
  const command = [loadTypeScript, join(root, 'test/runner/main.ts')]
  const environment = (): NodeJS.ProcessEnv => ({ ...process.env, SKEP_SUITE_RESULTS: join(folder, 'results') })
  const run = async (
    args: string[],
    more: NodeJS.ProcessEnv = {},
  ): Promise<{ output: string; code: number | null }> => {
    const env = { ...environment(), ...more }
    const { stdout, stderr, code } = await exec(process.execPath, [...command, ...args], { env })
    return { output: stdout + stderr, code }
  }
  const fine = "it('passes', () => undefined)"
  const hangs = "it('never ends', () => new Promise(() => undefined))"
  /** Creates the file `own`, and waits for `other`. */
  const meets = (own: string, other: string): string => `
    import { existsSync, writeFileSync } from 'node:fs'
    it('meets the other file', async () => {
      writeFileSync('${folder}/${own}', '')
      while (!existsSync('${folder}/${other}')) await new Promise((resolve) => setTimeout(resolve, 20))
    })`
  const waitForFile = (name: string): Promise<boolean> =>
    eventually(`${name} exists`, () => existsSync(join(folder, name)), { timeoutMs: 60_000 })

  it('fails if a test leaves something that keeps its process alive, and says what', async () => {
    const loops = file('loops', "it('passes', () => { const again = () => setTimeout(again, 50); again() })")
    const { output, code } = await run([loops], { SKEP_SUITE_LIMITS_MS: '600000,1000' })
    assert.equal(code, 1, output)
    assert.match(output, /its process did not end within 1 s of its last test; it is kept by .*1 Timeout/)
    assert.match(output, /begun \d+ times within 3 s: Timeout\n +at .*again .*loops\.test\.ts/)
    assert.match(output, /\n1 passed, 1 failed, 0 skipped\n$/)
  })

  it('ends a file that takes too long, and says where it was', async () => {
    const { output, code } = await run([file('waits', hangs)], { SKEP_SUITE_LIMITS_MS: '2000,10000' })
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

  it('fails a file without tests, with `only` or with a dropped assertion, and after a run without results', async () => {
    const rejects = "import assert from 'node:assert'\nconst check = async () => assert.fail('wrong')\n"
    const { output } = await run([
      '--parallel=1',
      '--continue',
      file('empty', "describe('nothing', () => undefined)"),
      file('only', `it.only('alone', () => undefined)\n${fine}`),
      file('drops', `${rejects}it('drops', () => void check())`),
      file('late', `${rejects}let p; it('starts', () => void (p = check())); it('awaits', () => assert.rejects(p))`),
    ])
    assert.match(output, /the run before this one: has crashed/)
    assert.match(output, /empty\.test\.ts: defines no test/)
    assert.match(output, /only\.test\.ts: cannot be run\n.*only/)
    assert.match(output, /drops\.test\.ts: an assertion failed .*\n.*wrong/)
    assert.match(output, /\n3 passed, 4 failed, 0 skipped\n$/)
  })

  it('survives more output than a string holds, and ends the programs that a crashed test has started', async () => {
    const floods = `
      import { spawn } from 'node:child_process'
      import { ftruncateSync } from 'node:fs'
      it('floods', () => {
        ftruncateSync(1, 2 ** 30)
        console.log('started', spawn('sleep', ['600']).pid)
        process.exit(3)
      })`
    const { output } = await run([file('floods', floods)])
    assert.match(output.slice(-1000), /\n0 passed, 1 failed, 0 skipped\n$/)
    const status = `/proc/${/started (\d+)/.exec(output)?.[1] ?? assert.fail('the end of the output is lost')}/status`
    await eventually('it has ended', () => !existsSync(status) || readFileSync(status, 'utf8').includes('zombie'))
  })

  it('stretches a timeout, also if the test sets it itself', async () => {
    const prints = "it('prints', function () { console.log(this.timeout(), this.timeout(1000).timeout()) })"
    assert.match((await run([file('prints', prints)])).output, /^240000 4000$/m)
  })

  it('keeps the output of another run in the same checkout', async () => {
    const first = run([file('a', meets('a', 'b'))])
    await waitForFile('a')
    const second = await run([file('b', meets('b', 'a'))])
    assert.deepEqual([(await first).code, second.code], [0, 0])
    assert.equal(readdirSync(join(folder, 'results')).filter((name) => name.endsWith('.log')).length, 2)
  })

  for (const cause of ['a closed terminal', 'a closed pipe'])
    it(`cleans up and ends after ${cause}`, async () => {
      const cleans = `after(() => writeFileSync('${folder}/clean', ''))`
      const files = [file('a', `${meets('a', 'go')}\n${cleans}`), file('b', meets('b', 'go'))]
      const child = spawn(process.execPath, [...command, '--parallel=1', ...files], { env: environment() })
      await waitForFile('a')
      if (cause === 'a closed pipe') child.stdout.destroy()
      else child.kill('SIGHUP')
      writeFileSync(join(folder, 'go'), '')
      assert.deepEqual(await once(child, 'exit'), [130, null])
      assert.ok(existsSync(join(folder, 'clean')))
    })

  it('repeats at the end why and where each test failed, also those of the run that it continues', async () => {
    const wrong = file('wrong', "\nit('adds', () => { throw new Error('not 4\\n' + 'detail\\n'.repeat(1000)) })")
    await run([wrong])
    const { output, code } = await run(['--continue', wrong, file('fine', fine)])
    assert.equal(code, 1, output)
    const summary = output.slice(output.lastIndexOf('\nfailed:\n'))
    assert.match(summary, /wrong\.test\.ts: adds\n +Error: not 4\n +detail\n/)
    assert.match(summary, /at .*wrong\.test\.ts:2:/)
    assert.match(summary, /\n1 passed, 1 failed, 0 skipped\n$/)
    assert.ok(summary.length < 4_000, summary)
  })

  it('runs each failed file once more alone, says how that went, and counts it as failed either way', async () => {
    const failsOnce = `import { existsSync, writeFileSync } from 'node:fs'
      it('fails once', () => {
        if (existsSync('${folder}/tried')) return
        writeFileSync('${folder}/tried', '')
        throw new Error('too early')
      })`
    const record = join(folder, 'passes.txt')
    const files = [file('race', failsOnce), file('fault', "it('fails', () => { throw new Error('wrong') })")]
    const { output, code } = await run([`--resume=${record}`, ...files])
    assert.equal(code, 1, output)
    assert.match(output, /race\.test\.ts: passed alone, so look for a race/)
    assert.match(output, /fault\.test\.ts: failed alone too/)
    assert.match(output, /\n0 passed, 2 failed, 0 skipped\n$/)
    assert.doesNotMatch(readIfPresent(record) ?? '', /^\w+ [1-9]/m)
  })

  it('resumes a killed run with the files that have not passed, and counts all', async function () {
    if (!existsSync(join(root, '.git'))) skipBecause(this, 'this is no clone, so nothing would be resumed')
    const record = join(folder, 'passes.txt')
    const runsOnce = `import { writeFileSync } from 'node:fs'
      it('runs once', () => writeFileSync('${folder}/a', '', { flag: 'wx' }))`
    const args = ['--parallel=1', `--resume=${record}`, file('a', runsOnce), file('b', meets('b', 'go'))]
    const child = spawn(process.execPath, [...command, ...args], { env: environment() })
    await waitForFile('b')
    child.kill('SIGKILL')
    await once(child, 'exit')
    writeFileSync(join(folder, 'go'), '')
    const { output, code } = await run(args)
    assert.equal(code, 0, output)
    assert.match(output, /^1 files have passed in an earlier run.*\nRunning 1 files/)
    assert.match(output, /\n2 passed, 0 failed, 0 skipped\n$/)
  })

  it('runs files side by side, and records their times', async () => {
    const { output, code } = await run(['--parallel=2', file('a', meets('a', 'b')), file('b', meets('b', 'a'))])
    assert.equal(code, 0, output)
    assert.match(output, /\n2 passed, 0 failed, 0 skipped\n$/)
    assert.match(readFileSync(join(folder, 'results/times.txt'), 'utf8'), /^ +\d+\.\d +\d+\.\d \S+\/a\.test\.ts$/m)
  })

  it('fails the files for which the time did not suffice, started or not', async () => {
    const args = ['--parallel=1', '--within=4', ...['a', 'b', 'c'].map((name) => file(name, hangs))]
    const { output, code } = await run(args, { SKEP_SUITE_LIMITS_MS: '600000,10000' })
    assert.equal(code, 1, output)
    assert.match(
      output,
      /\nfailed:\n( +\S+\/[abc]\.test\.ts: not run to its end .*\n){3}\n0 passed, 3 failed, 0 skipped\n$/,
    )
  })

  it('takes a path from where npm was called, names a missing program, and fails for it only if programs are required', async () => {
    const needs = file(
      'needs',
      `import { skipWithout } from '${root}/test/support/skip.js'
      it('needs', function () { skipWithout(this, 'frob', 'install it') })`,
    )
    const local = await run([basename(needs)], { SKEP_REQUIRE_PROGRAMS: '', INIT_CWD: folder })
    const ci = await run([needs], { SKEP_REQUIRE_PROGRAMS: '1' })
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
