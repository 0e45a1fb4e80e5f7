import type { BackupCatalog, OpenCatalog } from '#model/backups/backup-catalog.js'
import type { LastStackBackup, RunProgress } from '#model/backups/stack-backup-record.js'
import type { RepositoryAccess } from '#model/data/volume-backup.js'
import type { AskDeps } from '#model/questions/question.js'
import type { LoopDeps } from '../../store/store-loop.js'
import type { Survey } from './survey.js'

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
  last: LastStackBackup | undefined
  /** The data that is saved anew although its schedule is not due. `usual` is that on the stack's own schedule. */
  renews: 'all' | 'usual' | 'none'
  /** Whether the backup may refer to the snapshots of the last one. */
  mayRefer: boolean
  signal: AbortSignal
  report(progress: RunProgress): void
}

export interface RunOutcome {
  /** With failures, the backup has older data than it should, or lacks a replica's. */
  made?: LastStackBackup
  failures: unknown[]
  /** The stack has changed meanwhile, so the run has to start again. */
  isOvertaken?: boolean
}

export const stepOf = (step: string, { doneBytes = 0, totalBytes = 0 } = {}): RunProgress => ({
  step,
  doneBytes,
  totalBytes,
})
