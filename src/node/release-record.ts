import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { onAbort } from '#base/abort.js'
import type { Logger } from '#base/log.js'
import type { Manager } from '#manager/manager.js'
import { checkThisRelease, ManagerTooOldError } from '#manager/store/release-guard.js'
import { isAtLeast, releaseMinOf } from '#model/release.js'
import { writeFileAtomic } from '#sys/atomic-file.js'
import type { ManagerDisk } from './manager-disk.js'

/*
 * A copy of the oldest release that may manage the swarm, for those who cannot read the Raft log: the package's scripts
 * (scripts/package/downgrade.sh), also those of other releases. They expect the release, and an empty line.
 * It lies in the log's directory, so it is deleted when this node is no longer a manager.
 */

type Disk = Pick<ManagerDisk, 'raftFolder'>

const recordPath = ({ raftFolder }: Disk): string => join(raftFolder, 'release-min')

async function readRecord(disk: Disk): Promise<string | undefined> {
  return /^\d+\.\d+\.\d+$/m.exec(await readFile(recordPath(disk), 'utf8').catch(() => ''))?.[0]
}

/** Throws `ManagerTooOldError` if the log on this disk needs a later release. It neither opens nor changes the log. */
export async function checkRecordedRelease(disk: Disk): Promise<void> {
  const needed = await readRecord(disk)
  if (needed) checkThisRelease(needed)
}

/** Keeps the record up to date until `ended` is aborted. Never rejects. */
export async function followReleaseMin(
  { store, raft }: { store: Manager['store']; raft: Pick<Manager['raft'], 'stopped'> },
  { disk, log }: { disk: Disk; log: Logger },
  ended: AbortSignal,
): Promise<void> {
  const raise = async (needed: string): Promise<void> => {
    // A manager that has just started passes through the earlier states of its log.
    const known = await readRecord(disk)
    if (known && isAtLeast(known, needed)) return
    await writeFileAtomic(recordPath(disk), `${needed}\n\n`).catch((err: unknown) =>
      log.warn('cannot save the release that the swarm needs', { err }),
    )
  }
  const raiseToStore = async (): Promise<void> => {
    const [cluster] = store.view().list('cluster')
    if (cluster) await raise(releaseMinOf(cluster))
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
