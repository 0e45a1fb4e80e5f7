import { hkdfSync } from 'node:crypto'
import { aesKeyBytes, aesOpen, aesSeal, type NamedKey } from '#sys/aes-gcm.js'

/** Encrypts a node's private key on disk. */
export interface KeySeal {
  seal(keyPem: string): string
  /** Decrypts the key. Throws if it was encrypted with an unknown data key. */
  open(sealed: string): string
  /** Whether it was encrypted with the current data key. */
  isCurrent(sealed: string): boolean
}

const label = 'SEALED PRIVATE KEY'
const context = Buffer.from('swarm-node.key')

/** Whether the content of a key file is encrypted. */
export const isSealed = (text: string): boolean => text.includes(`-----BEGIN ${label}-----`)

/**
 * Encrypts with a key derived from the first of the manager's data keys (HKDF, RFC 5869), and decrypts with any of
 * them. The text looks like PEM.
 */
export function keySeal(dataKeys: readonly [NamedKey, ...NamedKey[]]): KeySeal {
  const [key, ...older] = dataKeys.map(
    (one) => new Uint8Array(hkdfSync('sha256', one.key, new Uint8Array(), context, aesKeyBytes)),
  ) as [Uint8Array, ...Uint8Array[]]
  const decryptKey = (by: Uint8Array, sealed: string): string =>
    aesOpen(by, Buffer.from(sealed.replace(/-----.*-----/g, ''), 'base64'), context).toString()
  const opens = (by: Uint8Array, sealed: string): boolean => {
    try {
      decryptKey(by, sealed)
      return true
    } catch {
      return false
    }
  }
  return {
    seal(keyPem) {
      const base64 = aesSeal(key, Buffer.from(keyPem), context).toString('base64')
      return `-----BEGIN ${label}-----\n${(base64.match(/.{1,64}/g) ?? []).join('\n')}\n-----END ${label}-----\n`
    },
    open: (sealed) => decryptKey(older.find((one) => opens(one, sealed)) ?? key, sealed),
    isCurrent: (sealed) => opens(key, sealed),
  }
}
