import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { gzipSync } from 'node:zlib'
import { StateDb } from '#engine/containers/state-db.js'
import { legacyArchive, ociLayout } from '../support/images/image-archive.js'
import { QuickClock } from '../support/clocks/quick-clock.js'
import { RegistryHost } from '../support/registries/registry-host.js'
import { tarOf } from '#base/tar/writer.js'

const megabyte = 1024 * 1024
const diskBytes = 12 * megabyte

/**
 * The disk with the data root is full at different moments. Nothing of a failed operation may be kept, and existing
 * data must still work.
 */
describe('a full disk', function () {
  this.timeout(30_000)
  const signal = new AbortController().signal
  const small = { names: ['small:1'], layers: [[{ name: 'a', content: 'x' }]] }
  let host: RegistryHost

  beforeEach(async () => {
    host = await RegistryHost.open(new QuickClock(), { diskBytes })
  })
  afterEach(() => host[Symbol.asyncDispose]())

  const load = (archive: Uint8Array): Promise<void> =>
    host.images.load(Readable.from([archive]), { quiet: true }, () => undefined, signal)
  const noSpace = /no space left on device/

  it('while an archive is being received', async () => {
    await assert.rejects(
      load(
        tarOf(
          ...legacyArchive({ names: ['big:1'], layers: [[{ name: 'data', content: randomBytes(16 * megabyte) }]] }),
        ),
      ),
      noSpace,
    )
    host.assertEmpty()
    await load(tarOf(...legacyArchive(small)))
    assert.ok(host.images.has('small:1'))
  })

  it('while layers are unpacked', async () => {
    // The archive is small because it is compressed. It fits on the disk, but its content does not.
    const layers = [
      [{ name: 'a', content: Buffer.alloc(6 * megabyte) }],
      [{ name: 'b', content: Buffer.alloc(20 * megabyte) }],
    ]
    await assert.rejects(load(tarOf(...ociLayout('big:1', [{ layers }]))), noSpace)
    host.assertEmpty()
    await load(tarOf(...ociLayout('small:1', [small])))
    assert.ok(host.images.has('small:1'))
  })

  it('during an import and a commit, with the images that were there before', async () => {
    await load(tarOf(...legacyArchive(small)))
    const before = readdirSync(join(host.root, 'overlay')).length
    const blobs = readdirSync(join(host.root, 'content/blobs/sha256')).length
    const big = gzipSync(tarOf({ name: 'data', content: Buffer.alloc(20 * megabyte) }))
    const parentId = host.store.find('small:1').id
    await assert.rejects(
      host.images.import(Readable.from([big]), { repo: 'big', changes: [] }, () => undefined, signal),
      noSpace,
    )
    await assert.rejects(
      host.images.commit({ parentId, layer: Readable.from([big]), config: {}, repo: 'big', changes: [] }, signal),
      noSpace,
    )
    await assert.rejects(
      host.images.commit(
        { parentId, layer: Readable.from([randomBytes(16 * megabyte)]), config: {}, repo: 'big', changes: [] },
        signal,
      ),
      noSpace,
    )
    assert.deepEqual(
      host.store.list().map(({ id }) => id),
      [parentId],
    )
    assert.equal(readdirSync(join(host.root, 'overlay')).length, before)
    assert.equal(readdirSync(join(host.root, 'content/blobs/sha256')).length, blobs)
    assert.deepEqual(readdirSync(join(host.root, 'content/ingest')), [])
    await host.images.commit(
      { parentId, layer: Readable.from([tarOf({ name: 'b', content: 'y' })]), config: {}, repo: 'made', changes: [] },
      signal,
    )
    assert.ok(host.images.has('made:latest'))
  })

  describe('under the state database', () => {
    const refusal = { message: 'cannot write the state database: no space left on device' }
    const ballast = (): string => join(host.root, 'ballast')
    const fill = (): void => assert.throws(() => writeFileSync(ballast(), Buffer.alloc(diskBytes)), noSpace)
    const open = (): StateDb => StateDb.open(join(host.root, 'state/state.db'))

    it('refuses only the write that does not fit, and the file stays intact', async () => {
      const db = open()
      const bucket = db.bucket<string>('b')
      await bucket.put('before', 'here')
      fill()
      await Promise.all([
        assert.rejects(bucket.put('large', 'x'.repeat(4 * megabyte)), refusal),
        bucket.put('small', 'y'),
        bucket.delete('before'),
      ])
      rmSync(ballast())
      await bucket.put('large', 'x'.repeat(2 * megabyte))
      await db.close()
      const again = open()
      const stored = again.bucket<string>('b').list()
      assert.deepEqual(
        stored.map(({ key, value }) => `${key} ${value.length}`),
        [`large ${2 * megabyte}`, 'small 1'],
      )
      await again.close()
    })

    it('completes a write that began before the disk was full', async () => {
      const db = open()
      const written = db.bucket<string>('b').put('large', 'é'.repeat(1.5 * megabyte))
      fill()
      await written
      await db.close()
    })

    it('still deletes when no record fits any more, also after it is opened again', async () => {
      const db = open()
      fill()
      let count = 0
      await assert.rejects(async () => {
        for (; ; count++) await db.bucket<string>('b').put(String(count), 'x'.repeat(10_000))
      }, refusal)
      assert.ok(count > 50, `only ${count} records fit into the reserve`)
      await db.close()
      const again = open()
      for (const { key } of again.bucket('b').list()) await again.bucket('b').delete(key)
      assert.deepEqual(again.bucket('b').list(), [])
      await again.close()
    })
  })
})
