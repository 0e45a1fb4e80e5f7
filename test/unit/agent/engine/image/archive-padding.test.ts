import { strict as assert } from 'node:assert'
import { withoutPadding } from '#engine/image/archive-padding.js'
import { tarOf } from '#base/tar/writer.js'

describe('the padding of an archive', () => {
  const taken = async (chunks: Iterable<Uint8Array>): Promise<Buffer> => {
    async function* source() {
      for (const chunk of chunks) yield await Promise.resolve(chunk)
    }
    const found: Uint8Array[] = []
    for await (const chunk of withoutPadding(source())) found.push(chunk)
    return Buffer.concat(found)
  }
  const zeros = (bytes: number): Buffer => Buffer.alloc(bytes)
  const archive = tarOf({ name: 'a', content: 'text' })

  it('is kept if it is short, and so are zeros within the archive', async () => {
    const padded = [archive, zeros(9 * 1024), zeros(77)]
    assert.deepEqual(await taken(padded), Buffer.concat(padded))
    const within = [Buffer.from('a'), zeros(3 * 1024 * 1024), zeros(5), Buffer.from('b')]
    assert.deepEqual(await taken(within), Buffer.concat(within))
  })

  it('is cut off if it is longer than 1 MiB', async () => {
    const endless = [archive, ...Array.from({ length: 100 }, () => zeros(1024 * 1024))]
    assert.deepEqual(await taken(endless), Buffer.concat([archive, zeros(1024)]))
  })

  it('turns empty input into an archive without entries', async () => {
    assert.deepEqual(await taken([]), zeros(1024))
    assert.deepEqual(await taken([zeros(0)]), zeros(1024))
  })
})
