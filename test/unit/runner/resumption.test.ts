import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { emptyResult, type Result } from '#test/runner/result.js'
import { Resumption } from '#test/runner/resumption.js'
import type { Job } from '#test/runner/suites.js'

describe('a run that is resumed', () => {
  let directory: string
  const suite = { name: 'unit', paths: [], timeoutMs: 1, usualSeconds: 1 }
  const jobs: Job[] = [
    ...['a', 'b'].map((name) => ({ name, suite, files: [`test/unit/${name}.test.ts`] })),
    { name: 'lint', command: [] },
  ]
  const write = (path: string, text = 'changed'): void => {
    mkdirSync(dirname(join(directory, path)), { recursive: true })
    writeFileSync(join(directory, path), text)
  }
  const resume = (env = {}): Resumption => new Resumption(jobs, join(directory, '.cache/passes.txt'), directory, env)
  const record = (name: string, result: Partial<Result>): void => resume().record({ ...emptyResult(name), ...result })
  const listLeft = (env = {}): string[] => jobs.filter((job) => !resume(env).findPass(job)).map(({ name }) => name)

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'skep-resumption-'))
    write('package.json', '{}')
    write('.gitignore', '.cache')
    write('test/unit/a.test.ts', "import './helper.js'")
    for (const path of ['test/unit/b.test.ts', 'test/unit/helper.ts']) write(path, 'first')
    execFileSync('git', ['init', '-q'], { cwd: directory })
    for (const { name } of jobs) record(name, { passed: 3 })
  })
  afterEach(() => rmSync(directory, { recursive: true }))

  it('repeats the checks, and no test file that has passed', () => assert.deepEqual(listLeft(), ['lint']))

  for (const path of ['src/base/clock.ts', 'docs/tutorial.md', 'test/data/compose.yml'])
    it(`repeats all after a change of ${path}`, () => {
      write(path)
      assert.deepEqual(listLeft(), ['a', 'b', 'lint'])
    })

  for (const path of ['test/unit/a.test.ts', 'test/unit/helper.ts'])
    it(`repeats only the file that uses ${path} after its change`, () => {
      write(path)
      assert.deepEqual(listLeft(), ['a', 'lint'])
    })

  it('repeats all with another length of the disturbances', () =>
    assert.deepEqual(listLeft({ TROUBLE_MINUTES: '1' }), ['a', 'b', 'lint']))

  it('repeats a file that has failed, has skipped a test or was interrupted', () => {
    for (const result of [{ failures: ['one'] }, { skipped: 1 }, { isLeftOut: true }]) {
      record('b', { passed: 3 })
      record('b', { passed: 3, ...result })
      assert.deepEqual(listLeft(), ['b', 'lint'])
    }
  })

  it('counts no pass after a change during the run, even if it is undone', () => {
    const run = resume()
    write('src/edited.ts')
    run.record({ ...emptyResult('a'), passed: 3 })
    rmSync(join(directory, 'src'), { recursive: true })
    run.record({ ...emptyResult('b'), passed: 3 })
    assert.deepEqual(listLeft(), ['a', 'b', 'lint'])
  })

  it('repeats the files of a process that did not end', () => {
    record('their process', { failures: ['did not end'], suspects: ['a', 'b'] })
    assert.deepEqual(listLeft(), ['a', 'b', 'lint'])
  })

  it('repeats all outside of a clone', () => {
    rmSync(join(directory, '.git'), { recursive: true })
    record('a', { passed: 3 })
    assert.deepEqual(listLeft(), ['a', 'b', 'lint'])
  })
})
