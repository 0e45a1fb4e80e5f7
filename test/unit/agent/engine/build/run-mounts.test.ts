import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { BuildCache } from '#engine/build/cache/build-cache.js'
import type { CopySource } from '#engine/build/copy/copy-source.js'
import { parseRunMount } from '#engine/build/dockerfile/mount-options.js'
import { RunMounts } from '#engine/build/run/run-mounts.js'

describe('the cache mounts of a RUN', () => {
  let folder: string
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'skep-mounts-'))))
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  /** A cache in which everything is new. */
  const cache = {
    acquire(key: string) {
      const path = join(folder, key.replace(/\W/g, '-'))
      mkdirSync(path)
      return Promise.resolve({ path, fresh: true, release: () => undefined })
    },
  } as unknown as BuildCache
  const prepare = (mounts: readonly string[], source?: CopySource): Promise<RunMounts> =>
    RunMounts.prepare(
      mounts.map((one) => parseRunMount(`type=cache,${one}`, (value) => value, '/')),
      [],
      {
        cache,
        folder,
        sourceOf: () => (source ? Promise.resolve(source) : Promise.reject(new Error('no source'))),
        session: undefined,
        users: undefined,
        signal: new AbortController().signal,
      },
    )

  it('are separate for users who could not write to those of others', async () => {
    const ids = ['id=x,target=/a', 'id=x,target=/b,uid=0,mode=0755', 'id=x,target=/c,uid=5', 'id=x,target=/d,uid=5']
    await using prepared = await prepare(ids)
    const [root, alsoRoot, user, sameUser] = prepared.mounts.map(({ Source }) => Source)
    assert.deepEqual([alsoRoot, sameUser], [root, user])
    assert.notEqual(user, root)
  })

  it('start with the files of another stage as they are', async () => {
    const stage = join(folder, 'stage')
    mkdirSync(stage)
    writeFileSync(join(stage, 'secret'), 'x', { mode: 0o600 })
    const source = {
      keepsOwners: true,
      describe: () => Promise.resolve({ kind: 'dir', matches: 1, digest: '1' }),
      hold: () => Promise.resolve({ root: stage, [Symbol.asyncDispose]: () => Promise.resolve() }),
    } as unknown as CopySource
    await using prepared = await prepare(['target=/a,from=stage'], source)
    assert.equal(statSync(join(prepared.mounts[0]?.Source ?? '', 'secret')).mode & 0o7777, 0o600)
  })
})
