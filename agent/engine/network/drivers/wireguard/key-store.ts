import { chmodSync, lstatSync, readFileSync } from 'node:fs'
import { mkdir, rm } from 'node:fs/promises'
import { dirname } from 'node:path'
import { errnoOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { writeFileAtomic } from '#sys/atomic-file.js'
import { isKey, publicKeyOf } from './keys.js'

/** A key that this node uses. Each has its own interface. */
export interface StoredKey {
  privateKey: string
  publicKey: string
  /** Which of the node's two interfaces it uses. They alternate. */
  slot: Slot
  /** The UDP port. */
  port: number
  /** By the wall clock. */
  createdAtMs: number
}

export type Slot = 'a' | 'b'

const fileBytesMax = 64 * 1024
const ownerOnly = 0o600

/**
 * This node's private keys, in a file that only its owner can read. A key is saved before it is used, so that the next
 * daemon finds its interface. The oldest key comes first.
 */
export class KeyStore {
  private constructor(
    private readonly path: string,
    private stored: readonly StoredKey[],
  ) {}

  /** Reads the file. If it is damaged or readable by others, new keys are created, which costs only a handshake. */
  static open(path: string, log: Logger): KeyStore {
    try {
      return new KeyStore(path, readKeys(path))
    } catch (err) {
      if (errnoOf(err) !== 'ENOENT')
        log.warn('the stored encryption keys cannot be used: making new ones', { path, err })
      return new KeyStore(path, [])
    }
  }

  get keys(): readonly StoredKey[] {
    return this.stored
  }

  /** Resolves when the file is durable. */
  async save(keys: readonly StoredKey[]): Promise<void> {
    await mkdir(dirname(this.path), { recursive: true, mode: 0o700 })
    const entries = keys.map(({ privateKey, slot, port, createdAtMs }) => ({ privateKey, slot, port, createdAtMs }))
    await writeFileAtomic(this.path, `${JSON.stringify({ keys: entries })}\n`, ownerOnly)
    this.stored = [...keys]
  }

  async clear(): Promise<void> {
    this.stored = []
    await rm(this.path, { force: true })
  }
}

function readKeys(path: string): StoredKey[] {
  const { mode, size } = lstatSync(path)
  if ((mode & 0o077) !== 0) {
    chmodSync(path, ownerOnly)
    throw new Error('others could read the file')
  }
  if (size > fileBytesMax) throw new Error(`the file is over ${fileBytesMax} bytes`)
  const { keys } = JSON.parse(readFileSync(path, 'utf8')) as { keys?: unknown }
  if (!Array.isArray(keys) || keys.length > 2) throw new Error('a list of at most two keys is expected')
  const read = keys.map(readKey)
  if (new Set(read.map(({ slot }) => slot)).size !== read.length) throw new Error('two keys are on one interface')
  return read
}

function readKey(entry: unknown): StoredKey {
  const { privateKey, slot, port, createdAtMs } = (entry ?? {}) as Record<string, unknown>
  if (typeof privateKey !== 'string' || !isKey(privateKey)) throw new Error('a key is damaged')
  if (slot !== 'a' && slot !== 'b') throw new Error('a slot is damaged')
  if (typeof port !== 'number' || !Number.isInteger(port) || port < 1 || port > 65_535)
    throw new Error('a port is damaged')
  if (typeof createdAtMs !== 'number' || !Number.isFinite(createdAtMs)) throw new Error('a time is damaged')
  return { privateKey, publicKey: publicKeyOf(privateKey), slot, port, createdAtMs }
}
