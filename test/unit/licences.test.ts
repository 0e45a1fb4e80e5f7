import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { findComponents, type Component } from '../../scripts/licences/components.mjs'
import { repositoryRoot } from '../lab/lab-paths.js'
import { assertHasNotices, listBundledPackages, listNativePackages } from '../support/releases/notices.js'

const read = (path: string): string => readFileSync(join(repositoryRoot, path), 'utf8')

describe('the licence notices in dist/', () => {
  const files = {
    skep: 'skep.LICENSES.txt',
    skepd: 'skepd.LICENSES.txt',
    client: 'client.LICENSES.txt',
    dashboard: 'dashboard/LICENSES.txt',
  }
  for (const [bundle, file] of Object.entries(files))
    it(`cover every package in the bundle ${bundle}`, () =>
      assertHasNotices(read(`dist/${file}`), listBundledPackages(bundle)))

  it("cover the programs of the daemon's threads", () => {
    // Only the scanner's thread has it.
    assertHasNotices(read('dist/skepd.LICENSES.txt'), ['node_modules/ae-cvss-calculator'])
  })

  it('cover the native modules, and the libraries that are compiled into them', () => {
    const text = read('dist/node_modules/LICENSES.txt')
    assertHasNotices(text, listNativePackages())
    for (const path of ['lmdb/libraries/liblmdb/LICENSE', 'lmdb/libraries/liblmdb/COPYRIGHT', 'lz4/lib/LICENSE'])
      assert.ok(text.includes(read(`node_modules/lmdb/dependencies/${path}`).trim()), path)
    assert.ok(text.includes('Martin Hedenfalk'))
  })

  it('cover the source files that are generated or adapted from other projects', async () => {
    const table = join(repositoryRoot, 'scripts/licences/embedded.mjs')
    const { inSources } = (await import(table)) as { inSources: Record<string, { name: string }[]> }
    const text = read('dist/skepd.LICENSES.txt')
    for (const [file, projects] of Object.entries(inSources)) {
      assert.ok(existsSync(join(repositoryRoot, file)), `${file} has moved`)
      for (const { name } of projects) assert.ok(text.includes(`=\n${name}\n`), name)
    }
    // Each directory in proto/ has the protocol of another project.
    for (const entry of readdirSync(join(repositoryRoot, 'proto'), { withFileTypes: true }))
      if (entry.isDirectory())
        assert.ok(
          Object.keys(inSources).some((file) => file.endsWith(`/gen/${entry.name}.js`)),
          `proto/${entry.name} has no notice`,
        )
  })
})

describe('the components of a bundle', () => {
  let directory: string
  beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'skep-licences-'))))
  afterEach(() => rmSync(directory, { recursive: true }))

  /** Writes the package `a`, and bundles its file `used`. */
  function findIn(used: string, files: Record<string, string>): Component[] {
    const manifest = JSON.stringify({ name: 'a', version: '1.0.0', license: 'MIT' })
    for (const [name, text] of Object.entries({ 'package.json': manifest, [used]: '', ...files })) {
      const path = join(directory, 'node_modules/a', name)
      mkdirSync(dirname(path), { recursive: true })
      writeFileSync(path, text)
    }
    return findComponents(directory, [`node_modules/a/${used}`])
  }

  it('have the licence files and copyright comments of the bundled files only', () => {
    const found = findIn('vendor/b/index.js', {
      LICENSE: 'of a',
      NOTICE: 'notice of a',
      'vendor/b/COPYING': 'of b',
      'vendor/b/index.js': '/* Copyright of b */\n/* Adds numbers. */\n',
      'vendor/c/LICENSE': 'of c',
    })
    assert.deepEqual(
      found.map(({ purl, notices }) => [purl, notices]),
      [['pkg:npm/a@1.0.0', ['of a', 'notice of a', 'of b', '/* Copyright of b */']]],
    )
  })

  it('fail the build if a package has no licence file', () =>
    assert.throws(() => findIn('index.js', {}), /a has no licence file/))

  it('fail the build if the parts of a native module are unknown', () =>
    assert.throws(() => findIn('a.node', { LICENSE: 'of a' }), /a 1\.0\.0 has a native module: list what/))
})
