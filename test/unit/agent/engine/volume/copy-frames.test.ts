import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { createWriteStream } from 'node:fs'
import { PassThrough, Readable, Writable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { setImmediate } from 'node:timers/promises'
import { openPipe } from '#engine/kernel/posix-spawn.js'
import { encodeVerdict, readFrames, writeFrames } from '#engine/volume/copy-frames.js'

describe('the frames of a copy', () => {
  /** Through a stream that takes its bytes late, as a full socket does. */
  async function encode(content: Buffer, verdict: string): Promise<Buffer> {
    const chunks: Buffer[] = []
    const stream = new Writable({
      write: (chunk: Buffer, _encoding, done) =>
        void setImmediate().then(() => {
          chunks.push(Buffer.from(chunk))
          done()
        }),
    })
    const { readEnd, writeEnd } = openPipe()
    createWriteStream('', { fd: writeEnd }).end(content)
    await writeFrames(readEnd, stream)
    return Buffer.concat([...chunks, encodeVerdict(verdict)])
  }

  function* split(bytes: Buffer, chunkBytes: number): Generator<Buffer> {
    for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes)
  }

  const discarding = (): Writable => new PassThrough().resume()
  const read = (bytes: Buffer, chunkBytes: number, content = discarding()): Promise<string> =>
    readFrames(Readable.from(split(bytes, chunkBytes)), content, () => undefined)

  for (const [contentBytes, chunkBytes] of [
    [0, 1],
    [300, 1],
    [300, 3],
    [3e6, 16_384],
    [3e6, 4e6],
  ] as const)
    it(`carry ${contentBytes} bytes and the verdict in chunks of ${chunkBytes}`, async () => {
      const [content, output] = [randomBytes(contentBytes), new PassThrough()]
      const received = buffer(output)
      assert.equal(await read(await encode(content, 'größer'), chunkBytes, output), 'größer')
      output.end()
      assert.ok((await received).equals(content))
    })

  it('are not complete without a verdict', async () => {
    const bytes = await encode(randomBytes(10), '')
    for (let length = 0; length <= bytes.length; length++)
      await assert.rejects(read(bytes.subarray(0, length), 5), { kind: 'unavailable' })
  })

  it('are refused if the verdict has no end', () =>
    assert.rejects(read(encodeVerdict('x'.repeat(20_000)), 1000), /too much after its end/))

  it('wait for a reader that stalls, and reach the verdict once it has gone', async () => {
    const [stream, stalled] = [new PassThrough(), new Writable({ write: () => undefined })]
    const verdict = readFrames(stream, stalled, () => undefined)
    for (const chunk of split(await encode(randomBytes(8e6), 'failed'), 100_000)) {
      stream.write(chunk)
      await setImmediate()
    }
    stream.end()
    assert.ok(stalled.writableLength < 2e6, `${stalled.writableLength} bytes are in memory`)
    stalled.destroy()
    assert.equal(await verdict, 'failed')
  })
})
