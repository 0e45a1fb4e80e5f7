import { rename, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { type TlsIdentity, fixedIdentity } from '#wire/grpc/tls-identity.js'
import type { IdentityFiles } from '#agent/identity/identity-files.js'
import { kindOf, messageOf, StatusError, type ErrorKind } from '#base/errors.js'
import { syncFolder } from '#sys/atomic-file.js'
import { caService } from '#wire/services/ca-service.js'
import { ConnectionPool } from '#wire/grpc/grpc-client.js'
import { clientOf } from '#wire/transport.js'
import { DiskLock } from './disk-lock.js'
import { FormerStates } from './former-states.js'

/** A manager's files: the Raft log and its encryption keys. */
export class ManagerDisk {
  readonly raftFolder: string
  readonly lock: DiskLock
  readonly formerStates: FormerStates

  /** `folder` is `<data-root>/swarm`. */
  constructor(
    folder: string,
    identityFiles: IdentityFiles,
    private readonly clock: Clock,
    log: Logger,
  ) {
    this.raftFolder = join(folder, 'raft')
    this.lock = new DiskLock(folder, identityFiles, log)
    this.formerStates = new FormerStates(folder, clock)
  }

  /**
   * Prepares the disk for a manager: encrypted as the managers (host:port) say, or in clear if there is none to ask.
   * Does nothing if there is a data key. Throws `unavailable` if none of them answers.
   */
  async seal(identity: TlsIdentity, managers: readonly string[]): Promise<void> {
    if (this.lock.dataKeys) return
    const { key, version } =
      managers.length > 0 ? await fetchUnlockKey(identity, managers, this.clock) : { key: undefined, version: 0 }
    await this.lock.begin(key, version)
  }

  /** Moves the log away first, because a part of it that a crash has left would look like a damaged log. */
  async forgetLog(): Promise<void> {
    const forgotten = `${this.raftFolder}.forgotten`
    await rm(forgotten, { recursive: true, force: true })
    try {
      await rename(this.raftFolder, forgotten)
    } catch (thrown) {
      const { code } = thrown as NodeJS.ErrnoException
      // The directory is a mount point, or in a lower layer of an overlay.
      if (code !== 'ENOENT') await rm(this.raftFolder, { recursive: true, force: true })
      return
    }
    await syncFolder(dirname(this.raftFolder))
    await rm(forgotten, { recursive: true, force: true })
  }

  /**
   * Removes the log, which must not return if the node is promoted again, and the encryption, which a worker does not
   * have.
   */
  async forgetAll(): Promise<void> {
    await this.forgetLog()
    await this.formerStates.releaseCertificates()
    await this.lock.end()
  }
}

const answerTimeoutMs = 10_000

/**
 * Fetches the swarm's unlock key for a new manager, so that its key and log are never on its disk in clear. Asks the
 * managers (host:port) one after another. Throws `unavailable` if none answers, and `forbidden` if one says that this
 * node is not to be a manager.
 */
async function fetchUnlockKey(
  identity: TlsIdentity,
  managers: readonly string[],
  clock: Clock,
): Promise<{ key: Uint8Array | undefined; version: number }> {
  using connections = new ConnectionPool(fixedIdentity(identity), clock)
  const failures: string[] = []
  let kind: ErrorKind = 'unavailable'
  for (const address of managers) {
    try {
      const { key, version } = await clientOf(caService, connections.to(address)).getUnlockKey(
        {},
        { timeoutMs: answerTimeoutMs },
      )
      return { key: key.length > 0 ? key : undefined, version }
    } catch (thrown) {
      if (kindOf(thrown) === 'forbidden') kind = 'forbidden'
      failures.push(`${address}: ${messageOf(thrown)}`)
    }
  }
  throw new StatusError(kind, `no manager lets this node join the managers: ${failures.join('; ')}`)
}
