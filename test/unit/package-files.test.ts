import { strict as assert } from 'node:assert'
import { resolve } from 'node:path'

describe('the packages for distributions', () => {
  it('have the programs and licences of npm packages, but no sources, tests and files of editors', async () => {
    const path = resolve(import.meta.dirname, '../../scripts/package/runtime-files.mjs')
    const { isNeededAtRuntime } = (await import(path)) as { isNeededAtRuntime: (path: string) => boolean }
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
})
