import { strict as assert } from 'node:assert'
import { chmodSync, chownSync, copyFileSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { exec, execOk } from '#sys/exec.js'
import { repositoryRoot } from '../lab/lab-paths.js'
import { copyForAllUsers, ensurePublic } from '../lab/public-copy.js'

const asNobody = ['--reuid=65534', '--regid=65534', '--clear-groups']

describe("a clone and Node.js in somebody's private home directory", function () {
  this.timeout(300_000)
  let directory: string
  const at = (path: string): string => join(directory, path)
  const modeOf = (path: string): number => statSync(at(path)).mode & 0o777

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'skep-private-'))
    chmodSync(directory, 0o755)
    mkdirSync(at('home/clone'), { recursive: true, mode: 0o700 })
    chownSync(at('home'), 1000, 1000)
  })
  afterEach(() => rmSync(directory, { recursive: true }))

  it('pass the unit tests that run as an ordinary user, also with the umask 077', async () => {
    copyFileSync(process.execPath, at('home/node'))
    chmodSync(at('home/node'), 0o700)
    const files = ['link', 'setup', 'cli/project-paths'].map((name) => `test/unit/${name}.test.ts`)
    const mocha = ['node_modules/mocha/bin/mocha.js', '--reporter=json', '--timeout=120000', ...files]
    const script = 'umask 077; mount --rbind "$0" clone; cd clone; exec node "$@"'
    const tests = 'from a fresh clone|get dist/dashboard back|the user may not read'
    const { code, stdout, stderr } = await exec(
      'unshare',
      ['--mount', 'sh', '-ec', script, repositoryRoot, ...mocha, '--grep', tests],
      { cwd: at('home'), env: { ...process.env, PATH: [at('home'), process.env['PATH']].join(delimiter) } },
    )
    assert.equal(code, 0, stdout + stderr)
    assert.equal((JSON.parse(stdout) as { passes: unknown[] }).passes.length, 3)
    assert.deepEqual(['home', 'home/node'].map(modeOf), [0o700, 0o700])
  })

  it('give other users copies of their files, and keep their own permissions', async () => {
    writeFileSync(at('home/clone/program'), '#!/bin/sh\ncat "$1"\n', { mode: 0o700 })
    writeFileSync(at('home/clone/data'), 'content', { mode: 0o600 })
    const program = ensurePublic(at('home/clone/program'), directory)
    const data = join(copyForAllUsers(at('home/clone'), at('copy')), 'data')
    assert.equal(await execOk('setpriv', [...asNobody, program, data]), 'content')
    assert.equal(ensurePublic(program, at('unused')), program)
    const originals = ['home', 'home/clone', 'home/clone/program', 'home/clone/data']
    assert.deepEqual(originals.map(modeOf), [0o700, 0o700, 0o700, 0o600])
  })
})
