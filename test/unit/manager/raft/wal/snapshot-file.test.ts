import { strict as assert } from 'node:assert'
import { KeyRing } from '#manager/raft/wal/encryption.js'
import { recordLength } from '#manager/raft/wal/record.js'
import { SnapshotStore } from '#manager/raft/wal/snapshot-file.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { MemoryDisk } from '#test/sim/memory-disk.js'

const meta = (index: number) => ({ index, term: 2, conf: { voters: [1, 2], learners: [] } })

async function storeOn(disk: MemoryDisk, key?: number): Promise<SnapshotStore> {
  const store = new SnapshotStore({
    disk,
    folder: '/snap',
    log: nullLogger,
    ...(key === undefined ? {} : { sealer: new KeyRing([{ id: 1, key: new Uint8Array(32).fill(key) }]) }),
  })
  await store.open()
  return store
}

async function contentOf(store: SnapshotStore, index: number): Promise<Buffer> {
  const snapshot = await store.read({ index, term: 2 })
  const parts: Uint8Array[] = []
  for await (const chunk of snapshot.chunks) parts.push(chunk)
  await snapshot.close()
  return Buffer.concat(parts)
}

describe('a Raft snapshot file', () => {
  const big = Buffer.alloc(3_000_000, 'snapshot ')

  it('returns what was written, encrypted or not', async () => {
    for (const key of [undefined, 9]) {
      const store = await storeOn(new MemoryDisk(), key)
      await store.commit(
        await store.write({ meta: meta(10), extra: { members: ['a'] } }, [
          big.subarray(0, 1_500_000),
          big.subarray(1_500_000),
        ]),
      )
      assert.ok((await contentOf(store, 10)).equals(big))
      assert.deepEqual(await store.verify({ index: 10, term: 2 }), { meta: meta(10), extra: { members: ['a'] } })
    }
  })

  it('leaves nothing behind after a crash before it was committed', async () => {
    const disk = new MemoryDisk()
    await (await storeOn(disk)).write({ meta: meta(10), extra: null }, [big])
    disk.crash(seededRng(1))
    const store = await storeOn(disk)
    assert.deepEqual(await store.list(), [])
    assert.deepEqual(await disk.list('/snap'), [])
  })

  it('survives a crash once committed, with an older one beside it', async () => {
    const disk = new MemoryDisk()
    const store = await storeOn(disk)
    for (const index of [10, 20, 30]) await store.commit(await store.write({ meta: meta(index), extra: null }, [big]))
    assert.equal(await store.prune(2), 20)
    disk.crash(seededRng(2))
    assert.deepEqual(
      (await store.list()).map((s) => s.index),
      [30, 20],
    )
    assert.ok((await contentOf(store, 30)).equals(big))
  })

  it('survives any flipped bit in the header of a record, if it is encrypted', async () => {
    const disk = new MemoryDisk()
    const store = await storeOn(disk, 9)
    const content = big.subarray(0, 300_000)
    await store.commit(await store.write({ meta: meta(10), extra: null }, [content]))
    const file = `/snap/${(await disk.list('/snap'))[0] as string}`
    const firstChunk = recordLength(Buffer.from(await (await disk.open(file, 'read')).read(0, 16))) as number
    for (let bit = 0; bit < 128; bit++) {
      const flip = (): void => disk.damage(file, firstChunk + (bit >> 3), 1 << (bit & 7))
      flip()
      assert.ok(content.equals(await contentOf(store, 10)), `bit ${bit}`)
      flip()
    }
  })

  it('is refused with its name and offset if damaged or truncated', async () => {
    const disk = new MemoryDisk()
    const store = await storeOn(disk)
    await store.commit(await store.write({ meta: meta(10), extra: null }, [big]))
    const file = `/snap/${(await disk.list('/snap'))[0] as string}`
    const flipped = disk.clone()
    flipped.damage(file, 1_000_000)
    await assert.rejects(
      (await storeOn(flipped)).verify({ index: 10, term: 2 }),
      /\.snap is damaged at offset \d+ .*fall back to the one before/,
    )
    const short = disk.clone()
    short.truncate(file, disk.sizeOf(file) - 24)
    await assert.rejects((await storeOn(short)).verify({ index: 10, term: 2 }), /is damaged at offset/)
  })

  it('keeps the key it was started with, and is listed as outdated after a change of key', async () => {
    const [old, next] = [
      { id: 1, key: new Uint8Array(32).fill(1) },
      { id: 2, key: new Uint8Array(32).fill(2) },
    ]
    const ring = new KeyRing([old])
    const disk = new MemoryDisk()
    const store = new SnapshotStore({ disk, folder: '/snap', log: nullLogger, sealer: ring })
    await store.commit(await store.write({ meta: meta(5), extra: null }, [big]))
    let resume: () => void = () => undefined
    const slow = async function* () {
      yield big
      await new Promise<void>((resolve) => (resume = resolve))
      yield big
    }
    const writing = store.write({ meta: meta(10), extra: null }, slow())
    assert.deepEqual(await store.otherwiseSealed(), { inPlace: [], coming: false })
    ring.use([next, old])
    const five = { index: 5, term: 2 }
    assert.deepEqual(await store.otherwiseSealed(), { inPlace: [five], coming: true })
    resume()
    const written = await writing
    assert.deepEqual(await store.otherwiseSealed(), { inPlace: [five], coming: true })
    await store.commit(written)
    assert.deepEqual(await store.otherwiseSealed(), { inPlace: [{ index: 10, term: 2 }, five], coming: false })
    await store.remove([five])
    await new SnapshotStore({ disk, folder: '/snap', log: nullLogger, sealer: new KeyRing([old]) }).verify({
      index: 10,
      term: 2,
    })
    await store.commit(await store.write({ meta: meta(10), extra: null }, [big]))
    assert.deepEqual(await store.otherwiseSealed(), { inPlace: [], coming: false })
  })

  it('is removed if its source fails', async () => {
    const disk = new MemoryDisk()
    const store = await storeOn(disk)
    const failing = async function* () {
      yield big
      throw new Error('gone')
    }
    await assert.rejects(store.write({ meta: meta(10), extra: null }, failing()), /gone/)
    assert.deepEqual(await disk.list('/snap'), [])
  })
})
