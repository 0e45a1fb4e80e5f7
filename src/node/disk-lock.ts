import { join } from 'node:path'
import type { IdentityFiles } from '#agent/identity/identity-files.js'
import { keySeal } from '#agent/identity/key-seal.js'
import { must } from '#base/assert.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import {
  createDataKey,
  DataKeyFile,
  openDataKeys,
  type DataKeys,
  type HeldKeys,
  type KeyFiles,
  type SealedKeys,
} from '#manager/trust/keys/data-key-file.js'

/**
 * Encrypts a manager's disk. A data key always encrypts the Raft log, and the node's private key while autolock is on.
 * The data key is in `raft-key.json`, encrypted with the cluster's unlock key while autolock is on. The private key is
 * encrypted before the data key, and decrypted after it, so the state after a crash is readable, and is corrected at
 * the next start.
 *
 * Each new unlock key comes with a new data key, because the last one may have been read: in clear before autolock was
 * on, or by somebody with the last unlock key. The file contains both until nothing is encrypted with the older one.
 */
export class DiskLock {
  private readonly file: DataKeyFile
  private held: HeldKeys | undefined
  private found: SealedKeys | undefined
  private readonly work = new Sequencer()

  /** `folder` is `<data-root>/swarm`. */
  constructor(
    folder: string,
    private readonly identityFiles: Pick<IdentityFiles, 'keepKeys' | 'dropSeal'>,
    private readonly log: Logger,
    files?: KeyFiles,
  ) {
    this.file = new DataKeyFile(join(folder, 'raft-key.json'), files)
  }

  /** Whether the disk of this node can be read only with an unlock key. */
  get locked(): boolean {
    return this.found !== undefined
  }

  /** Whether reading the disk needs an unlock key, even if this process has it. */
  get sealed(): boolean {
    return this.locked || this.held?.unlockKey !== undefined
  }

  /** The current key, and those that may still be needed. Undefined while locked, and on workers. */
  get dataKeys(): DataKeys | undefined {
    return this.held?.dataKeys
  }

  /** The version of the cluster object that the encryption follows. */
  get version(): number | undefined {
    return this.held?.version
  }

  /** Reads the files. `locked` and `dataKeys` are set afterwards. Throws `internal` for a damaged file. */
  load(): Promise<void> {
    return this.work.run(async () => {
      this.drop()
      const read = await this.file.read()
      if (!read) return
      if ('sealed' in read) this.found = read
      else await this.hold(read)
    })
  }

  /** Throws `invalid` for a wrong key, and stays locked. */
  unlock(unlockKey: Uint8Array): Promise<void> {
    return this.work.run(async () => {
      await this.hold(openDataKeys(must(this.found, 'the disk is locked'), unlockKey))
      this.found = undefined
    })
  }

  /** Prepares this node to be a manager: creates a data key, encrypted if there is an unlock key. */
  begin(unlockKey: Uint8Array | undefined, version: number): Promise<void> {
    return this.work.run(async () => {
      if (this.held || this.found) return
      const made: HeldKeys = { dataKeys: [createDataKey()], unlockKey, version }
      await this.file.write(made)
      await this.hold(made)
    })
  }

  /**
   * Applies the cluster's unlock key, or none, as of this version of its object. Older versions than the last one
   * change nothing, because a starting manager replays the past. Returns the data keys to use from now on. Everything
   * must be encrypted with the first one, and then `renewed` be called.
   */
  follow(unlockKey: Uint8Array | undefined, version: number): Promise<DataKeys> {
    return this.work.run(async () => {
      const held = must(this.held, 'this is a manager whose disk is not locked')
      if (version < held.version) return held.dataKeys
      const next: HeldKeys = version > held.version ? { ...held, unlockKey, version } : { ...held }
      if (!areEqual(held.unlockKey, next.unlockKey)) {
        if (unlockKey) {
          // Use the key on disk: the new one does not exist until the file is written.
          await this.identityFiles.keepKeys(keySeal(held.dataKeys), true)
          next.dataKeys = [createDataKey(held.dataKeys), ...held.dataKeys]
        }
        await this.file.write(next)
        // From here on, the private key may need the new data key, whatever fails.
        this.held = next
        this.log.info(
          unlockKey
            ? 'the disk of this manager is sealed with the unlock key of the swarm'
            : 'the disk of this manager is not locked any more',
        )
      }
      await this.hold(next)
      return next.dataKeys
    })
  }

  /** The log and snapshots need only this data key, so the others are removed, unless there is a newer one. */
  renewed(keyId: number): Promise<void> {
    return this.work.run(async () => {
      const { held } = this
      if (!held || held.dataKeys.length === 1 || held.dataKeys[0].id !== keyId) return
      // The private key must not need them either.
      await this.settle(held)
      const next: HeldKeys = { ...held, dataKeys: [held.dataKeys[0]] }
      await this.file.write(next)
      await this.hold(next)
    })
  }

  /** This node is no longer a manager, and its Raft log is gone: nothing is encrypted from now on. */
  end(): Promise<void> {
    return this.work.run(async () => {
      if (this.held) {
        await this.file.write({ ...this.held, unlockKey: undefined })
        await this.identityFiles.keepKeys(keySeal(this.held.dataKeys), false)
      }
      await this.file.remove()
      this.drop()
    })
  }

  /** The swarm's directory was erased. */
  forget(): Promise<void> {
    return this.work.run(async () => this.drop())
  }

  /** Records the keys that are on disk. */
  private async hold(keys: HeldKeys): Promise<void> {
    await this.settle(keys)
    this.held = keys
  }

  /**
   * Encrypts or decrypts the node's private key to match the keys on disk, as an earlier failure may have left it
   * different.
   */
  private async settle({ dataKeys, unlockKey }: HeldKeys): Promise<void> {
    await this.identityFiles.keepKeys(keySeal(dataKeys), unlockKey !== undefined)
  }

  private drop(): void {
    this.held = undefined
    this.found = undefined
    this.identityFiles.dropSeal()
  }
}

function areEqual(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a === undefined || b === undefined ? a === b : Buffer.compare(a, b) === 0
}
