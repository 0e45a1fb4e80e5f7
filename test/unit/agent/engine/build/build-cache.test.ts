import { strict as assert } from 'node:assert'
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BuildCache, type CacheFolder } from '#engine/build/cache/build-cache.js'
import { pruneParts } from '#engine/build/cache/cache-prune.js'
import { idSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'
import { asRoot } from '#test/support/skip.js'

describe('the build cache', () => {
  const signal = new AbortController().signal
  const owner = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0, mode: 0o755 }
  const prune = async (one: BuildCache) =>
    pruneParts(await one.parts(), { matches: () => true }, () => Promise.resolve(0))
  let folder: string
  let store: MemoryKeyValue
  let cache: BuildCache
  const open = (): Promise<BuildCache> => BuildCache.open(folder, store, idSource(seededRng(7)), new ManualClock())

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-cache-'))
    store = new MemoryKeyValue()
    cache = await open()
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  asRoot(it)('removes for the automatic cleanup only idle mounts that no build of a user has used', async () => {
    const cleaned = await open()
    const take = (key: string) =>
      cleaned.acquire(key, 'shared', { uid: 0, gid: 0, mode: 0o755 }, new AbortController().signal)
    for (const key of ['services', 'both']) (await take(key)).release()
    {
      using _build = cleaned.beginUserBuild()
      for (const key of ['user', 'both']) (await take(key)).release()
    }
    ;(await take('both')).release()
    await take('busy')
    assert.deepEqual((await cleaned.pruneForServices(0)).ids, [])
    await cleaned.pruneForServices(Infinity)
    const left = (await cleaned.list()).map(({ Description }) => Description)
    assert.deepEqual(left, ['cached mount both', 'cached mount user', 'cached mount busy'])
  })

  it('empties a mount and its private copies for good, and leaves their current users the files', async () => {
    const users = [
      await cache.acquire('key', 'private', owner, signal),
      await cache.acquire('key', 'private', owner, signal),
    ]
    for (const { path } of users) writeFileSync(join(path, 'broken'), '')
    await cache.emptyMount('key')
    const next = await cache.acquire('key', 'shared', owner, signal)
    assert.deepEqual(
      [next, ...users].map(({ path }) => readdirSync(path)),
      [[], ['broken'], ['broken']],
    )
    writeFileSync(join(next.path, 'good'), '')
    cache = await open()
    const later = [
      await cache.acquire('key', 'private', owner, signal),
      await cache.acquire('key', 'private', owner, signal),
    ]
    assert.deepEqual(
      later.map(({ path }) => readdirSync(path)),
      [['good'], []],
    )
    for (const { path } of users) assert.equal(existsSync(path), false)
  })

  it('keeps a mount while a step uses it, and creates a new one for a step that starts during its removal', async () => {
    const first = await cache.acquire('key', 'shared', owner, signal)
    writeFileSync(join(first.path, 'kept'), 'x')
    assert.deepEqual((await prune(cache)).ids, [])
    first.release()
    // Request the mount again and again while it is being removed.
    const pruned = prune(cache)
    const used = []
    for (let turn = 0; turn < 50; turn++) {
      used.push(await cache.acquire('key', 'shared', owner, signal))
      await new Promise((resolve) => setImmediate(resolve))
    }
    await pruned
    const last = used.at(-1)
    assert.ok(last && existsSync(last.path))
    writeFileSync(join(last.path, 'new'), 'y')
    for (const one of used) one.release()
    assert.deepEqual(
      (await cache.list()).map(({ Type: type, InUse: inUse }) => [type, inUse]),
      [['exec.cachemount', false]],
    )
    // The record must survive a restart of the daemon.
    cache = await open()
    assert.equal((await cache.list()).length, 1)
    assert.equal((await prune(cache)).ids.length, 1)
    assert.deepEqual(readdirSync(folder), [])
  })

  it('gives a locked mount to one step at a time, and skips cancelled ones', async () => {
    const first = await cache.acquire('key', 'locked', owner, signal)
    const cancellation = new AbortController()
    const second = cache.acquire('key', 'locked', owner, cancellation.signal)
    cancellation.abort(new Error('cancelled'))
    await assert.rejects(second, /cancelled/)
    let third: CacheFolder | undefined
    const taking = cache.acquire('key', 'locked', owner, signal).then((taken) => (third = taken))
    await new Promise((resolve) => setImmediate(resolve))
    assert.equal(third, undefined)
    first.release()
    ;(await taking).release()
    assert.equal((await prune(cache)).ids.length, 1)
  })

  it('does not prune a download while a step uses it', async () => {
    const url = 'http://example.test/file'
    const from = cache.newTemporaryPath()
    writeFileSync(from, 'content')
    {
      using _held = cache.hold(url)
      const path = await cache.keepDownload(from, { url, digest: 'd', bytes: 7 })
      assert.deepEqual((await prune(cache)).ids, [])
      assert.ok(existsSync(path))
    }
    assert.equal((await prune(cache)).ids.length, 1)
    assert.equal(cache.download(url), undefined)
  })
})
