/*
 * A key file has the repository's master key, encrypted with a key that scrypt derives from the password. The format is
 * that of "Keys, Encryption and MAC" in restic's design document.
 */
import { createCipheriv, createHash, hkdfSync, scryptSync } from 'node:crypto'
import { poly1305 } from '@noble/ciphers/_poly1305.js'

/** The three parts in base64, as `restic cat masterkey` prints them. */
export interface MasterKey {
  mac: { k: string; r: string }
  encrypt: string
}

export interface KeyFile {
  /** Its name in `keys/`. */
  id: string
  content: Buffer
}

/** The least that restic accepts. */
const cost = { N: 2, r: 1, p: 1 }
const saltBytes = 64
const nonceBytes = 16

/**
 * A key file that takes no time to open, and so does nothing to slow down a guesser. The same arguments give the same
 * file. So two setups at once write only one, and neither removes that of the other.
 */
export function encodeCheapKey(masterKey: MasterKey, password: string): KeyFile {
  const plain = JSON.stringify(masterKey)
  const derived = Buffer.from(hkdfSync('sha256', plain, password, 'skep-key-file', saltBytes + nonceBytes))
  const [salt, nonce] = [derived.subarray(0, saltBytes), derived.subarray(saltBytes)]
  const data = seal(plain, scryptSync(password, salt, 64, cost), nonce)
  const fields = { username: 'skep', kdf: 'scrypt', ...cost }
  const content = Buffer.from(
    JSON.stringify({ ...fields, salt: salt.toString('base64'), data: data.toString('base64') }),
  )
  return { id: createHash('sha256').update(content).digest('hex'), content }
}

/** AES-256 in counter mode with Poly1305-AES. `key` has 32 bytes for the cipher, and then 16 each for the MAC's k and r. */
export function seal(plain: string, key: Buffer, nonce: Buffer): Buffer {
  const encrypted = createCipheriv('aes-256-ctr', key.subarray(0, 32), nonce).update(plain)
  const mask = createCipheriv('aes-128-ecb', key.subarray(32, 48), null).update(nonce)
  return Buffer.concat([nonce, encrypted, poly1305(encrypted, Buffer.concat([key.subarray(48), mask]))])
}
