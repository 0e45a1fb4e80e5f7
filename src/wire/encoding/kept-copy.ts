const slabBytes = 4096
let slab = new Uint8Array(0)

/**
 * Short copies share a slab, because each buffer lengthens the pauses of the garbage collector. A pool buffer of
 * Node.js would stay in memory for a single copy, full of messages that were sent long ago.
 */
export function keptCopy(bytes: Uint8Array): Uint8Array {
  if (slab.length < bytes.length) slab = new Uint8Array(Math.max(slabBytes, bytes.length))
  const copy = slab.subarray(0, bytes.length)
  slab = slab.subarray(bytes.length)
  copy.set(bytes)
  return copy
}
