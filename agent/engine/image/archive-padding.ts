import { endOfArchive } from '#base/tar/writer.js'

/** Archives are filled up to whole blocks with zeros, of 10 KiB as a rule. More than this is not kept. */
const paddingBytesMax = 1024 * 1024
const zeros = Buffer.alloc(64 * 1024)

/**
 * An archive as it comes, but for zeros without end behind it, which would fill the disk. No bytes at all are an
 * archive without entries, as Docker takes them.
 */
export async function* withoutPadding(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
  let isEmpty = true
  let heldBytes = 0
  for await (const chunk of source) {
    if (chunk.length === 0) continue
    isEmpty = false
    if (isZero(chunk)) {
      heldBytes += chunk.length
      continue
    }
    yield* zerosOf(heldBytes)
    heldBytes = 0
    yield chunk
  }
  if (isEmpty) yield endOfArchive()
  else yield* heldBytes > paddingBytesMax ? [endOfArchive()] : zerosOf(heldBytes)
}

function isZero(chunk: Uint8Array): boolean {
  for (let at = 0; at < chunk.length; at += zeros.length) {
    const part = chunk.subarray(at, at + zeros.length)
    if (zeros.compare(part, 0, part.length, 0, part.length) !== 0) return false
  }
  return true
}

function* zerosOf(bytes: number): Generator<Uint8Array, void, undefined> {
  for (let left = bytes; left > 0; left -= zeros.length) yield zeros.subarray(0, Math.min(left, zeros.length))
}
