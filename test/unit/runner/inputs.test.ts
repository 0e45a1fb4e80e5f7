import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { Inputs } from '#test/runner/inputs.js'

describe('the hash of the inputs of a test', () => {
  let directory: string
  beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'skep-inputs-'))))
  afterEach(() => rmSync(directory, { recursive: true }))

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
