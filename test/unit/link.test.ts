import { strict as assert } from 'node:assert'
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { exec, execOk, type ExecResult } from '#sys/exec.js'
import { repositoryRoot } from '../lab/lab-paths.js'
import { makePublicNodeDirectory } from '../lab/public-copy.js'

const isRoot = process.getuid?.() === 0
const withoutRoot = isRoot ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'] : []

describe("the README's first command", function () {
  this.timeout(120_000)
  let home: string
  let programs: string
  let usualPath = process.env['PATH']
  const at = (path: string): string => join(home, path)
  function write(path: string, text: string): void {
    mkdirSync(dirname(at(path)), { recursive: true })
    writeFileSync(at(path), text, { mode: 0o755 })
  }
  function writeManifest(node: string): void {
    const manifest = { name: 'skep', version: '1.0.0', engines: { node }, bin: { skep: 'built' } }
    write('a clone/package.json', JSON.stringify({ ...manifest, devDependencies: { tool: 'file:tool' } }))
  }

  before(() => {
    programs = mkdtempSync(join(tmpdir(), 'skep-link-node-'))
    chmodSync(programs, 0o755)
    if (isRoot) usualPath = [makePublicNodeDirectory(programs), usualPath].join(delimiter)
  })
  after(() => rmSync(programs, { recursive: true }))
  beforeEach(() => {
    home = realpathSync(mkdtempSync(join(tmpdir(), 'skep-link-')))
    writeManifest('>=20.9')
    write('a clone/tool/package.json', JSON.stringify({ name: 'tool', version: '1.0.0' }))
    write('a clone/tool/skep', '#!/bin/sh\necho built\n')
    const build = "import fs from 'node:fs'; fs.copyFileSync('node_modules/tool/skep', 'built')"
    write('a clone/scripts/ensure-built.mjs', build)
    copyFileSync(join(repositoryRoot, 'scripts/link.mjs'), at('a clone/scripts/link.mjs'))
    write('.npmrc', `prefix=${at('global')}\noffline=true\nupdate-notifier=false\nignore-scripts=true\nomit=dev\n`)
  })
  afterEach(() => rmSync(home, { recursive: true }))

  /** Runs it as an ordinary user, with directories of the home in front of the PATH. */
  async function link(...bins: string[]): Promise<ExecResult> {
    if (isRoot) await execOk('chown', ['-R', '65534', home])
    const env = { HOME: home, PATH: [...bins.map(at), usualPath].join(delimiter) }
    return exec('env', [...withoutRoot, 'node', 'scripts/link.mjs'], { cwd: at('a clone'), env })
  }

  it('installs the command from a fresh clone, although npm runs no scripts', async () => {
    const { code, stderr } = await link('global/bin')
    assert.equal(code, 0, stderr)
    assert.equal(await execOk(at('global/bin/skep'), []), 'built\n')
  })

  it("uses ~/.local if npm's prefix is not writable, and fails until its advice about the PATH is followed", async () => {
    mkdirSync(at('global'), { mode: 0o555 })
    write('old/skep', '#!/bin/sh\n')
    const hidden = await link('old')
    assert.equal(hidden.code, 1)
    assert.ok(hidden.stderr.includes(`export PATH="${at('.local/bin')}:$PATH"`), hidden.stderr)
    assert.equal((await link('.local/bin')).code, 0)
  })

  it('passes over a directory named skep in the PATH, as a shell does', async () => {
    mkdirSync(at('projects/skep'), { recursive: true })
    const { code, stderr } = await link('projects', 'global/bin')
    assert.equal(code, 0, stderr)
  })

  it('fails if the build fails, or leaves no command', async () => {
    for (const build of ['process.exit(1)', '']) {
      write('a clone/scripts/ensure-built.mjs', build)
      const { code, stderr } = await link('global/bin')
      assert.equal(code, 1)
      assert.match(stderr, /skep was not installed/)
    }
  })

  it('refuses an old Node.js before it installs anything', async () => {
    writeManifest('>=100.0')
    const { code, stderr } = await link('global/bin')
    assert.equal(code, 1)
    assert.match(stderr, /needs Node.js 100.0 or later/)
    assert.ok(!existsSync(at('a clone/node_modules')))
  })
})
