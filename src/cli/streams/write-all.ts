import type { Readable } from 'node:stream'
import type { Output } from '#client/streams.js'
import type { OutputStream } from '../context.js'

const batchBytesMax = 64 * 1024

/** Writes everything to a stream that stays open, at its pace. */
export async function writeAll(out: OutputStream, source: Readable): Promise<void> {
  for await (const chunk of source as AsyncIterable<Buffer>) await write(out, chunk)
}

/**
 * Writes a container's output to the matching streams, in its order and at their pace. Lines that arrive together are
 * written together, because a system call for each line takes most of the time.
 */
export async function writeOutput(
  to: Record<Output['stream'], OutputStream>,
  output: AsyncIterable<Output>,
): Promise<void> {
  let out = to.stdout
  let chunks: Buffer[] = []
  let bytes = 0
  let drained: Promise<void> | undefined
  const flush = (): void => {
    if (chunks.length === 0) return
    drained = write(out, Buffer.concat(chunks, bytes))
    chunks = []
    bytes = 0
  }
  try {
    for await (const { stream, data } of output) {
      if (to[stream] !== out || bytes >= batchBytesMax) flush()
      if (drained) await drained
      drained = undefined
      out = to[stream]
      if (chunks.push(data) === 1) setImmediate(flush)
      bytes += data.length
    }
  } finally {
    flush()
    await drained
  }
}

async function write(out: OutputStream, chunk: Uint8Array): Promise<void> {
  if (!out.write(chunk)) await new Promise<void>((resolve) => out.once('drain', resolve))
}
