import type { Actor } from '../access/actor.js'
import type { Failure } from '../monitoring/failure.js'
import { restoreMessage } from '../monitoring/failure-message.js'
import type { Meta } from '../object.js'
import type { BackupPlace } from './backup-place.js'
import { policyOf, type RestoreKind } from './restore-kind.js'
import { adviseChoice } from './stack-moment.js'
import type { Lifetime } from '../stacks/stack-lifetime.js'
import type { SealOpenings } from '../stacks/stack-seal.js'
import type { Proof } from '../stacks/proof.js'

/**
 * Up to `staging`, the stack is untouched. One transaction then replaces its services, whose tasks wait during `stopping`
 * and `swapping`. From then on a restore only goes forward.
 */
export type RestorePhase = 'planning' | 'staging' | 'stopping' | 'swapping' | 'starting' | RestoreOutcome
export type RestoreOutcome = 'done' | 'failed' | 'no-room' | 'cancelled'

export interface RestoreOrder {
  kind: RestoreKind
  /** The stack that gets the backup. */
  stack: string
  /** The stack of which the backup was made. */
  original: string
  /** The id of a backup or of a `StackSnapshot`, as the kind says. */
  backupId: string
  actor: Actor
  /** The plan that a user has started. The restores of forks, tests and recoveries have none. */
  planId?: string
  /** Set if it has begun again without a lost node: the id by which clients follow it. */
  firstId?: string
  /** Set if it goes on without a lost node, and so cannot do all that was planned. It says what the stack gets instead. */
  shortfall?: string
  /**
   * Set if the leader takes back only the volumes of these services, after their new version never became ready. The others
   * run on. No data depends on data that stays, so this restore may end at any point.
   */
  only?: { services: string[] }
  /** The settings of a fork, until its restore has ended. Its variables may hold passwords. */
  fork?: { openings: SealOpenings; lifetime: Lifetime }
  /** Set for a backup of another swarm, until its data is on the nodes. */
  place?: BackupPlace
  /** In a recovery, the names of the sources that a node has already, and that are therefore not replaced. */
  keptSources?: string[]
  /** In a test, the backups of other stacks that start in the same copy. */
  neighbourIds?: string[]
}

/** The newest restore of a stack. Its id is the stack's name. */
export interface StackRestore extends RestoreOrder {
  id: string
  meta: Meta
  /** The name under which nodes keep the staged data. */
  restoreId: string
  phase: RestorePhase
  /** Why it has failed, or what it waits for. `withFailure` writes both fields, and `failureOfRestore` reads them. */
  error: string
  failure?: Failure
  /** What the judge has seen. Absent until it is done, and if only its tasks were judged. */
  proof?: Proof
  backupTimeMs: number
  startedAtMs: number
  /** When the present phase has begun. */
  changedAtMs: number
  /** The revision that it has made. It is 0 as long as the stack is untouched. */
  revision: number
  /**
   * Set while the nodes may have data of different moments, so that no task may start. If the restore breaks off, only
   * another restore or the stack's removal ends that.
   */
  isMixed: boolean
  isSealed: boolean
  /** Set if the nodes rename the snapshot's data instead of copying it: for a fork, and on a disk without room. */
  consumesSnapshot?: boolean
  /** Sentences about what comes back differently, or not at all. */
  notes: string[]
  /** Set while a download of images takes long. It is only for display. */
  imageProgress?: { names: string[]; doneBytes: number; totalBytes: number } | undefined
  parts: RestorePart[]
  kept: KeptData[]
  /** The id of the moment that undoes it. Only answers have it. */
  undoMoment?: string
  /** The nodes that still have to forget this restore, or an earlier one of the stack. */
  leftovers: { nodeId: string; restoreId: string }[]
}

export interface ServiceSlot {
  service: string
  /** 0 in a global service. */
  slot: number
}

/** One group of the backup's data, and the node that gets it. */
export interface RestorePart {
  snapshotId: string
  nodeId: string
  nodeName: string
  state: 'planned' | 'staged' | 'swapped'
  bytes: number
  stagedBytes: number
  /** The names of its volumes, and the paths of its directories. */
  names: string[]
  users: ServiceSlot[]
  /** The members of a cluster that are empty or older, until those with the newest data have had their head start. */
  lateUsers: ServiceSlot[]
  /** A part with layers has no other data. */
  layers?: RestoredLayer[] | undefined
}

/** The files with which a replica starts. */
export interface RestoredLayer extends ServiceSlot {
  /** The name of its source, and `SavedLayer.heldAs`. Both are absent if the replica keeps its present files. */
  from?: string | undefined
  heldAs?: string | undefined
  /** See `Task.filesFrom`. */
  filesFrom: string
}

export const isOfLayers = ({ layers = [] }: RestorePart): boolean => layers.length > 0

/** Data that a restore has replaced. A directory has paths, and a volume has names. */
export interface KeptData {
  nodeName: string
  name: string
  keptAs: string
}

/** The record with this failure, or without any. */
export function withFailure({ failure: _, ...restore }: StackRestore, failure: Failure | undefined): StackRestore {
  return failure ? { ...restore, error: restoreMessage(failure), failure } : { ...restore, error: '' }
}

/** Whether it gives the stack its earlier state back, in the place of a rollback whose snapshot is on a lost node. */
export const isFallback = ({ kind, firstId }: RestoreOrder): boolean => kind === 'rollback' && firstId !== undefined

export function hasRestoreEnded(phase: RestorePhase): phase is RestoreOutcome {
  return phase === 'done' || phase === 'failed' || phase === 'no-room' || phase === 'cancelled'
}

/** Whether the stack is still as it was, and may be serving. */
export function isPreparing(phase: RestorePhase): boolean {
  return phase === 'planning' || phase === 'staging'
}

export function isSwitching(phase: RestorePhase): boolean {
  return phase === 'stopping' || phase === 'swapping'
}

/**
 * Says which data a restore has replaced before it was held up. Undefined unless it has replaced some, and not all. `repair`
 * is a clause with the way out.
 */
export function describeHalfRestored(
  restore: StackRestore,
  repair = adviseChoice(restore.original),
): string | undefined {
  const { stack, parts, kept, error, revision } = restore
  const swapped = parts.filter(({ state }) => state === 'swapped')
  if (error === '' || (revision > 0 && swapped.length === parts.length)) return undefined
  const replaced = new Set([
    ...swapped.flatMap(({ names, nodeName }) => names.map((name) => `${name} on ${nodeName}`)),
    ...kept.map(({ name, nodeName }) => `${name} on ${nodeName}`),
  ])
  if (replaced.size === 0) return undefined
  return `stack ${stack} has data of two moments, because its ${policyOf(restore).name} has only replaced ${[...replaced].join(', ')}. Before you use that data, ${repair}`
}
