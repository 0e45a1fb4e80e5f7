/** The remainders of the reflected CRC-32 polynomial, as in zlib. */
const table = new Uint32Array(256)
for (let byte = 0; byte < 256; byte++) {
  let rest = byte
  for (let bit = 0; bit < 8; bit++) rest = rest & 1 ? (rest >>> 1) ^ 0xedb88320 : rest >>> 1
  table[byte] = rest
}
/** The byte whose remainder starts with this byte. Each remainder starts with another one. */
const byteOfRemainder = new Uint8Array(256)
table.forEach((rest, byte) => (byteOfRemainder[rest >>> 24] = byte))

/** The remainder of a bit in the last byte, and that bit's mask. */
const lastByteBits = new Map(Array.from({ length: 8 }, (_, bit) => [table[1 << bit] as number, 1 << bit]))

/**
 * Finds the one bit that was flipped in data of `length` bytes, given the difference (exclusive or) between its CRC-32
 * and the right one. Undefined if more than one bit is wrong. The answer is unique, because the differences of all
 * positions within 512 MiB are. It is wrong for other damage with a probability of `length * 8 / 2^32`.
 *
 * A flipped bit changes the CRC by the remainder of that bit followed by zeros. So this removes one byte of zeros after
 * another until the remainder matches a bit in the last byte.
 */
export function findFlippedBit(difference: number, length: number): { at: number; mask: number } | undefined {
  let rest = difference >>> 0
  for (let at = length - 1; at >= 0; at--) {
    const mask = lastByteBits.get(rest)
    if (mask !== undefined) return { at, mask }
    const byte = byteOfRemainder[rest >>> 24] as number
    rest = (((rest ^ (table[byte] as number)) << 8) | byte) >>> 0
  }
  return undefined
}
