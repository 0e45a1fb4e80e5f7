import { webcrypto } from 'node:crypto'
import { StatusError } from '#base/errors.js'
import type { Cluster } from '#model/cluster.js'
import type { ReadTx } from '../../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

const prefix = 'SWMKEY-1-'
const keyBytes = 32
/** The role in certificates of those whose disks the key opens. */
const managerSubsystem = 'swarm-manager'

/** A new key for the managers' disks: 256 bits from the operating system. */
export function createUnlockKey(): Uint8Array {
  return webcrypto.getRandomValues(new Uint8Array(keyBytes))
}

/** The key as users see it: `SWMKEY-1-` and base64 without padding, SwarmKit's format. */
export function printUnlockKey(key: Uint8Array): string {
  return prefix + Buffer.from(key).toString('base64').replace(/=+$/, '')
}

/** Throws `invalid` for anything else. */
export function parseUnlockKey(text: string): Uint8Array {
  const given = text.trim()
  const key = Uint8Array.from(Buffer.from(given.slice(prefix.length), 'base64'))
  if (!given.startsWith(prefix) || printUnlockKey(key) !== given || key.length !== keyBytes) {
    throw new StatusError('invalid', 'invalid unlock key: print it on an unlocked manager with "skep swarm unlock-key"')
  }
  return key
}

/** The key that opens the managers' disks. Undefined while autolock is off. */
export function managerUnlockKey({ unlockKeys }: Pick<Cluster, 'unlockKeys'>): Uint8Array | undefined {
  return unlockKeys.find(({ subsystem }) => subsystem === managerSubsystem)?.key
}

/**
 * Applies the unlock key, or none, of a version of the cluster object. Must ignore older versions than the last one.
 */
type ApplyUnlockKey = (key: Uint8Array | undefined, version: number) => Promise<void>

/** Passes on the unlock key whenever the cluster object changes. */
class UnlockFollower implements LoopHandler {
  readonly name = 'unlock key'
  readonly ignoresTasks = true
  private cluster: Cluster | undefined

  constructor(private readonly deps: { apply: ApplyUnlockKey }) {}

  reset(tx: ReadTx): void {
    this.cluster = tx.list('cluster')[0]
  }

  observe(change: StoreChange): void {
    if (change.table === 'cluster' && change.action !== 'remove') this.cluster = change.object
  }

  async run(): Promise<void> {
    const { cluster } = this
    this.cluster = undefined
    if (cluster) await this.deps.apply(managerUnlockKey(cluster), cluster.meta.version)
  }
}

/** A loop on every manager that keeps its disk encrypted as the cluster's settings say. */
export const unlockFollower = (deps: LoopDeps, apply: ApplyUnlockKey): StoreLoop =>
  new StoreLoop({ ...deps, apply }, UnlockFollower)
