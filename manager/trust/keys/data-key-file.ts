import { webcrypto } from 'node:crypto'
import { readFile, rm } from 'node:fs/promises'
import { must } from '#base/assert.js'
import { errnoOf, internal, invalid } from '#base/errors.js'
import { aesKeyBytes, aesOpen, aesSeal, type NamedKey } from '#sys/aes-gcm.js'
import { writeFileAtomic } from '#sys/atomic-file.js'

/** The first key encrypts. The others decrypt what has not been encrypted with it yet. */
export type DataKeys = readonly [NamedKey, ...NamedKey[]]

/** A manager's data keys, and how they are stored. */
export interface HeldKeys {
  /** Keys of the Raft log, its snapshots and, while locked, of the node's private key. */
  dataKeys: DataKeys
  /** Encrypts the data keys. Undefined while autolock is off. */
  unlockKey: Uint8Array | undefined
  /** Version of the cluster object that held the unlock key. */
  version: number
}

/** Data keys on disk that need their unlock key. */
export interface SealedKeys {
  format: 1 | 2
  sealed: { id: number; sealed: Uint8Array }[]
  version: number
}

/** The file system. The simulation has one that crashes. */
export interface KeyFiles {
  /** Throws `ENOENT` if there is no such file. */
  read(path: string): Promise<string>
  /** Writes durably: after a crash, the file has the old content or the new one. */
  write(path: string, text: string): Promise<void>
  remove(path: string): Promise<void>
}

const realFiles: KeyFiles = {
  read: (path) => readFile(path, 'utf8'),
  write: (path, text) => writeFileAtomic(path, text, 0o600),
  remove: (path) => rm(path, { force: true }),
}

const formatVersion = 2
/** Key files of format 1 had a single key without an id. What it encrypted names none. */
const unnamedId = 0

/**
 * The file (JSON) beside a manager's Raft directory with its data keys: `{format, version, keys}`, where each key is
 * `{id, dataKey}` in clear or `{id, sealedDataKey}` under the unlock key, in base64, the current one first. Everything
 * else is encrypted with data keys, so locking, unlocking and rotating are one atomic write of this file. Files of
 * format 1, `{format, version, dataKey | sealedDataKey}`, are read too and stay unchanged until the next change.
 * Programs that know only that format refuse this one.
 */
export class DataKeyFile {
  constructor(
    private readonly path: string,
    private readonly files: KeyFiles = realFiles,
  ) {}

  /** Undefined without a file. Throws `internal` if it is damaged, or was written by a newer program. */
  async read(): Promise<HeldKeys | SealedKeys | undefined> {
    let text: string
    try {
      text = await this.files.read(this.path)
    } catch (thrown) {
      if (errnoOf(thrown) === 'ENOENT') return undefined
      throw thrown
    }
    const { format, version, keys, ...only } = this.parse(text)
    if (typeof format === 'number' && format > formatVersion) {
      throw internal(
        `the data keys of this manager in ${this.path} have format ${format}, this program reads up to ${formatVersion}: start the newer skepd that wrote them`,
      )
    }
    if ((format !== 1 && format !== 2) || typeof version !== 'number') throw this.damageError()
    const listed: unknown[] = format === 1 ? [{ id: unnamedId, ...only }] : Array.isArray(keys) ? keys : []
    const found = listed.map((one) => this.readKey(one))
    const clear = found.flatMap(({ id, key }) => (key ? [{ id, key }] : []))
    const sealed = found.flatMap(({ id, sealed }) => (sealed ? [{ id, sealed }] : []))
    if (found.length === 0 || (clear.length > 0 && sealed.length > 0)) throw this.damageError()
    return sealed.length > 0 ? { format, sealed, version } : { dataKeys: asKeys(clear), unlockKey: undefined, version }
  }

  private readKey(given: unknown): { id: number; key?: Uint8Array; sealed?: Uint8Array } {
    if (typeof given !== 'object' || given === null) throw this.damageError()
    const { id, dataKey, sealedDataKey } = given as Record<string, unknown>
    if (typeof id !== 'number' || !(id >= 0 && id < 2 ** 32)) throw this.damageError()
    if (typeof sealedDataKey === 'string') return { id, sealed: bytesOf(sealedDataKey) }
    const key = typeof dataKey === 'string' ? bytesOf(dataKey) : undefined
    if (key?.length !== aesKeyBytes) throw this.damageError()
    return { id, key }
  }

  async write({ dataKeys, unlockKey, version }: HeldKeys): Promise<void> {
    const keys = dataKeys.map(({ id, key }, at) => {
      if (!unlockKey) return { id, dataKey: base64(key) }
      return { id, sealedDataKey: base64(aesSeal(unlockKey, key, contextOf(version, { id, at, of: dataKeys.length }))) }
    })
    await this.files.write(this.path, `${JSON.stringify({ format: formatVersion, version, keys })}\n`)
  }

  async remove(): Promise<void> {
    await this.files.remove(this.path)
  }

  private parse(text: string): Record<string, unknown> {
    try {
      return JSON.parse(text) as Record<string, unknown>
    } catch (cause) {
      throw this.damageError(cause)
    }
  }

  private damageError(cause?: unknown): Error {
    return internal(
      `the data key of this manager in ${this.path} is damaged: restore the file, or leave the swarm with --force and join again`,
      cause,
    )
  }
}

/** A key to replace these, or the first one. */
export function createDataKey(before: readonly NamedKey[] = []): NamedKey {
  return {
    id: Math.max(unnamedId, ...before.map(({ id }) => id)) + 1,
    key: webcrypto.getRandomValues(new Uint8Array(aesKeyBytes)),
  }
}

/** Throws `invalid` if they were encrypted with another key. */
export function openDataKeys({ format, sealed, version }: SealedKeys, unlockKey: Uint8Array): HeldKeys {
  try {
    const dataKeys = sealed.map(({ id, sealed: key }, at) => {
      const context = format === 1 ? contextOf(version) : contextOf(version, { id, at, of: sealed.length })
      return { id, key: Uint8Array.from(aesOpen(unlockKey, key, context)) }
    })
    return { dataKeys: asKeys(dataKeys), unlockKey, version }
  } catch (cause) {
    throw invalid('swarm could not be unlocked: invalid key provided', cause)
  }
}

/** Ties a key to its position, so that none can be removed or moved to the front. */
function contextOf(version: number, position?: { id: number; at: number; of: number }): Buffer {
  return Buffer.from(`manager data key ${version}${position ? ` ${position.id} ${position.at} of ${position.of}` : ''}`)
}

const asKeys = ([first, ...others]: readonly NamedKey[]): DataKeys => [must(first, 'there is a key'), ...others]
const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64')
const bytesOf = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text, 'base64'))
