/*
 * The long work that the leader orders from a node for the backups of stacks. The leader repeats its question until the job
 * has ended, and the node gives up a job about which nobody asks. Each job may be repeated after a crash.
 */
import type { BackupCall, BackupProgress, RepositoryAccess, VolumeBackup } from '../data/volume-backup.js'
import type { KeepAs, KeptSet } from './kept-set.js'
import type { LeftLayer } from './layer-source.js'
import type { DataSource, LeftOutReason, SavedImage, SavedSource } from './stack-backup.js'

/** Where a restore puts one source of a snapshot. */
export interface RestoreTarget {
  /** The source's name in the snapshot. Without it, the target becomes empty. */
  from?: string | undefined
  to: DataSource
  /** The labels of a copy beside the original. Without them, the volume keeps the saved ones, and continues their series. */
  labels?: Record<string, string> | undefined
  /** Set for a layer. It replaces nothing, but waits for the container that starts with this `filesFrom`. */
  layer?: { filesFrom: string; stack: string } | undefined
}

/** The data of a stack on one node. With `owner`, volumes of other stacks are skipped. */
export interface SourceSelection {
  sources: DataSource[]
  /** The paths inside bound directories and layers that have opted out, as `NAME/PATH` with the source's name. */
  optedOut?: string[] | undefined
  owner?: string | undefined
}

/** A whole source, or as `NAME/PATH` a part of a bound directory, that a copy lacks. */
export interface SkippedSource {
  name: string
  reason: LeftOutReason
}

export interface KeepSelection extends SourceSelection {
  /** The snapshots that the node may delete, the oldest first, if the new one needs their room. It deletes no other set. */
  expendableIds?: string[] | undefined
  /** Lets data that cannot share blocks with its live files share them with its last snapshot. */
  mayPack?: boolean | undefined
  /**
   * The names of the sources by their groups, the most important first. Only with it may a node skip whole groups as
   * `no-room`. It still throws if no group fits.
   */
  optionalGroups?: string[][] | undefined
}

export interface HeldSource {
  /** For a volume that the node lacks. */
  labels: Record<string, string>
  /** The paths below a directory that it lacks, each with a slash in front. */
  optedOut: string[]
}

export interface SaveOrder extends RepositoryAccess {
  stack: string
  isScheduled: boolean
  /** Keeps an order from joining a job that began before a deployment, or before a user has asked. */
  occasion?: string | undefined
  /** Set if all managers can read single files of a backup that has patches. */
  mayPatch?: boolean | undefined
  /** Set if sources that have nothing to do with each other share a backup: the names of those that belong together. */
  units?: string[][] | undefined
  /** Set if a part may get an increment in place of a whole backup. No snapshot is deleted for the room of such an order. */
  isIncremental?: boolean | undefined
}

/** The sources that become one backup in the repository. */
export interface SavePart extends SourceSelection {
  /** The sources that are only read, and have no schedule. Beyond `unaskedSizeMax`, they are skipped as `read-only`. */
  unasked?: string[] | undefined
  /** Set for volumes that come and go without the managers. One that is gone is skipped as `unused`. */
  mayVanish?: boolean | undefined
  /** Set if increments will follow, so that the node goes on watching the sources. */
  isFollowed?: boolean | undefined
}

export interface SavedPart {
  /** Absent if all sources were skipped. */
  backup?: VolumeBackup | undefined
  sources: SavedSource[]
  skipped: SkippedSource[]
  pauseMs: number
  /** The snapshots that must not expire, because a volume has lost their data since. */
  heldIds: string[]
  /**
   * Absent if no increment can follow, because the kernel does not watch the sources. An `increment` without changes has
   * the id of the link before it.
   */
  inChain?: 'base' | 'increment' | undefined
}

