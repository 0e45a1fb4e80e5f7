import type { Actor } from '../access/actor.js'
import { describeRevisionFailure } from '../monitoring/failure-text.js'
import { encodeProof, noDataChecked, type ProofJson } from '../stacks/proof.js'
import type { BackupPlace } from './backup-place.js'
import { showSource } from './layer-source.js'
import { isFromSnapshot } from './restore-kind.js'
import {
  describeHalfRestored,
  isOfLayers,
  type RestorePart,
  type RestorePhase,
  type StackRestore,
} from './stack-restore.js'

/** `moment`, `rollback` and `at` are three ways to choose a moment of the original. The first that is set counts. */
export interface RestoreRequest {
  stack: string
  original: string
  /** The repository of another swarm, whose backups are then the only moments. */
  place?: BackupPlace
  moment?: MomentChoice
  rollback?: RollbackChoice
  /** Chooses among the backups by id or time, and the newest if it is empty. A start needs the backup's full id. */
  at: string
}

export interface MomentChoice {
  id: string
  /** Empty in the request for a plan. */
  planId: string
}

/** Chooses the moment at which the stack left a revision. */
export interface RollbackChoice {
  /** 0 for the revision before the last deployment. */
  revision: number
  /** Empty in the request for a plan. */
  planId: string
}

export interface RestorePlan {
  /** It starts one restore at most, because that restore changes it. */
  id: string
  /** The chosen moment, as the start takes it. */
  momentId: string
  /** Why that moment exists, as in the list. Empty if the restore is running. */
  reason: string
  backupId: string
  /** The moment of the oldest data that comes back. Later writes are dropped. */
  timeMs: number
  revision: number
  /** Whether there may be services or data that the restore replaces. */
  replaces: boolean
  /** Set if this very restore is under way, so that a client only has to follow it. */
  isRunning: boolean
  parts: RestorePart[]
  notes: string[]
}

/** The control API of restores. No answer has a restore's `place`. */
export interface RestoreControl {
  planRestore(request: RestoreRequest, actor?: Actor): Promise<RestorePlan>
  restoreStack(request: RestoreRequest, actor?: Actor): Promise<StackRestore>
  getRestore(stack: string, actor?: Actor): Promise<StackRestore>
  /** Throws `conflict` once the stack's services are replaced. */
  cancelRestore(stack: string, actor?: Actor): Promise<void>
}

export interface RestoreRequestJson {
  /** The stack whose backup is restored, if it is not the stack of the path. */
  From?: string
  At?: string
  /** In place of `At`: the `ID` of a moment, or the revision whose end is meant. The restore then needs the `PlanID`. */
  Moment?: string
  RollbackTo?: number
  PlanID?: string
}

export interface RestoredDataJson {
  Names: string[]
  NodeName: string
  Bytes: number
  StagedBytes: number
}

export interface RestorePlanJson {
  ID: string
  /** The chosen moment, as the start takes it. */
  Moment: string
  Reason: string
  BackupID: string
  Time: string
  Revision: number
  Replaces: boolean
  IsRunning: boolean
  Data: RestoredDataJson[]
  Notes: string[]
}

/** The images that a restore is downloading. The total is 0 if it is unknown. */
export interface ImageProgressJson {
  Names: string[]
  DoneBytes: number
  TotalBytes: number
}

/** The field `Images` of an answer about a restore. */
export function encodeImageProgress(restore: StackRestore | undefined): { Images?: ImageProgressJson } {
  if (restore?.phase !== 'staging' || !restore.imageProgress) return {}
  const { names, doneBytes, totalBytes } = restore.imageProgress
  return { Images: { Names: names, DoneBytes: doneBytes, TotalBytes: totalBytes } }
}

export interface StackRestoreJson {
  ID: string
  BackupID: string
  /** Set for a rollback and a fork. `BackupID` is then the id of their snapshot. */
  FromSnapshot?: boolean
  ConsumesSnapshot?: boolean
  /** The moment of its data, once that is known. */
  Time?: string
  Phase: RestorePhase
  Error: string
  /** What the judge has seen of the stack, once the restore is done. */
  Proof?: ProofJson
  /** Set if the data is back and the tasks run, but a site does not answer: the sentence that says so. */
  SiteError?: string
  /** Empty unless the restore was held up after it had replaced only a part of the data. */
  Warning: string
  /** Set if it has gone on without a lost node: what the stack has got instead of what was planned. */
  Shortfall?: string
  /** The stack's new revision, or 0 as long as the stack is untouched. */
  Revision: number
  Images?: ImageProgressJson
  Data: RestoredDataJson[]
  Kept: { NodeName: string; Name: string; KeptAs: string }[]
  /** The moment with the code and data that it has replaced. */
  UndoMoment?: string
}

/** The layers that stay as they are have parts too, which are no news. */
function encodePart(part: RestorePart): RestoredDataJson[] {
  const { names, layers = [], nodeName, bytes, stagedBytes } = part
  const ofLayers = layers.flatMap(({ from }) => (from === undefined ? [] : showSource({ name: from })))
  if (isOfLayers(part) && ofLayers.length === 0) return []
  return [{ Names: [...names, ...ofLayers], NodeName: nodeName, Bytes: bytes, StagedBytes: stagedBytes }]
}

export function encodeRestorePlan(plan: RestorePlan): RestorePlanJson {
  return {
    ID: plan.id,
    Moment: plan.momentId,
    Reason: plan.reason,
    BackupID: plan.backupId,
    Time: new Date(plan.timeMs).toISOString(),
    Revision: plan.revision,
    Replaces: plan.replaces,
    IsRunning: plan.isRunning,
    Data: plan.parts.flatMap(encodePart),
    Notes: plan.notes,
  }
}

export function encodeRestore(restore: StackRestore): StackRestoreJson {
  const isInPlace = restore.revision > 0 && !restore.isMixed
  return {
    ID: restore.firstId ?? restore.restoreId,
    BackupID: restore.backupId,
    ...(isFromSnapshot(restore) && { FromSnapshot: true, ConsumesSnapshot: restore.consumesSnapshot === true }),
    ...(restore.backupTimeMs > 0 && { Time: new Date(restore.backupTimeMs).toISOString() }),
    Phase: restore.phase,
    Error: restore.error,
    ...(restore.proof && { Proof: encodeProof(restore.proof, noDataChecked) }),
    ...(restore.failure?.kind === 'site-fails' && { SiteError: describeRevisionFailure(restore.failure) }),
    Warning: describeHalfRestored(restore) ?? '',
    ...(isInPlace && restore.shortfall !== undefined && { Shortfall: restore.shortfall }),
    Revision: restore.revision,
    ...encodeImageProgress(restore),
    Data: restore.parts.flatMap(encodePart),
    Kept: restore.kept.map(({ nodeName, name, keptAs }) => ({ NodeName: nodeName, Name: name, KeptAs: keptAs })),
    ...(restore.undoMoment !== undefined && { UndoMoment: restore.undoMoment }),
  }
}
