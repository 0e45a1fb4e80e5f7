import { createCipheriv, createDecipheriv, randomBytes, scrypt } from 'node:crypto'
import type { Stanza } from 'age-encryption'
import { invalid, StatusError } from '#base/errors.js'
import { Sequencer } from '#base/sequencer.js'

/*
 * Files that `age` encrypts with a passphrase (https://c2sp.org/age). The library does all but the scrypt stanza: its
 * own scrypt would block the event loop for seconds, while that of Node.js runs on a thread.
 */

const magic = Buffer.from('age-encryption.org/v1\n')
const saltLabel = Buffer.from('age-encryption.org/v1/scrypt')
/** The binary logarithm of scrypt's cost. 18 is the default of `age`, and takes 256 MiB. */
const workFactorDefault = 18
const workFactorMax = 20
/** A header with a passphrase has 150 bytes. This also fits those with keys, which get a better error. */
const headerBytesMax = 64 * 1024
const keyNonce = Buffer.alloc(12)
const tagOptions = { authTagLength: 16 }
/** One at a time, for their memory. */
const derivations = new Sequencer()

export async function* encryptWithPassphrase(
  plain: AsyncIterable<Uint8Array>,
  passphrase: string,
  workFactor = workFactorDefault,
): AsyncGenerator<Uint8Array> {
  const age = await import('age-encryption')
  const encrypter = new age.Encrypter()
  encrypter.addRecipient({
    wrapFileKey: async (fileKey) => {
      const salt = randomBytes(16)
      const key = await deriveKey(passphrase, salt, workFactor)
      const cipher = createCipheriv('chacha20-poly1305', key, keyNonce, tagOptions)
      const body = Buffer.concat([cipher.update(fileKey), cipher.final(), cipher.getAuthTag()])
      return [new age.Stanza(['scrypt', salt.toString('base64').replace(/=+$/, ''), String(workFactor)], body)]
    },
  })
  yield* await encrypter.encrypt(toWebStream(plain))
}

/**
 * Each chunk is authentic, but only the end shows that the file is complete. Throws `forbidden` for a wrong passphrase,
 * `invalid` for another kind of file, and the library's errors for a damaged one.
 */
export async function* decryptWithPassphrase(
  file: AsyncIterable<Uint8Array>,
  passphrase: string,
): AsyncGenerator<Uint8Array> {
  const age = await import('age-encryption')
  const decrypter = new age.Decrypter()
  decrypter.addIdentity({ unwrapFileKey: (stanzas: Stanza[]) => unwrapFileKey(stanzas, passphrase) })
  yield* await decrypter.decrypt(toWebStream(limitHeader(checkMagic(file))))
}

async function unwrapFileKey([stanza, second]: Stanza[], passphrase: string): Promise<Uint8Array> {
  const [type, salt = '', workFactor = ''] = stanza?.args ?? []
  if (!stanza || second || type !== 'scrypt') throw invalid('it is not encrypted with a passphrase')
  if (!/^[1-9]\d?$/.test(workFactor) || Number(workFactor) > workFactorMax || stanza.body.length !== 32)
    throw new Error('invalid scrypt stanza')
  const key = await deriveKey(passphrase, Buffer.from(salt, 'base64'), Number(workFactor))
  const decipher = createDecipheriv('chacha20-poly1305', key, keyNonce, tagOptions)
  decipher.setAuthTag(stanza.body.subarray(16))
  try {
    return Buffer.concat([decipher.update(stanza.body.subarray(0, 16)), decipher.final()])
  } catch {
    throw new StatusError('forbidden', 'wrong passphrase')
  }
}

function deriveKey(passphrase: string, salt: Uint8Array, workFactor: number): Promise<Buffer> {
  const options = { N: 2 ** workFactor, r: 8, p: 1, maxmem: 2 ** 31 }
  return derivations.run(
    () =>
      new Promise<Buffer>((resolve, reject) =>
        scrypt(passphrase, Buffer.concat([saltLabel, salt]), 32, options, (error, key) =>
          error ? reject(error) : resolve(key),
        ),
      ),
  )
}

/** The library would keep all of a foreign file in memory while it looks for the end of the first line. */
async function* checkMagic(file: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let seen = 0
  for await (const chunk of file) {
    const start = chunk.subarray(0, Math.max(0, magic.length - seen))
    if (!magic.subarray(seen, seen + start.length).equals(start)) throw invalid('it is not encrypted with age')
    seen += start.length
    yield chunk
  }
  if (seen === 0) throw invalid('it is empty')
}

/** The library has no limit for the header either, which ends with the line of its MAC. */
async function* limitHeader(file: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let start = ''
  let hasEnded = false
  for await (const chunk of file) {
    if (!hasEnded) {
      start += Buffer.from(chunk.subarray(0, headerBytesMax - start.length)).toString('latin1')
      hasEnded = /\n--- \S{43}\n/.test(start)
      if (!hasEnded && start.length === headerBytesMax) throw new Error('its header has no end')
    }
    yield chunk
  }
}

function toWebStream(source: AsyncIterable<Uint8Array>): ReadableStream<Uint8Array> {
  const chunks = source[Symbol.asyncIterator]()
  return new ReadableStream({
    pull: async (controller) => {
      const next = await chunks.next()
      if (next.done) controller.close()
      else controller.enqueue(next.value)
    },
    cancel: async () => {
      await chunks.return?.()
    },
  })
}
