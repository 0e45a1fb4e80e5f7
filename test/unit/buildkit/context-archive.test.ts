import { strict as assert } from 'node:assert'
import { setImmediate as turn } from 'node:timers/promises'
import { TarReader } from '#base/tar/reader.js'
import { ArchiveWriter } from '#buildkit/context-archive.js'

describe('the archive of the files that BuildKit clients send', () => {
  async function* parts(...sizes: number[]): AsyncGenerator<Buffer, void, undefined> {
    for (const size of sizes) {
      await turn()
      yield Buffer.alloc(size, 'x')
    }
  }

  it('is written at the pace of its reader', async () => {
    let written = 0
    const archive = ArchiveWriter.archive(async (writer) => {
      await writer.file('first', Buffer.from('1'))
      for (; written < 30; written++) await writer.blob(`blob-${written}`, 1_000_000, parts(400_000, 0, 600_000))
    })
    const reader = new TarReader(archive)
    const names: string[] = []
    for (let entry = await reader.next(); entry; entry = await reader.next()) {
      const before = written
      for (let n = 0; n < 20; n++) await turn()
      assert.ok(written - before <= 3, `${written - before} blobs wait`)
      const { length } = await reader.readAll(1_000_000, entry.name)
      names.push(`${entry.name} ${length}`)
    }
    assert.deepEqual(names, ['first 1', ...Array.from({ length: 30 }, (_, n) => `blob-${n} 1000000`)])
  })

  it('ends with the error of its writer, and the writer with its reader', async () => {
    const read = async (archive: AsyncIterable<Uint8Array>): Promise<void> => {
      for await (const _ of archive) continue
    }
    for (const sizes of [[5], [5, 6]])
      await assert.rejects(
        read(ArchiveWriter.archive((writer) => writer.blob('wrong', 10, parts(...sizes)))),
        /wrong has another size than the 10 bytes/,
      )
    let failure: unknown
    const archive = ArchiveWriter.archive(async (writer) => {
      await writer.blob('endless', 1e9, parts(...Array.from({ length: 1000 }, () => 1e6))).catch((thrown: unknown) => {
        failure = thrown
      })
    })
    await archive.next()
    await archive.return()
    while (failure === undefined) await turn()
    assert.match(String(failure), /the build takes no more of its context/)
  })
})
