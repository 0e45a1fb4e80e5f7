import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { onAbort } from '#base/abort.js'
import type { Logger } from '#base/log.js'
import type { Manager } from '#manager/manager.js'
import { checkThisRelease, ManagerTooOldError } from '#manager/store/release-guard.js'
import { isAtLeast, releaseMinOf, type ReleaseMin } from '#model/release.js'
import { writeFileAtomic } from '#sys/atomic-file.js'
import type { ManagerDisk } from './manager-disk.js'

/*
 * A copy of the oldest release that may manage the swarm, for those who cannot read the Raft log: the package's scripts
 * (scripts/package/downgrade.sh), and earlier releases. It has two lines, the release and the feature that needs it.
 * It lies in the log's directory, so it is deleted when this node is no longer a manager.
 */

type Disk = Pick<ManagerDisk, 'raftFolder'>

const recordPath = ({ raftFolder }: Disk): string => join(raftFolder, 'release-min')

async function readRecord(disk: Disk): Promise<ReleaseMin | undefined> {
  const [release = '', feature] = (await readFile(recordPath(disk), 'utf8').catch(() => '')).split('\n')
  return /^\d+\.\d+\.\d+$/.test(release) ? { release, ...(feature ? { feature } : {}) } : undefined
}

/** Throws `ManagerTooOldError` if the log on this disk needs a later release. It neither opens nor changes the log. */
export async function checkRecordedRelease(disk: Disk): Promise<void> {
  const needed = await readRecord(disk)
  if (needed) checkThisRelease(needed)
}

/** Keeps the record up to date until `ended` is aborted. Never rejects. */
export async function recordReleaseMin(
  { store, raft }: { store: Manager['store']; raft: Pick<Manager['raft'], 'stopped'> },
  { disk, log }: { disk: Disk; log: Logger },
  ended: AbortSignal,
): Promise<void> {
  const raise = async (needed: ReleaseMin): Promise<void> => {
    // A manager that has just started passes through the earlier states of its log.
    const known = await readRecord(disk)
    if (known && isAtLeast(known.release, needed.release)) return
    await writeFileAtomic(recordPath(disk), `${needed.release}\n${needed.feature ?? ''}\n`).catch((err: unknown) =>
      log.warn('cannot save the release that the swarm needs', { err }),
    )
  }
  const raiseToStore = async (): Promise<void> => {
    const [cluster] = store.view().list('cluster')
    if (cluster?.managerReleaseFeature !== undefined) await raise(releaseMinOf(cluster))
  }
  const follow = async (): Promise<void> => {
    using events = store.watch(({ table }) => table === 'cluster' || table === 'restore')
    using _end = onAbort(ended, () => events[Symbol.dispose]())
    await raiseToStore()
    for await (const _ of events) await raiseToStore()
  }
  await follow().catch((err: unknown) => log.warn('cannot follow the release that the swarm needs', { err }))
  // With the record, later starts are refused before the manager takes part in Raft again.
  const { failure } = await raft.stopped
  if (failure instanceof ManagerTooOldError) await raise(failure.needed)
}
