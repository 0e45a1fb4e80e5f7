import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { closeSync, mkdtempSync, openSync, rmSync, truncateSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { leadingSparseParts } from '#base/tar/sparse.js'
import { layerLimits, TarReader } from '#base/tar/reader.js'

describe('sparse files in archives', () => {
  const fileBytes = 40 * 8192 + 100
  let folder: string
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-sparse-'))
    const fd = openSync(join(folder, 'holes'), 'w')
    // There are more parts than fit into one header of the old format.
    for (let at = 0; at < 40; at += 1) writeSync(fd, `part ${at}`, at * 8192 + 4096)
    closeSync(fd)
    truncateSync(join(folder, 'holes'), fileBytes)
  })
  after(() => rmSync(folder, { recursive: true, force: true }))

  const pack = (...format: string[]): Buffer =>
    execFileSync('tar', [
      '-cS',
      '--hard-dereference',
      ...format,
      '-C',
      folder,
      'holes',
      '--transform=s/holes/after/',
      'holes',
    ])
  const read = async (archive: Buffer, limits = layerLimits): Promise<string[]> => {
    const reader = new TarReader(Readable.from([archive.subarray(0, 1000), archive.subarray(1000)]), limits)
    const found: string[] = []
    for (let entry = await reader.next(); entry; entry = await reader.next()) {
      const hash = createHash('sha256')
      let bytes = 0
      for (let chunk = await reader.read(); chunk; chunk = await reader.read()) {
        hash.update(chunk)
        bytes += chunk.length
      }
      assert.equal(bytes, entry.size)
      found.push(`${entry.name} ${hash.digest('hex')}`)
    }
    return found
  }

  for (const format of [['--format=gnu'], ['--format=pax'], ['--format=pax', '--sparse-version=0.1']])
    it(`are restored completely (${format.join(' ')})`, async () => {
      const [sum = ''] = execFileSync('sha256sum', [join(folder, 'holes')], { encoding: 'utf8' }).split(' ')
      const archive = pack(...format)
      assert.ok(archive.length < 2 * fileBytes)
      assert.deepEqual(await read(archive), [`after ${sum}`, `after ${sum}`])
      await assert.rejects(read(archive, { ...layerLimits, contentBytesMax: fileBytes }), /the content takes more than/)
      await assert.rejects(read(archive.subarray(0, 200_000)), /cut off/)
    })

  it('are refused at once if their map has no lines', async () => {
    let blocks = 0
    const digits = Buffer.alloc(512, '1')
    await assert.rejects(
      leadingSparseParts(() => Promise.resolve(blocks++ < 100 ? digits : Buffer.from('\n'))),
      /damaged map of a sparse file/,
    )
    assert.equal(blocks, 1)
  })
})
