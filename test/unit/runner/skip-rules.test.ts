import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { groups } from '#test/runner/groups.js'
import { Inputs } from '#test/runner/inputs.js'
import { Passes } from '#test/runner/passes.js'
import { emptyResult, type Result } from '#test/runner/result.js'
import { findSkipRule, inputsOfAll, skipRules } from '#test/runner/skip-rules.js'
import { listJobs, root, type Job } from '#test/runner/suites.js'
import { skipBecause } from '#test/support/skip.js'

describe('the rule by which CI skips slow tests', () => {
  let directory: string
  beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'skep-skip-rules-'))))
  afterEach(() => rmSync(directory, { recursive: true }))

  describe('hashing inputs', () => {
    const write = (path: string, text = 'changed'): void => {
      mkdirSync(dirname(join(directory, path)), { recursive: true })
      writeFileSync(join(directory, path), text)
    }
    const hash = (): string | undefined => new Inputs(directory).hash(['src/migrate'], ['test/e2e/move.test.ts'])
    beforeEach(() => {
      write('package.json', JSON.stringify({ imports: { '#base/*.js': './src/base/*.ts' } }))
      write('.gitignore', '*.log')
      write('test/e2e/move.test.ts', "import { Lab } from '../lab.js'")
      write('test/lab.ts', "import { clock } from '#base/clock.js'")
      write('src/base/clock.ts', "import './other.js'")
      for (const path of ['src/migrate/steps.ts', 'src/base/other.ts']) write(path, 'first')
      for (const words of [
        ['init', '-q'],
        ['add', '.'],
      ])
        execFileSync('git', words, { cwd: directory })
    })

    const changes: Record<string, () => void> = {
      'a changed input': () => write('src/migrate/steps.ts'),
      'a new file that is not committed': () => write('src/migrate/new.ts'),
      'a removed input': () => rmSync(join(directory, 'src/migrate/steps.ts')),
      'a renamed input': () => renameSync(join(directory, 'src/migrate/steps.ts'), join(directory, 'src/migrate/a.ts')),
      'a changed test': () => write('test/e2e/move.test.ts'),
      'a changed helper': () => write('test/lab.ts', "import { timer } from '#base/clock.js'"),
      'a change of the source that a helper imports': () => write('src/base/clock.ts'),
    }
    for (const [what, change] of Object.entries(changes))
      it(`notices ${what}`, () => {
        const before = hash()
        change()
        assert.notEqual(hash(), before)
      })

    it('ignores other source, and what git ignores', () => {
      const before = hash() ?? assert.fail('no hash')
      for (const path of ['src/base/other.ts', 'src/migrate/run.log']) write(path)
      assert.equal(hash(), before)
    })

    it('gives no hash outside of a clone', () => {
      writeFileSync(join(directory, 'package.json'), '{}')
      rmSync(join(directory, '.git'), { recursive: true })
      assert.equal(hash(), undefined)
    })
  })

  describe('in this repository', () => {
    before(function () {
      if (!existsSync(join(root, '.git'))) skipBecause(this, 'this is no clone, so CI would skip nothing')
    })
    const jobOf = (name: string): Job => listJobs(name)[0] ?? assert.fail(name)
    const slow = jobOf('test/e2e/migration/guide-from-docker.test.ts')
    const path = (): string => join(directory, 'passes.txt')
    const record = (job: Job, result: Partial<Result>): void =>
      new Passes([job], path()).record([{ ...emptyResult(job.name), ...result }], [job])
    const skip = (job: Job): Result | undefined => new Passes([job], path()).skip(job)

    it('skips a file only after it has passed with the same inputs, and counts its tests', () => {
      assert.equal(skip(slow), undefined)
      record(slow, { passed: 3 })
      assert.deepEqual([skip(slow)?.passed, skip(slow)?.skipped], [0, 3])
      writeFileSync(path(), readFileSync(path(), 'utf8').replace(/^\w{16}/m, '0'.repeat(16)))
      assert.equal(skip(slow), undefined)
    })

    it('takes no file for passed that has skipped a test or was interrupted', () => {
      for (const result of [{ skipped: 1 }, { isLeftOut: true }]) {
        record(slow, { passed: 3, ...result })
        assert.equal(skip(slow), undefined)
      }
    })

    it('forgets a pass once the file fails', () => {
      record(slow, { passed: 3 })
      record(slow, { passed: 2, failures: ['one'] })
      assert.equal(skip(slow), undefined)
    })

    it('never skips a main path, or a file without a rule', () => {
      for (const job of ['dashboard/main-path', 'volumes/mistakes'].map((name) => jobOf(`test/e2e/${name}.test.ts`))) {
        record(job, { passed: 3 })
        assert.equal(skip(job), undefined)
      }
    })

    it('names only inputs and tests that exist', () => {
      const inputs = new Inputs(root)
      const paths = [...inputsOfAll, ...skipRules.flatMap((rule) => rule.inputs)]
      assert.deepEqual(
        paths.filter((one) => inputs.list([one])?.length === 0),
        [],
      )
      const names = groups
        .long()
        .filter(findSkipRule)
        .map(({ name }) => name)
      const tests = skipRules.flatMap((rule) => rule.tests)
      assert.deepEqual(
        tests.filter((test) => !names.some((name) => name.includes(test))),
        [],
      )
    })
  })
})
