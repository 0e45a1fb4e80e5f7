import { PassThrough, pipeline, type Readable } from 'node:stream'
import { internal, invalid, messageOf, unavailable } from '#base/errors.js'
import type { OnBytes } from '../disk-pace.js'
import { complete, count, mapOf, text, variants } from '#model/schema/json-check.js'
import { chunkBytes } from './blocks.js'
import type { Change } from './changes.js'
import type { Attributes } from './listing.js'

/*
 * Changes between nodes. Each is a 32-bit length and a header in JSON, which the data of a `write` follows. The last
 * header says whether the sender could read everything, so a stream that is cut never passes for a whole one.
 */

type Header =
  | Exclude<Change, { kind: 'write' }>
  | { kind: 'write'; offset: number; length: number }
  | { kind: 'end' }
  | { kind: 'failure'; message: string }

const lengthBytes = 4
const batchBytesMin = 256 * 1024
/** So many chunks, of 16 KiB with TLS, can arrive while a change is applied. */
const waitingChunksMax = 32

const checkHeader = variants<Header, 'kind'>('kind', {
  remove: { path: text },
  create: { path: text, mode: count, target: text },
  link: { path: text, firstName: text },
  content: { path: text, size: count },
  attributes: {
    path: text,
    attributes: complete<Attributes>({
      mode: count,
      uid: count,
      gid: count,
      accessedNs: text,
      modifiedNs: text,
      xattrs: mapOf(text),
    }),
  },
  write: { offset: count, length: count },
  zero: { offset: count, length: count },
  end: {},
  failure: { message: text },
})

/** A buffer is valid only until the next one is asked for. */
export async function* encodeChanges(changes: AsyncIterable<Change>): AsyncGenerator<Buffer> {
  const batch: Buffer[] = []
  let batchBytes = 0
  try {
    for await (const change of changes) {
      const header = encodeHeader(change)
      const data = change.kind === 'write' ? change.data : Buffer.alloc(0)
      batchBytes += header.length + data.length
      // Data that waits is copied, because its buffer is used again.
      if (batchBytes < batchBytesMin) batch.push(header, Buffer.from(data))
      else {
        yield Buffer.concat([...batch.splice(0), header])
        if (data.length > 0) yield data
        batchBytes = 0
      }
    }
    batch.push(encodeHeader({ kind: 'end' }))
  } catch (thrown) {
    batch.push(encodeHeader({ kind: 'failure', message: messageOf(thrown) }))
  }
  yield Buffer.concat(batch)
}

function encodeHeader(header: Header): Buffer {
  const json = JSON.stringify({ ...header, data: undefined })
  const encoded = Buffer.allocUnsafe(lengthBytes + Buffer.byteLength(json))
  encoded.write(json, encoded.writeUInt32BE(encoded.length - lengthBytes))
  return encoded
}

/** Throws the stream's error, `unavailable` if it ends early, `invalid`, and `internal` with the sender's failure. */
export async function* decodeChanges(stream: Readable, onBytes: OnBytes): AsyncGenerator<Change> {
  // The iterator of a byte stream would copy all waiting chunks into a new buffer. It gets the error of the pipeline.
  const queue = new PassThrough({ objectMode: true, highWaterMark: waitingChunksMax / 2 })
  const chunks = pipeline(stream, queue, () => undefined)[Symbol.asyncIterator]() as AsyncIterator<Buffer>
  const buffer = Buffer.allocUnsafe(chunkBytes)
  let rest: Buffer = Buffer.alloc(0)
  const read = async (length: number): Promise<Buffer> => {
    if (length > buffer.length) throw invalid(`a change of a copy has more than ${buffer.length} bytes`)
    for (let done = 0; done < length;) {
      if (rest.length === 0) {
        const next = await chunks.next()
        if (next.done) throw unavailable('the connection ended before the copy was complete')
        rest = next.value
        const wait = onBytes(rest.length)
        if (wait instanceof Promise) await wait
      }
      const copied = rest.copy(buffer, done, 0, length - done)
      rest = rest.subarray(copied)
      done += copied
    }
    return buffer.subarray(0, length)
  }
  for (;;) {
    const json = await read((await read(lengthBytes)).readUInt32BE())
    const header = checkHeader(JSON.parse(json.toString('utf8')), 'change')
    if (header.kind === 'end') break
    if (header.kind === 'failure') throw internal(header.message.slice(0, 2000))
    yield header.kind === 'write' ? { ...header, data: await read(header.length) } : header
  }
  if (rest.length > 0 || !(await chunks.next()).done) throw invalid('the sender of the copy wrote after its end')
}
