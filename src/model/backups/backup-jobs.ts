/*
 * The long work that the leader orders from a node for the backups of stacks. The leader repeats its question until the job
 * has ended, and the node gives up a job about which nobody asks. Each job may be repeated after a crash.
 */
import type { BackupCall, BackupProgress, RepositoryAccess, VolumeBackup } from '../data/volume-backup.js'
import type { DataSource, LeftOutReason, SavedImage, SavedSource } from './stack-backup.js'

/** Where a restore puts one source of a snapshot. */
export interface RestoreTarget {
  /** The source's name in the snapshot. Without it, the target becomes empty. */
  from?: string | undefined
  to: DataSource
  /** The labels of a copy beside the original. Without them, the volume keeps the saved ones, and continues their series. */
  labels?: Record<string, string> | undefined
}

export interface BackupJobs {
  /** Opens the repository, and returns restic's id of it. */
  probe: { order: RepositoryAccess; result: { repositoryId: string } }
  /** Backs up exactly these sources from one moment. With `owner`, volumes of other stacks are skipped. */
  save: {
    order: RepositoryAccess & {
      stack: string
      sources: DataSource[]
      /** The paths inside bound directories whose backups are off, as `NAME/PATH` with the source's name. */
      optedOut?: string[] | undefined
      isScheduled: boolean
      owner?: string | undefined
      /** Keeps an order from joining a job that began before a deployment, or before a user has asked. */
      occasion?: string | undefined
    }
    result: {
      /** Absent if all sources were skipped. */
      backup?: VolumeBackup | undefined
      sources: SavedSource[]
      /** Whole sources, and as `NAME/PATH` what is left out of a saved directory. */
      skipped: { name: string; reason: LeftOutReason }[]
      pauseMs: number
      /** The snapshots that must not expire, because a volume has lost their data since. */
      heldIds: string[]
    }
  }
  /**
   * Downloads and verifies data beside the present one, which may be in use. It stays there until `swap` or `discard`, or
   * for a day. With `owner`, the volumes that it is to replace must belong to that stack.
   */
  stage: {
    order: RepositoryAccess & {
      restoreId: string
      snapshotId: string
      targets: RestoreTarget[]
      owner?: string | undefined
    }
    result: Record<string, never>
  }
  /** Throws `conflict` if a container that is no task runs with one of these volumes or absolute paths. */
  checkUnused: { order: { names: string[] }; result: Record<string, never> }
  /** Puts all that was staged for a restore in place, or nothing. The former data is kept. */
  swap: { order: { restoreId: string }; result: { kept: { name: string; keptAs: string }[] } }
  /** Forgets a restore, and removes what it has staged. */
  discard: { order: { restoreId: string }; result: Record<string, never> }
  /** Runs a shell command in a container of a drill's copy. It has no exit code if it has not ended in time. */
  check: {
    order: { containerId: string; command: string; timeoutMs: number }
    result: { exitCode?: number | undefined; output: string }
  }
  /** The node must have the images. */
  saveImages: { order: RepositoryAccess & { images: SavedImage[] }; result: Record<string, never> }
  /** Loads those that the node lacks, without taking a name from another image. */
  loadImages: { order: RepositoryAccess & { stack: string; images: SavedImage[] }; result: Record<string, never> }
}

export type BackupJobKind = keyof BackupJobs
export type OrderOf<Kind extends BackupJobKind> = BackupJobs[Kind]['order']
export type ResultOf<Kind extends BackupJobKind> = BackupJobs[Kind]['result']

/** What both ends of a job get beside its order. */
export type JobCall = Pick<BackupCall, 'signal' | 'onProgress'>

/** A node's answer about a job. It has the result once the job has ended. */
export interface JobReport<Result> {
  result?: Result | undefined
  progress?: BackupProgress | undefined
}
