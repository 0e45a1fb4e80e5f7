import { strict as assert } from 'node:assert'
import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, copyFileSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { repositoryRoot } from '../../lab/lab-paths.js'

const ownFlag = '--max-semi-space-size=32'
const programOf = (word: string): string => `#!/usr/bin/env -S node ${ownFlag} --
'use strict'
function fail() { throw new Error('on line three') }
if (process.argv[2] === 'throw') fail()
process.stdout.write('${word} ' + require('node:path').basename(__filename))
`

const spy = `const vm = require('node:vm')
vm.Script = class extends vm.Script {
  constructor(text, options) {
    super(text, options)
    process.stdout.write(this.cachedDataRejected === false ? 'stored, ' : 'compiled, ')
  }
}`

describe("the daemon's launcher", () => {
  let folder: string
  let path: string

  function build(name: string, program: string): void {
    const script = `import { storeDaemonCode, writeCachedDaemon } from ${JSON.stringify(join(repositoryRoot, 'scripts/fast-start.mjs'))}; writeCachedDaemon(...process.argv.slice(1)); storeDaemonCode(process.argv[1])`
    execFileSync(process.execPath, ['--input-type=module', '-e', script, join(folder, name), program], {
      stdio: 'pipe',
    })
  }
  const run = (...flags: string[]): string =>
    execFileSync(process.execPath, [ownFlag, ...flags, '--require', join(folder, 'spy.cjs'), path], {
      encoding: 'utf8',
    })

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-launcher-'))
    path = join(folder, 'daemon')
    writeFileSync(join(folder, 'spy.cjs'), spy)
    build('daemon', programOf('old'))
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  it('uses the stored code with the flags of its first line, also through a link', () => {
    assert.equal(run(), 'stored, old daemon')
    symlinkSync(path, join(folder, 'link'))
    path = join(folder, 'link')
    assert.equal(run(), 'stored, old daemon')
  })

  it('compiles the program if the code is for other flags, writable by others, incomplete or missing', () => {
    assert.equal(run('--no-opt'), 'compiled, old daemon')
    chmodSync(`${path}.cache`, 0o664)
    assert.equal(run(), 'compiled, old daemon')
    chmodSync(`${path}.cache`, 0o644)
    truncateSync(`${path}.cache`, 100)
    assert.equal(run(), 'compiled, old daemon')
    rmSync(`${path}.cache`)
    assert.equal(run(), 'compiled, old daemon')
  })

  it('never runs the code of another build while an upgrade replaces the files', () => {
    // Both programs have the same length, which is all that V8 compares.
    build('next', programOf('new'))
    copyFileSync(join(folder, 'next.js'), `${path}.js`)
    assert.equal(run(), 'compiled, new daemon')
    copyFileSync(join(folder, 'next.cache'), `${path}.cache`)
    assert.equal(run(), 'stored, new daemon')
  })

  it('keeps the names and line numbers in stack traces', () => {
    const { stderr } = spawnSync(process.execPath, [path, 'throw'], { encoding: 'utf8' })
    assert.ok(stderr.includes(`at fail (${path}.js:3:25)`), stderr)
  })

  it('is not built if the program cannot load', () => {
    assert.throws(() => build('broken', '#!/bin/node\nrequire("absent")'), /broken cannot load.*Cannot find module/s)
  })
})
