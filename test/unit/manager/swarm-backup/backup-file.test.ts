import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { gunzipSync, gzipSync } from 'node:zlib'
import { Decrypter, Encrypter } from 'age-encryption'
import { MemoryStore } from '#manager/store/memory-store.js'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import { readBackup, writeBackup, type BackupHeader } from '#manager/swarm-backup/backup-file.js'
import { currentRelease } from '#model/release.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { cluster, secret } from '#test/support/cluster/objects.js'

describe('the file of a backup of the swarm', () => {
  const passphrase = 'pässword with spaces'
  const workFactor = 4
  const header: BackupHeader = { release: currentRelease, clusterId: 'cluster', timeMs: 0, index: 1, isConfirmed: true }
  let store: MemoryStore
  let file: Buffer

  const write = (over: Partial<BackupHeader> = {}, snapshot = store.snapshot()): Promise<Buffer> =>
    buffer(writeBackup({ ...header, ...over }, snapshot, passphrase, workFactor))
  const read = (content: Uint8Array, given = passphrase) => readBackup(Readable.from([content]), given)
  const encrypt = (content: Uint8Array): Promise<Uint8Array> => {
    const encrypter = new Encrypter()
    encrypter.setPassphrase(passphrase)
    encrypter.setScryptWorkFactor(workFactor)
    return encrypter.encrypt(content)
  }
  const decrypt = (content: Uint8Array): Promise<Uint8Array> => {
    const decrypter = new Decrypter()
    decrypter.addPassphrase(passphrase)
    return decrypter.decrypt(content)
  }

  beforeEach(async () => {
    store = new MemoryStore(
      { propose: () => assert.fail('only the fork is used') },
      wireChangeCodec,
      new ManualClock(),
    ).fork()
    await store.update((tx) => {
      tx.create('cluster', cluster())
      const large = secret('large')
      tx.create('secret', { ...large, spec: { ...large.spec, data: randomBytes(200_000) } })
    })
    file = await write()
  })

  it('is refused early if its header has no end', async () => {
    let chunks = 0
    async function* endless(): AsyncGenerator<Buffer> {
      yield Buffer.from('age-encryption.org/v1\n')
      while (++chunks < 100) yield Buffer.alloc(65_536)
    }
    await assert.rejects(readBackup(endless(), passphrase), /damaged/)
    assert.ok(chunks < 5, `${chunks} chunks were read`)
  })

  it("is what age's own passphrase code reads and writes", async () => {
    const content = await decrypt(file)
    assert.match(gunzipSync(content).toString('latin1'), /^\{"format":"skep swarm backup","formatVersion":1,/)
    assert.equal((await read(await encrypt(content))).summary.Secrets, 1)
  })

  it('has the state of the moment at which it was begun', async () => {
    const writing = write()
    await store.update((tx) => tx.remove('secret', 'large'))
    assert.equal((await read(await writing)).summary.Secrets, 1)
  })

  it('is refused wherever it is cut off, also between two chunks, and with bytes after its end', async () => {
    const payloadAt = file.indexOf('\n', file.indexOf('\n--- ') + 1) + 1 + 16
    const chunkBytes = 64 * 1024 + 16
    for (const length of [1, 30, payloadAt - 20, payloadAt - 1, payloadAt, payloadAt + chunkBytes, file.length - 1])
      await assert.rejects(read(file.subarray(0, length)), { kind: 'invalid', message: /cut off or damaged.*earlier/ })
    await assert.rejects(read(Buffer.concat([file, Buffer.from('x')])), /cut off or damaged/)
  })

  it('is refused with any flipped bit', async () => {
    const positions = [...Array.from({ length: 200 }, (_, at) => at), 100_000, file.length - 1]
    for (const at of positions) {
      const damaged = Buffer.from(file)
      damaged.writeUInt8(file.readUInt8(at) ^ 1, at)
      await assert.rejects(read(damaged), /damaged|no backup of a swarm|passphrase does not open/, `at ${at}`)
    }
  })

  it('is refused if the snapshot in it is incomplete', async () => {
    await assert.rejects(read(await write({}, [...store.snapshot()].slice(0, -2))), /cut off or damaged/)
  })

  it('names a wrong passphrase, a newer release and other files', async () => {
    await assert.rejects(read(file, 'other'), { kind: 'forbidden', message: /passphrase does not open/ })
    await assert.rejects(read(await write({ release: '99.0.0' })), { kind: 'unsupported', message: /99.0.0.*upgrade/ })
    for (const other of [Buffer.alloc(0), Buffer.from('services:\n'), await encrypt(gzipSync('notes\n'))])
      await assert.rejects(read(other), { kind: 'invalid', message: /no backup of a swarm/ })
  })
})
