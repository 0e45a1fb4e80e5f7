import { createHash } from 'node:crypto'

/** `sha256:` and 64 hexadecimal digits. */
export function digestOf(data: Uint8Array | string): string {
  return `sha256:${createHash('sha256').update(data).digest('hex')}`
}
