import { invalid } from './errors.js'

/**
 * Decodes a base64 field with either alphabet. Throws `invalid` if it is malformed or longer than `bytesMax`. `what`
 * names the object in the error: `secret`.
 */
export function decodeBase64(value: string, what: string, bytesMax: number): Uint8Array {
  // Not by a regular expression, whose time would grow with the square of the number of `=`.
  let end = value.length
  while (end > 0 && value[end - 1] === '=') end--
  const bytes = decode(value, end)
  if (bytes.length !== Math.floor((end * 3) / 4) || !endsWhole(value.slice(end - (end % 4), end), bytes))
    throw invalid(`invalid ${what} data: it must be base 64`)
  if (bytes.length > bytesMax)
    throw invalid(`${what} data is too large: ${bytes.length} bytes, the limit is ${bytesMax}`)
  return bytes
}

/** Four characters stand for three bytes, so chunks of this length can be decoded one by one. */
const chunkLength = 32 * 1024

/** Decodes the first `end` characters. Buffer copies a text before it decodes it, which is cheaper in short chunks. */
function decode(value: string, end: number): Buffer {
  if (end <= chunkLength) return Buffer.from(value.slice(0, end), 'base64')
  const bytes = Buffer.allocUnsafeSlow(Math.floor((end * 3) / 4))
  let length = 0
  for (let at = 0; at < end; at += chunkLength)
    length += bytes.write(value.slice(at, Math.min(at + chunkLength, end)), length, 'base64')
  return bytes.subarray(0, length)
}

/** Whether the last characters, fewer than four, stand for whole bytes. Buffer ignores what is left over. */
function endsWhole(last: string, bytes: Buffer): boolean {
  if (last === '') return true
  const again = bytes.subarray(bytes.length - (last.length - 1)).toString('base64')
  return last.length > 1 && again.startsWith(last.replaceAll('-', '+').replaceAll('_', '/'))
}