export interface BackupJobs {
  /** Opens the repository, and returns restic's id of it. */
  probe: { order: RepositoryAccess; result: { repositoryId: string } }
  /** Backs up exactly these sources from one moment. */
  save: { order: SaveOrder & SavePart; result: SavedPart }
  /**
   * Backs up several parts from one moment. A part that has failed alone has no result, and `save` can tell why. With a
   * `momentId`, the node reads the data, reports `awaitsFreeze`, and waits for `freezeSave`. It does so again if it has to
   * repeat its attempt. `freezeId` is then that of the last `thawSave`, and otherwise empty.
   */
  saveTogether: {
    order: SaveOrder & { parts: SavePart[]; momentId?: string | undefined }
    result: { parts: { saved?: SavedPart | undefined }[]; freezeId: string }
  }
  /** Whether any part differs from all of these snapshots. It freezes nothing, asks no repository, and says yes in doubt. */
  compareSaved: {
    order: { repository: string; stack: string; parts: SavePart[]; savedIds: string[] }
    result: { hasChanged: boolean }
  }
  /** Ends once the writers are frozen, or at once if the backup does not wait for that. Otherwise as `freezeKeep`. */
  freezeSave: { order: { momentId: string }; result: { isFrozen: boolean } }
  /** Ends that freeze. The nodes that were frozen at the same time get the same `freezeId`. */
  thawSave: { order: { momentId: string; freezeId: string }; result: Record<string, never> }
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
  /**
   * Restores those of the bound paths that are missing or empty, and returns the others. It replaces no file. The paths in
   * `written` and `read` may lie inside them, come from other backups, and so do not count as their content.
   */
  supply: {
    order: RepositoryAccess & { snapshotId: string; sources: DataSource[]; written: string[]; read: string[] }
    result: { present: string[] }
  }
  /** Changes nothing, and throws as `prepareKeep` would: with the code `no-room` if the snapshot does not fit. */
  checkKeep: { order: KeepSelection; result: { bytes: number; copiedBytes: number; skipped: SkippedSource[] } }
  /** Makes the first pass of a snapshot while the containers run. The node then waits an hour for the next step. */
  prepareKeep: {
    /**
     * `sameAs` names a set that `compareKept` has found unchanged. The node then keeps that data again, without a freeze.
     * `cause` is a `SnapshotCause`, by which a node that needs room chooses the sets that go.
     */
    order: KeepSelection & KeepAs & { sameAs?: string | undefined; cause?: string | undefined }
    /** With `isEmpty`, the order had only layers without files. The node then makes no set, and expects no further step. */
    result: { isEmpty?: boolean | undefined }
  }
  /**
   * Ends once the writers are frozen. They stay so until `finishKeep`, or thaw after 10 s, which voids the attempt. A
   * snapshot on a single node needs no such step.
   */
  freezeKeep: { order: { keptId: string }; result: Record<string, never> }
  /** Ends once the set is durable. This job and `freezeKeep` throw with the code `not-kept` if the attempt is void. */
  finishKeep: {
    order: { keptId: string }
    result: { timeMs: number; sources: SavedSource[]; skipped: SkippedSource[]; pauseMs: number; copiedBytes: number }
  }
  /**
   * Whether a new snapshot of these sources would differ from a set. It freezes nothing, and says yes in doubt. With
   * `isForCopy`, it also says yes if a new snapshot is cheaper than to find out, or than `sameAs`.
   */
  compareKept: {
    order: SourceSelection & { keptId: string; isForCopy?: boolean | undefined }
    result: { hasChanged: boolean }
  }
  /** Says why a snapshot after this set would take long although little has changed. Throws with the code `not-kept`. */
  forecastKeep: { order: SourceSelection & { keptId: string }; result: { slowBecause?: string | undefined } }
  /**
   * Lists the sets that are whole, the oldest first. A plain copy of kept data may take `roomBytes` without anything being
   * deleted. That is absent where copies share blocks.
   */
  listKept: { order: { stack?: string | undefined }; result: { sets: KeptSet[]; roomBytes?: number | undefined } }
  /** Lists the layers that replicas of the stack, or of a service in `optedOut`, have left. That has the paths that do not count. */
  listLeftLayers: {
    order: { stack: string; optedOut: Record<string, string[]> }
    result: { layers: LeftLayer[] }
  }
  /** Deletes sets, and ends attempts to make them. Ignores unknown ids. Throws `conflict` if a restore uses one. */
  dropKept: { order: { keptIds: string[] }; result: Record<string, never> }
  /**
   * Works as `stage`, with the data of a set on this node. Throws with the code `not-kept` if that is gone. If the restore
   * `consumes` the set, volumes need no copy: `swap` renames them, and `discard` then deletes the rest. Without a swap, the
   * set stays whole.
   */
  stageKept: {
    order: {
      restoreId: string
      keptId: string
      targets: RestoreTarget[]
      owner?: string | undefined
      consumes?: boolean | undefined
      /** Describes the one source of a `keptId` that names no set: see `parseHeld`. */
      held?: HeldSource | undefined
    }
    result: Record<string, never>
  }
  /** Downloads and verifies the data of a restic snapshot without storing it. Throws `internal` if that fails. */
  readThrough: { order: RepositoryAccess & { snapshotId: string }; result: Record<string, never> }
  /**
   * Throws `conflict` if a container that is no task runs with one of these volumes or absolute paths. With `since`, it also does
   * if any container but the tasks of those services may have had one of the volumes in that time.
   */
  checkUnused: {
    order: { names: string[]; since?: { ageMs: number; serviceIds: string[] } | undefined }
    result: Record<string, never>
  }
  /**
   * Puts all that was staged for a restore in place, or nothing. The former data is `kept` under other names. With `keepAs`,
   * it becomes the set `replaced` instead, which lacks the targets that did not exist.
   */
  swap: {
    order: { restoreId: string; keepAs?: KeepAs | undefined }
    result: { kept: { name: string; keptAs: string }[]; replaced?: KeptSet | undefined }
  }
  /** Forgets a restore, and removes what it has staged. */
  discard: { order: { restoreId: string }; result: Record<string, never> }
  /** Runs a shell command in a container of a drill's copy. It has no exit code if it has not ended in time. */
  check: {
    order: { containerId: string; command: string; timeoutMs: number }
    result: { exitCode?: number | undefined; output: string }
  }
  /** The node must have the images. */
  saveImages: { order: RepositoryAccess & { images: SavedImage[] }; result: Record<string, never> }
  /**
   * Loads those that the node lacks, without taking a name from another image. A test also reads the images that the node
   * has, because a new host would not. With `storesNothing`, it only reads them all.
   */
  loadImages: {
    order: RepositoryAccess & {
      stack: string
      images: SavedImage[]
      isTest?: boolean | undefined
      storesNothing?: boolean | undefined
    }
    result: Record<string, never>
  }
}

export type BackupJobKind = keyof BackupJobs
export type OrderOf<Kind extends BackupJobKind> = BackupJobs[Kind]['order']
export type ResultOf<Kind extends BackupJobKind> = BackupJobs[Kind]['result']

/** Both ends of a job get this beside its order. */
export type JobCall = Pick<BackupCall, 'signal' | 'onProgress'>

/** A node's answer about a job. It has the result once the job has ended. */
export interface JobReport<Result> {
  result?: Result | undefined
  progress?: BackupProgress | undefined
}
