const slabBytes = 4096
let slab = new Uint8Array(0)

/**
 * Short copies share a buffer, because each buffer lengthens the pauses of the garbage collector. Those of Node.js would
 * stay in memory for one of them, full of messages that are long sent.
 */
export function keptCopy(bytes: Uint8Array): Uint8Array {
  if (slab.length < bytes.length) slab = new Uint8Array(Math.max(slabBytes, bytes.length))
  const copy = slab.subarray(0, bytes.length)
  slab = slab.subarray(bytes.length)
  copy.set(bytes)
  return copy
}
