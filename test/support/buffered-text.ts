import type { Readable } from 'node:stream'

/** Takes all the text that a stream holds now. Since Node.js 26, a single `read()` returns only the first piece. */
export function bufferedText(stream: Readable): string {
  const pieces: Buffer[] = []
  for (let piece = stream.read(); piece !== null; piece = stream.read()) pieces.push(piece)
  return Buffer.concat(pieces).toString()
}
