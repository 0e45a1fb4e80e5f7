import { Readable } from 'node:stream'
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { internal, StatusError } from '#base/errors.js'
import { filterThrough, FilterError, NoProgramError, type Filter } from '#sys/exec.js'
import { TarError } from '#base/tar/header.js'
import { decompressZstd } from './zstd.js'

export const Compression = { none: 'none', gzip: 'gzip', zstd: 'zstd', bzip2: 'bzip2', xz: 'xz' } as const
export type Compression = (typeof Compression)[keyof typeof Compression]

const magics: [Compression, number[]][] = [
  [Compression.gzip, [0x1f, 0x8b, 0x08]],
  [Compression.zstd, [0x28, 0xb5, 0x2f, 0xfd]],
  [Compression.bzip2, [0x42, 0x5a, 0x68]],
  [Compression.xz, [0xfd, 0x37, 0x7a, 0x58, 0x5a, 0x00]],
]

/** Detects the compression from the first 6 bytes. Anything unknown counts as uncompressed. */
export function detectCompression(head: Uint8Array): Compression {
  // Parallel compressors start with a frame to skip (RFC 8878, 3.1.2).
  if (((head[0] ?? 0) & 0xf0) === 0x50 && [0x2a, 0x4d, 0x18].every((byte, i) => head[i + 1] === byte))
    return Compression.zstd
  for (const [compression, magic] of magics) if (magic.every((byte, i) => head[i] === byte)) return compression
  return Compression.none
}

/** Large chunks, for fewer uses of the thread pool. */
const chunkBytes = 256 * 1024

/** Programs of the host for compressions that only users' archives have, as in dockerd. */
const environment = { PATH: process.env['PATH'] ?? '/usr/bin:/bin', LC_ALL: 'C' }
const programs: Record<'bzip2' | 'xz', Filter> = {
  bzip2: { program: 'bzip2', args: ['-dcq'], env: environment },
  // 64 MiB is the largest window of its presets.
  xz: { program: 'xz', args: ['-dcq', '--format=xz', '--memlimit-decompress=128MiB'], env: environment },
}

/**
 * Decompresses a layer, if necessary. Throws `TarError` for a compression that layers do not support, and for damaged
 * data.
 */
export async function decompressStream(
  source: AsyncIterable<Uint8Array>,
): Promise<{ compression: Compression; data: AsyncIterable<Uint8Array> }> {
  const { compression, whole, close } = await peekCompression(source)
  if (compression === Compression.bzip2 || compression === Compression.xz) {
    await close()
    throw new TarError(
      `the archive is compressed with ${compression}, which a layer cannot be: pack it with gzip or zstd`,
    )
  }
  return { compression, data: decompressAs(compression, whole) }
}

/**
 * Decompresses a user's archive with any compression that `tar` knows. Throws `TarError` for damaged data, and
 * `unsupported` if the host lacks the program.
 */
export async function decompressArchive(source: AsyncIterable<Uint8Array>): Promise<AsyncIterable<Uint8Array>> {
  const { compression, whole } = await peekCompression(source)
  return decompressAs(compression, whole)
}

/**
 * Prepares a user's archive as a layer: decompresses what layers do not support, and leaves the rest unchanged. A small
 * archive can become very large. Throws `internal` beyond half of `freeBytes`, because the layer is on the disk twice,
 * as an archive and unpacked.
 */
export async function asLayer(
  source: AsyncIterable<Uint8Array>,
  freeBytes: () => Promise<number>,
): Promise<AsyncIterable<Uint8Array>> {
  const { compression, whole } = await peekCompression(source)
  return compression === Compression.bzip2 || compression === Compression.xz
    ? roomFor(decompressAs(compression, whole), compression, freeBytes)
    : whole
}

/** The part of the free space that a layer may use, archive and files together, because others write too. */
const shareOfFree = 0.9

async function* roomFor(
  data: AsyncIterable<Uint8Array>,
  compression: Compression,
  freeBytes: () => Promise<number>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const free = await freeBytes()
  const bytesMax = Math.floor((free * shareOfFree) / 2)
  let bytes = 0
  for await (const chunk of data) {
    bytes += chunk.length
    if (bytes > bytesMax) {
      const room = `the disk has ${free} bytes free, and a layer takes its size twice`
      throw internal(
        `no space left on device: what ${compression} packed has more than ${bytesMax} bytes unpacked; ${room}`,
      )
    }
    yield chunk
  }
}

function decompressAs(compression: Compression, whole: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  switch (compression) {
    case Compression.none:
      return whole
    case Compression.gzip:
      return gunzipStream(whole)
    case Compression.zstd:
      return decompressZstd(whole)
    case Compression.bzip2:
    case Compression.xz:
      return byProgram(compression, whole)
  }
}

async function* byProgram(
  compression: 'bzip2' | 'xz',
  whole: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    yield* filterThrough(programs[compression], whole)
  } catch (cause) {
    if (cause instanceof FilterError)
      throw new TarError(`the ${compression} data is damaged or cut off (${cause.message})`)
    if (!(cause instanceof NoProgramError)) throw cause
    const need = `an archive compressed with ${compression} needs the program ${compression} on the host of the daemon`
    throw new StatusError('unsupported', `${need}: install it there, or pack the archive with gzip or zstd`, {
      cause,
    })
  }
}

/** The first bytes of a stream, and the whole stream. `close` ends an unused one. */
async function peekCompression(
  source: AsyncIterable<Uint8Array>,
): Promise<{ compression: Compression; whole: AsyncIterable<Uint8Array>; close: () => Promise<unknown> }> {
  const iterator = source[Symbol.asyncIterator]()
  let head: Uint8Array = new Uint8Array()
  let ended = false
  while (head.length < 6 && !ended) {
    const { done, value } = await iterator.next()
    if (done) ended = true
    else head = head.length === 0 ? value : Buffer.concat([head, value])
  }
  return {
    compression: detectCompression(head),
    whole: prependHead(head, ended, iterator),
    close: async () => iterator.return?.(),
  }
}

async function* prependHead(
  head: Uint8Array,
  ended: boolean,
  iterator: AsyncIterator<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    if (head.length > 0) yield head
    while (!ended) {
      const { done, value } = await iterator.next()
      if (done) return
      yield value
    }
  } finally {
    await iterator.return?.()
  }
}

async function* gunzipStream(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
  const gunzip = createGunzip({ chunkSize: chunkBytes })
  // The loop below reports the failure. Without a callback, the pipeline would throw it as unhandled.
  pipeline(Readable.from(source, { objectMode: false, highWaterMark: chunkBytes }), gunzip, () => undefined)
  try {
    for await (const chunk of gunzip) yield chunk as Buffer
  } catch (thrown) {
    const code = thrown instanceof Error && 'code' in thrown ? String(thrown.code) : ''
    if (code === 'Z_BUF_ERROR') throw new TarError('the gzip data is cut off')
    if (code.startsWith('Z_')) throw new TarError(`the gzip data is damaged (${(thrown as Error).message})`)
    throw thrown
  } finally {
    gunzip.destroy()
  }
}
