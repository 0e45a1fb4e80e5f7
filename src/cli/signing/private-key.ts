import { createPrivateKey, scryptSync, type KeyObject } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js'
import { invalid, messageOf } from '#base/errors.js'

const fileBytesMax = 1024 * 1024
/** The memory that deriving a key from its password may take. It is enough for the strongest parameters of cosign. */
const memoryBytesMax = 512 * 1024 * 1024
/** The format of `cosign generate-key-pair`, which was called COSIGN before version 2. */
const cosignBlock = /-----BEGIN ENCRYPTED (?:SIGSTORE|COSIGN) PRIVATE KEY-----([^-]+)-----END/

/**
 * Reads a private key: one of cosign, or any in PEM. `password` is called for an encrypted one. Throws `invalid` with
 * the reason.
 */
export async function readPrivateKey(path: string, password: () => Promise<string>): Promise<KeyObject> {
  const pem = readKeyFile(path)
  try {
    const [, cosign] = cosignBlock.exec(pem) ?? []
    if (cosign !== undefined) return openCosignKey(Buffer.from(cosign, 'base64'), await password())
    return createPrivateKey(pem.includes('ENCRYPTED') ? { key: pem, passphrase: await password() } : { key: pem })
  } catch (thrown) {
    if (/decrypt|tag|bad password|passphrase/i.test(messageOf(thrown)))
      throw invalid(`wrong password for the private key ${path}`, thrown)
    throw invalid(`${path} is not a private key in PEM format: ${messageOf(thrown)}`, thrown)
  }
}

function readKeyFile(path: string): string {
  try {
    if (statSync(path).size > fileBytesMax) throw new Error(`it has over ${fileBytesMax} bytes`)
    return readFileSync(path, 'utf8')
  } catch (thrown) {
    throw invalid(`cannot read the key ${path}: ${messageOf(thrown)}`, thrown)
  }
}

interface EncryptedKey {
  kdf: { name: string; params: { N: number; r: number; p: number }; salt: string }
  cipher: { name: string; nonce: string }
  ciphertext: string
}

/** The format is defined by github.com/secure-systems-lab/go-securesystemslib, package `encrypted`. */
function openCosignKey(content: Buffer, password: string): KeyObject {
  const { kdf, cipher, ciphertext } = JSON.parse(content.toString('utf8')) as EncryptedKey
  if (kdf.name !== 'scrypt' || cipher.name !== 'nacl/secretbox')
    throw new Error(`it is encrypted with ${kdf.name} and ${cipher.name}, which is not supported`)
  const { N, r, p } = kdf.params
  const secret = scryptSync(password, Buffer.from(kdf.salt, 'base64'), 32, { N, r, p, maxmem: memoryBytesMax })
  const der = xsalsa20poly1305(secret, Buffer.from(cipher.nonce, 'base64')).decrypt(Buffer.from(ciphertext, 'base64'))
  return createPrivateKey({ key: Buffer.from(der), format: 'der', type: 'pkcs8' })
}
