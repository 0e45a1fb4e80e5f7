import { strict as assert } from 'node:assert'
import { execFileSync, spawnSync } from 'node:child_process'
import {
  chmodSync,
  chownSync,
  copyFileSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { skipBecause } from '#test/support/skip.js'

/** Contains what packing could damage: a text of several lines, `//` in a text, and characters beyond ASCII. */
const program = `#!/usr/bin/env node
const text = \`one
//two \${/[µ🐝]/u.test('µ')}
\`
function later() { return text + /^\\S+$/.test(__filename) + typeof require('node:fs').readFileSync }
if (process.argv.includes('throw')) throw new Error('on line six')
process.stdout.write(later())
`
const output = 'one\n//two true\ntruefunction'

describe('programs with compiled code beside them', () => {
  let folder: string
  let path: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-fast-'))
    path = join(folder, 'program')
    const script = `import { storeCommandCode, writeCached } from ${JSON.stringify(join(repositoryRoot, 'scripts/fast-start.mjs'))}; process.umask(0); writeCached(${JSON.stringify(path)}, ${JSON.stringify(program)}, 'program 1'); storeCommandCode(${JSON.stringify(path)})`
    execFileSync(process.execPath, ['--input-type=module', '-e', script])
    chmodSync(path, 0o755)
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const run = (...flags: string[]): string => execFileSync(process.execPath, [...flags, path], { encoding: 'utf8' })

  /** Whether V8 has accepted the compiled code. It refuses it in this process once another test has set a flag. */
  function isUsed(...flags: string[]): boolean {
    const spied = `require('node:vm').Script = class extends require('node:vm').Script { constructor(text, options) { super(text, options); process.stdout.write(this.cachedDataRejected === false ? 'used' : 'compiled') } }`
    writeFileSync(join(folder, 'spy.cjs'), spied)
    const printed = run(...flags, '--require', join(folder, 'spy.cjs'))
    assert.ok(printed.endsWith(output))
    return printed.startsWith('used')
  }

  it('run directly, through a link, from a read-only directory, and without the compiled code', () => {
    assert.equal(execFileSync(path, { encoding: 'utf8' }), output)
    symlinkSync(path, join(folder, 'link'))
    assert.equal(execFileSync(join(folder, 'link'), { encoding: 'utf8' }), output)
    chmodSync(folder, 0o555)
    assert.equal(run(), output)
    chmodSync(folder, 0o755)
    copyFileSync(path, join(folder, 'alone'))
    assert.equal(execFileSync(join(folder, 'alone'), { encoding: 'utf8' }), output)
  })

  it('answer --version at once', () => {
    for (const option of ['--version', '-v'])
      assert.equal(execFileSync(path, [option], { encoding: 'utf8' }), 'program 1\n')
    assert.equal(execFileSync(path, ['--version', 'more'], { encoding: 'utf8' }), output)
  })

  it('receive all options, even those that Node.js has too', () => {
    const script = `import { firstLine } from ${JSON.stringify(join(repositoryRoot, 'scripts/fast-start.mjs'))}; process.stdout.write(firstLine(['--no-deprecation']))`
    const line = execFileSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' })
    writeFileSync(path, `${line}\nprocess.stdout.write(process.argv.slice(2).join(' '))\n`)
    for (const options of [
      ['--env-file', '/nope'],
      ['run', '--env-file=/nope'],
      ['--', '--version'],
    ]) {
      assert.equal(execFileSync(path, options, { encoding: 'utf8' }), options.join(' '))
    }
  })

  it('need no compilation', () => {
    assert.equal(isUsed(), true)
    assert.equal(isUsed('--no-opt'), false)
  })

  it('run even if the compiled code is damaged, or for another program or other flags', () => {
    const cache = readFileSync(`${path}.cache`)
    // The length is right, but the last pages were not written to the disk before a power failure.
    const unwritten = Buffer.concat([
      cache.subarray(0, cache.length / 4),
      Buffer.alloc(cache.length - Math.floor(cache.length / 4)),
    ])
    for (const wrong of [
      Buffer.alloc(0),
      cache.subarray(0, 20),
      cache.subarray(0, cache.length / 2),
      cache.subarray(0, 32),
      unwritten,
      Buffer.concat([Buffer.alloc(32, 'a'), cache.subarray(32)]),
    ]) {
      writeFileSync(`${path}.cache`, wrong)
      assert.equal(run(), output)
    }
    writeFileSync(`${path}.cache`, cache)
    assert.equal(run('--no-opt', '--stack-size=900'), output)
  })

  it('ignore compiled code of another Node.js, or that others than its owner can have written', function () {
    assert.equal(statSync(`${path}.cache`).mode & 0o777, 0o644)
    assert.equal(isUsed(), true)
    writeFileSync(join(folder, 'other.cjs'), "Object.defineProperty(process, 'version', { value: 'v20.0.1' })")
    assert.equal(isUsed('--require', join(folder, 'other.cjs')), false)
    for (const mode of [0o664, 0o646]) {
      chmodSync(`${path}.cache`, mode)
      assert.equal(isUsed(), false)
    }
    chmodSync(`${path}.cache`, 0o644)
    if (process.getuid?.() !== 0) skipBecause(this, 'only root can give a file away')
    chownSync(`${path}.cache`, 65534, 65534)
    assert.equal(isUsed(), false)
  })

  it('have the right line numbers in errors', () => {
    const { stderr } = spawnSync(process.execPath, [path, 'throw'], { encoding: 'utf8' })
    const line =
      readFileSync(path, 'latin1')
        .split('\n')
        .findIndex((one) => one.includes('on line six')) + 1
    assert.match(stderr, new RegExp(`program:${line}:`))
  })
})
