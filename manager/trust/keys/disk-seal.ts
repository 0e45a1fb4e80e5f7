import type { Scope } from '#base/scope.js'
import type { DataKeys } from './data-key-file.js'
import { KeyRenewal } from './key-renewal.js'
import { unlockFollower } from './unlock-key.js'
import type { LoopDeps } from '../../store/store-loop.js'

/** The encryption of a manager's disk. */
export interface DiskSeal {
  /** Keys of the log and snapshots on disk. */
  keys: DataKeys
  /**
   * Called at the start and after each change with the cluster's unlock key (none while autolock is off) and the
   * version of its object. Returns the data keys to use from then on. A failed call is repeated.
   */
  follow(unlockKey: Uint8Array | undefined, version: number): Promise<DataKeys>
  /** The log and snapshots no longer need any other key than this one. A failed call is repeated. */
  renewed(keyId: number): Promise<void>
}

/**
 * Keeps the disk encrypted as the cluster's settings say, until the scope ends. `reseal` encrypts the log and snapshots
 * with the first key, and resolves when nothing needs the others.
 */
export function followUnlockKey(
  scope: Scope,
  seal: DiskSeal,
  reseal: (keys: DataKeys, signal: AbortSignal) => Promise<void>,
  deps: LoopDeps,
): void {
  const renewal = scope.use(new KeyRenewal({ ...deps, reseal, renewed: (keyId) => seal.renewed(keyId) }))
  // Continue a renewal that a crash or stop interrupted.
  renewal.setKeys(seal.keys)
  scope.use(unlockFollower(deps, async (key, version) => renewal.setKeys(await seal.follow(key, version)))).start()
}
