import { must } from '#base/assert.js'
import { StatusError } from '#base/errors.js'
import { aesKeyBytes, aesOpen, aesSealParts, type NamedKey } from '#sys/aes-gcm.js'
import type { Parts } from './byte-parts.js'

/** Encrypts data for the disk. `context` is not stored: decrypting with another one fails. */
export interface SealingKey {
  /** The id that encrypted data contains. 0 is the key of logs from before keys had ids, which is not written. */
  readonly id: number
  seal(plain: Parts, context: Uint8Array): Parts
}

/** The keys of a log and its snapshots. */
export interface Sealer {
  /** The key for new files. A file keeps the key that it was started with. */
  readonly current: SealingKey
  /** Throws `forbidden` if the key is missing or wrong, or if the data or its context were changed. */
  open(sealed: Uint8Array, context: Uint8Array, keyId: number): Uint8Array
}

/**
 * AES-256-GCM with a random nonce per record. The first key encrypts, all of them decrypt. The context ties a record to
 * its position, so encrypted records cannot be swapped. The limit of 2^32 random nonces per key is far beyond one log's
 * life.
 */
export class KeyRing implements Sealer {
  private readonly keys = new Map<number, Uint8Array>()
  private sealing: SealingKey | undefined

  /** Throws `invalid` for a key of another length. */
  constructor(keys: readonly NamedKey[]) {
    this.use(keys)
  }

  get current(): SealingKey {
    return must(this.sealing, 'there is a key')
  }

  /** Encrypts with the first key from now on. Earlier keys are kept, because they may be needed to read. */
  use(keys: readonly NamedKey[]): void {
    for (const { id, key } of keys) {
      if (key.length !== aesKeyBytes)
        throw new StatusError('invalid', `the data key of the Raft log must be ${aesKeyBytes} bytes, not ${key.length}`)
      this.keys.set(id, key)
    }
    const { id, key } = must(keys[0], 'there is a key')
    if (this.sealing?.id !== id) this.sealing = { id, seal: (plain, context) => aesSealParts(key, plain, context) }
  }

  open(sealed: Uint8Array, context: Uint8Array, keyId: number): Uint8Array {
    const key = this.keys.get(keyId)
    if (!key)
      throw new StatusError(
        'forbidden',
        `the Raft log is sealed with data key ${keyId}, which this manager does not have`,
      )
    try {
      return aesOpen(key, sealed, context)
    } catch (thrown) {
      throw new StatusError('forbidden', 'the Raft log cannot be opened with this data key', { cause: thrown })
    }
  }
}
