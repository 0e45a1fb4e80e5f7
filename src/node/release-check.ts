import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Clock } from '#base/clock.js'
import { conflict } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import type { Logger } from '#base/log.js'
import { readStoredNodes } from '#manager/membership/stored-nodes.js'
import { realDisk } from '#manager/raft/wal/disk.js'
import { nodeName, NodeState } from '#model/node.js'
import { currentRelease, isOutdated, oldestRelease } from '#model/release.js'
import { writeFileAtomic } from '#sys/atomic-file.js'
import type { ManagerDisk } from './manager-disk.js'

interface ReleaseCheckDeps {
  disk: ManagerDisk
  clock: Clock
  log: Logger
}

/** Has the release that last ran this manager. */
const markPath = ({ raftFolder }: ManagerDisk): string => join(dirname(raftFolder), 'manager-release')

/**
 * Throws `conflict` at a manager's first start with this release if other nodes are too old for it, unless they are
 * down or a leader refuses them already. It comes before Raft, whose first entries the previous package might not read.
 */
export async function checkNoReleaseIsSkipped(deps: ReleaseCheckDeps, ownNodeId: string): Promise<void> {
  const { disk, clock, log } = deps
  if ((await readFile(markPath(disk), 'utf8').catch(() => '')).trim() === currentRelease) return
  const { dataKeys } = disk.lock
  const logOptions = { dir: disk.raftFolder, disk: realDisk, log, ...(dataKeys && { dataKeys }) }
  const nodes = existsSync(disk.raftFolder) ? await readStoredNodes(logOptions, clock) : []
  const outdated = nodes
    .filter((node) => node.id !== ownNodeId && isOutdated(node))
    .filter(({ status }) => status.state !== NodeState.down && status.cause !== 'outdated')
    .map((node) => `${nodeName(node)} (${node.description?.engineVersion})`)
  if (outdated.length === 0) return markManagerRelease(deps)
  throw conflict(
    `skep ${currentRelease} does not work with ${listSome(outdated)}. The swarm's state is unchanged. ` +
      `Install skep ${oldestRelease} on all nodes, this one too, and then ${currentRelease}. ` +
      'If the other nodes are gone for good, run "skep swarm init --force-new-cluster"',
  )
}

/** Ends the checks for this release. A full disk must not keep the manager from starting. */
export function markManagerRelease({ disk, log }: Omit<ReleaseCheckDeps, 'clock'>): Promise<void> {
  return writeFileAtomic(markPath(disk), `${currentRelease}\n`).catch((err: unknown) =>
    log.warn('cannot save the release of this manager', { err }),
  )
}
