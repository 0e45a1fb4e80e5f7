import { withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { currentRelease } from '#model/release.js'
import type { IdentitySource } from '#wire/grpc/tls-identity.js'
import type { Store } from '../store/store.js'
import { writeBackup, type BackupHeader } from './backup-file.js'
import { findOwnSigner } from '../trust/ca/trust.js'

interface BackupDeps {
  store: Pick<Store, 'view' | 'snapshot'>
  raft: { confirmRead(): Promise<void> }
  identity: Pick<IdentitySource, 'current'>
  clock: Clock
}

/** Nobody can guess a random key, so scrypt need not take its usual 256 MiB for one. */
export const randomKeyWorkFactor = 10

const confirmationMs = 10_000

/**
 * The file of a backup, with all that was committed before the call. A manager without a majority still gives what it
 * has, because that is when a backup is needed most, and the file says so. The state is immutable, so nothing is copied
 * and no write waits.
 */
export async function* takeBackup(
  { store, raft, identity, clock }: BackupDeps,
  passphrase: string,
  workFactor?: number,
): AsyncGenerator<Uint8Array> {
  const isConfirmed = await withTimeout(clock, confirmationMs, raft.confirmRead(), () => unavailable('no answer')).then(
    () => true,
    () => false,
  )
  const [view, snapshot] = [store.view(), store.snapshot()]
  const [cluster] = view.list('cluster')
  if (!cluster) throw unavailable("this manager has not got the swarm's state yet: try again, or use another manager")
  const header: BackupHeader = {
    release: currentRelease,
    clusterId: cluster.id,
    timeMs: Math.floor(clock.nowMs()),
    index: view.index,
    isConfirmed,
    ...(!findOwnSigner(cluster) && { identity: identity.current() }),
  }
  yield* writeBackup(header, snapshot, passphrase, workFactor)
}
