import { pipeline, Readable, type Duplex } from 'node:stream'
import * as zlib from 'node:zlib'
import { StatusError } from '#base/errors.js'
import { filterThrough, NoProgramError } from '#sys/exec.js'

const chunkBytes = 256 * 1024
const environment = { PATH: process.env['PATH'] ?? '/usr/bin:/bin', LC_ALL: 'C' }

type CreateEncoder = (options: { chunkSize: number; params?: Record<number, number> }) => Duplex

/** The parameter of Node.js' encoder (zlib.constants.ZSTD_c_compressionLevel). */
const levelParameter = 100
/** Higher ones need a switch of the program. */
const plainLevelMax = 19

/**
 * Compresses with zstd: by Node.js from 22.15 on, and else by the host's program. Throws `unsupported` if there is
 * neither. Level 0 is the default. `create` makes an encoder of Node.js.
 */
export async function* compressZstd(
  source: AsyncIterable<Uint8Array>,
  level: number = 0,
  create: CreateEncoder | null = (zlib as { createZstdCompress?: CreateEncoder }).createZstdCompress ?? null,
  program: string = 'zstd',
): AsyncGenerator<Uint8Array, void, undefined> {
  if (!create) {
    try {
      yield* filterThrough(
        {
          program,
          args: ['-qc', ...(level > plainLevelMax ? ['--ultra'] : []), ...(level > 0 ? [`-${level}`] : [])],
          env: environment,
        },
        source,
      )
      return
    } catch (cause) {
      if (!(cause instanceof NoProgramError)) throw cause
      throw new StatusError(
        'unsupported',
        'compression=zstd needs the program zstd on the host of the daemon, because its Node.js is older than 22.15: install the package zstd, or use gzip',
        { cause },
      )
    }
  }
  const encoder = create({ chunkSize: chunkBytes, ...(level > 0 && { params: { [levelParameter]: level } }) })
  // The loop below reports the failure. Without a callback, the pipeline would throw it as unhandled.
  pipeline(Readable.from(source, { objectMode: false, highWaterMark: chunkBytes }), encoder, () => undefined)
  try {
    for await (const chunk of encoder) yield chunk as Buffer
  } finally {
    encoder.destroy()
  }
}
