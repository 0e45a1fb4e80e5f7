/** A message as bytes, whole or in parts that follow one another. */
export type EncodedMessage = Uint8Array | readonly Uint8Array[]

/**
 * The message for grpc-js, which copies it into a frame and uses only `length` and `copy` of a Buffer for that
 * (compression-filter.js). So the parts of a long message are copied once, not joined before.
 */
export function frameContent(message: EncodedMessage): Buffer {
  if (message instanceof Uint8Array) return asBuffer(message)
  if (message.length === 1) return asBuffer(message[0] as Uint8Array)
  const content: Pick<Buffer, 'length' | 'copy'> = {
    length: message.reduce((sum, part) => sum + part.length, 0),
    copy(target, start = 0) {
      let at = start
      for (const part of message) {
        target.set(part, at)
        at += part.length
      }
      return at - start
    },
  }
  return content as Buffer
}

export const asBuffer = (bytes: Uint8Array): Buffer =>
  Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
