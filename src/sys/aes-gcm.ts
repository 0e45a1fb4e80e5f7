import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto'

/** The length of a key. */
export const aesKeyBytes = 32

/** One of several keys. Encrypted data contains its id. */
export interface NamedKey {
  readonly id: number
  readonly key: Uint8Array
}

const nonceBytes = 12
const tagBytes = 16
/** Short results take memory that the process has. For longer ones, the kernel has to clear new pages each time. */
const chunkBytes = 64 * 1024

/** Random bytes that no nonce has used. Getting 12 of them takes as long as getting 3,000. */
let unused: Buffer = Buffer.alloc(0)

function nextNonce(): Buffer {
  if (unused.length === 0) unused = randomBytes(256 * nonceBytes)
  const nonce = unused.subarray(0, nonceBytes)
  unused = unused.subarray(nonceBytes)
  return nonce
}

/**
 * AES-256-GCM with a random nonce: nonce (12 bytes), ciphertext, tag (16 bytes). `context` is not stored, and
 * decrypting with another one fails. Source: NIST SP 800-38D, which allows 2^32 random nonces per key.
 */
export function aesSeal(key: Uint8Array, plain: Uint8Array, context: Uint8Array): Buffer {
  return Buffer.concat(aesSealParts(key, [plain], context))
}

/** As `aesSeal`, for data in parts and with a result in parts, so that long data is not copied. */
export function aesSealParts(key: Uint8Array, plain: readonly Uint8Array[], context: Uint8Array): Buffer[] {
  const nonce = nextNonce()
  const cipher = createCipheriv('aes-256-gcm', key, nonce)
  cipher.setAAD(context)
  const sealed: Buffer[] = []
  for (const part of plain)
    for (let at = 0; at < part.length; at += chunkBytes) sealed.push(cipher.update(part.subarray(at, at + chunkBytes)))
  return [nonce, ...sealed, cipher.final(), cipher.getAuthTag()]
}

/** Decrypts. Throws if the key is wrong, or if the data or its context were changed. */
export function aesOpen(key: Uint8Array, sealed: Uint8Array, context: Uint8Array): Buffer {
  const decipher = createDecipheriv('aes-256-gcm', key, sealed.subarray(0, nonceBytes), { authTagLength: tagBytes })
  decipher.setAAD(context)
  decipher.setAuthTag(sealed.subarray(sealed.length - tagBytes))
  return Buffer.concat([decipher.update(sealed.subarray(nonceBytes, sealed.length - tagBytes)), decipher.final()])
}
