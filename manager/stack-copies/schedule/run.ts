import { delay } from '#base/clock.js'
import { errorCodeOf, kindOf } from '#base/errors.js'
import type { BackupJobKind, OrderOf, ResultOf } from '#model/backups/backup-jobs.js'
import type { BackupCatalog, OpenCatalog } from '#model/backups/backup-catalog.js'
import type { LastStackBackup, RunProgress } from '#model/backups/stack-backup-record.js'
import type { BackupProgress, RepositoryAccess } from '#model/data/volume-backup.js'
import type { AskDeps } from '#model/questions/question.js'
import type { LoopDeps } from '../../store/store-loop.js'
import type { Survey } from './survey.js'
import { runBackupJob } from '../rules/node-jobs.js'

export interface StackBackupDeps extends LoopDeps, AskDeps {
  openCatalog: OpenCatalog
  /** The ids of the nodes that have an image. */
  holdersOf(imageId: string): string[]
  /** The swarm's state as an encrypted file. */
  takeSwarmBackup(passphrase: string): AsyncIterable<Uint8Array>
}

/** One attempt at the backup of a stack, or of `wholeSwarm`. */
export interface Run {
  deps: StackBackupDeps
  survey: Survey
  /** All that nodes may know of the place. */
  access: RepositoryAccess
  catalog: BackupCatalog
  startedMs: number
  isScheduled: boolean
  /** It is the same under a new leader, which then joins the jobs that nodes are running. */
  occasion: string
  /** Only an incremental run goes on from another incremental one, so that no other backup rests on those. */
  last: LastStackBackup | undefined
  /** The newest backup of any kind. It stands in for a part that cannot be saved. */
  newest: LastStackBackup | undefined
  isIncremental: boolean
  /**
   * The data that is saved anew although its schedule is not due. `usual` is that on the stack's own schedule, and `written`
   * all but the paths that are only read.
   */
  renews: 'all' | 'written' | 'usual' | 'none'
  /** Whether the backup may refer to the snapshots of the last one. */
  mayRefer: boolean
  signal: AbortSignal
  report(progress: RunProgress): void
}

export interface RunOutcome {
  /** With failures, the backup has older data than it should, or lacks a part. */
  made?: LastStackBackup
  failures: unknown[]
  /** Set if all that has failed is data on nodes that are down. To try that again costs nothing. */
  lacksOnlyDownNodes?: boolean
  /** The stack has changed meanwhile, so the run has to start again. */
  isOvertaken?: boolean
  /** Set if an incremental backup has served the request, so that the schedule stays as it was. */
  isIncremental?: boolean
  /** Set if it has saved data that no increment can follow. */
  unwatchedPauseMs?: number | undefined
}

export const stepOf = (step: string, { doneBytes = 0, totalBytes = 0 } = {}): RunProgress => ({
  step,
  doneBytes,
  totalBytes,
})

/** A daemon that stops has ended its session, and its term as the leader, within this time. */
const restartWaitMs = 10_000

/** Repeats the job once if its node was unavailable, so that the restart of a daemon fails no backup. */
export async function runOnNode<Kind extends BackupJobKind>(
  { deps, signal }: Run,
  nodeId: string,
  kind: Kind,
  order: OrderOf<Kind>,
  onProgress: (progress: BackupProgress) => void,
): Promise<ResultOf<Kind>> {
  const attempt = (): Promise<ResultOf<Kind>> => runBackupJob(deps, nodeId, kind, order, { signal, onProgress })
  try {
    return await attempt()
  } catch (thrown) {
    const code = errorCodeOf(thrown)
    if (kindOf(thrown) !== 'unavailable' || code === 'repository-gone' || code === 'pause-limit') throw thrown
  }
  await delay(deps.clock, restartWaitMs, signal)
  return attempt()
}
