import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execOk } from '#sys/exec.js'
import { isNeededAtRuntime } from '../../scripts/package/runtime-files.mjs'
import { listSourceFiles } from '../../scripts/package/source-files.mjs'
import { repositoryRoot } from '../lab/lab-paths.js'

describe('the packages for distributions', () => {
  it('have the programs and licences of npm packages, but no sources, tests and files of editors', () => {
    const needed = [
      ...['lmdb/dist/index.cjs', 'lmdb/package.json', 'lmdb/dict/dict.txt', 'koffi/src/koffi/src/static.cjs'],
      ...['@lmdb/lmdb-linux-x64/node.napi.glibc.node', 'lmdb/dependencies/lz4/LICENSE', 'koffi/LICENSE.txt'],
      'lmdb/dependencies/lmdb/libraries/liblmdb/COPYRIGHT',
    ]
    const others = [
      ...['a/index.js.map', 'a/index.d.ts', 'a/README.md', 'a/tests/x.js', 'a/.idea/x.xml', 'a/src/x.hh', 'a/test.js'],
      ...['a/.claude/b/index.js', 'a/rollup.config.js', 'a/tsconfig.json', 'a/x.musl.node', 'a/node.abi115.glibc.node'],
      ...['lmdb/dependencies/lz4/lib/liblz4.pc.in', 'a/test-worker.js', 'a/build-test.js', 'a/binding.gyp'],
      'a/.idea/copy/LICENSE',
    ]
    assert.deepEqual([...needed, ...others].filter(isNeededAtRuntime), needed)
  })

  it('have the pages of a clone without those that git ignores, and all pages of other sources', async () => {
    const project = mkdtempSync(join(tmpdir(), 'skep-sources-'))
    const listPages = (): string[] => listSourceFiles(join(project, 'pages')).sort()
    try {
      mkdirSync(join(project, 'pages/cli'), { recursive: true })
      for (const name of ['cli/a.md', 'b.md', 'debug.log']) writeFileSync(join(project, 'pages', name), '')
      assert.deepEqual(listPages(), ['b.md', 'cli/a.md', 'debug.log'])
      writeFileSync(join(project, '.gitignore'), '*.log')
      await execOk('sh', ['-c', 'git init -q && git add pages && rm pages/b.md && touch pages/new.md'], {
        cwd: project,
      })
      assert.deepEqual(listPages(), ['cli/a.md', 'new.md'])
    } finally {
      rmSync(project, { recursive: true })
    }
  })

  it("are built with the user's registry and proxy, but with no other variable", async () => {
    const kept = { HOME: '/home/ada', https_proxy: 'http://proxy.example', npm_config_registry: 'https://npm.example' }
    const others = {
      NODE_OPTIONS: '--no-warnings',
      NODE_ENV: 'test',
      ESBUILD_BINARY_PATH: '/a',
      npm_config_omit: 'dev',
    }
    const script = `import('./scripts/package/environment.mjs').then((it) => console.log('%j', it.cleanEnvironment()))`
    const printed = await execOk(process.execPath, ['-e', script], { cwd: repositoryRoot, env: { ...kept, ...others } })
    assert.deepEqual(JSON.parse(printed), kept)
  })
})
