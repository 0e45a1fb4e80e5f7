/** Data in parts that follow one another, so that long values need not be copied to be written together. */
export type Parts = readonly Uint8Array[]

/** Copying shorter parts costs less than handling each of them. */
const longPartBytes = 16 * 1024

export function totalBytes(parts: Parts): number {
  return parts.reduce((sum, { length }) => sum + length, 0)
}

/** Joins the data into as few parts as possible without copying the long ones. No part is empty. */
export function joinShort(parts: Parts): Uint8Array[] {
  const joined: Uint8Array[] = []
  let short: Uint8Array[] = []
  const join = (): void => {
    if (totalBytes(short) > 0) joined.push(short.length === 1 ? (short[0] as Uint8Array) : Buffer.concat(short))
    short = []
  }
  for (const part of parts) {
    if (part.length < longPartBytes) {
      short.push(part)
      continue
    }
    join()
    joined.push(part)
  }
  join()
  return joined
}

/** The parts without their first `bytes`. */
export function skipBytes(parts: Parts, bytes: number): Uint8Array[] {
  let left = bytes
  let first = 0
  for (let part = parts[0]; part && part.length <= left; part = parts[++first]) left -= part.length
  const rest = parts.slice(first)
  return left > 0 ? [(rest[0] as Uint8Array).subarray(left), ...rest.slice(1)] : rest
}
