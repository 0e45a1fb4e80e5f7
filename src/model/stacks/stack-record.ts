import type { AppliedChange } from './change-plan.js'
import type { NetworkSpec } from '../network.js'
import type { Meta } from '../object.js'
import type { ServiceSpec } from '../service.js'
import type { Revision } from './stack-history.js'
import type { InputsEntry } from './stack-inputs.js'
import type { FileReading } from './file-reading.js'
import type { StackOrigin } from './stack-origin.js'
import { isUndoActor } from '../access/actor.js'

/** The most revisions that a swarm can be set to keep of each stack. */
export const stackHistoryLimitMax = 50

/** A stack as the store has it. Its objects are in its entries. */
export interface Stack {
  /** Its name. */
  id: string
  meta: Meta
  /** Oldest first, and at least one. */
  revisions: StoredRevision[]
  /** Until then, further requests for single objects may join the newest revision. */
  openUntilMs: number
  origin?: StackOrigin
  reading?: FileReading
  /** Oldest first. Read them with `inputsOf`. */
  inputs?: { entries: InputsEntry[] }
  /** The variables from when it last followed a repository. They are secret, and no answer has them. */
  unfollowed?: { variables: Record<string, string> }
}

export interface StoredRevision extends Omit<Revision, 'summary' | 'snapshot'> {
  /**
   * Single requests that have changed only replicas, or a commit that has found the services as it wants them. Users do not
   * think of those as a version of their stack.
   */
  isScaling?: boolean
  /** A person has deployed it to a stack with the defaults, so the leader rolls it back if it fails. */
  undoesFailure?: boolean
  /** It has stopped services whose version has never worked, so its verdict says nothing about those. */
  isUntried?: boolean
  /** Kept until the verdict. Absent if nobody has looked. */
  faultsBefore?: FaultsBefore
  /** How its sites have answered before it. Kept until it has worked, or the next one comes. Read it with `findExpectedStatuses`. */
  answersBefore?: { statuses: SiteStatuses }
}

/** HTTP statuses by the addresses of sites. */
export type SiteStatuses = Record<string, number>

/** What was wrong with a stack just before a revision. */
export interface FaultsBefore {
  /** The names of the services that had no task that had lasted. */
  services: string[]
  /** The addresses of the sites whose programs failed. */
  sites: string[]
  areSitesKnown: boolean
}

/** The commit that a stack runs after these revisions. */
export function commitOf(revisions: readonly StoredRevision[]): string | undefined {
  return revisions.findLast(decidesCommit)?.commit
}

/** Changes of single objects leave the commit as it is. */
export function decidesCommit({ cause, outcome }: StoredRevision): boolean {
  return cause !== 'requests' && outcome !== 'rolled_back'
}

/** Whether the revision has brought a new version that a rollback may lead to. A rollback or a scaling brings none. */
export function isWorkingDeployment(revision: StoredRevision): boolean {
  return mayReturnTo(revision) && revision.cause !== 'rollback' && !revision.isScaling && !isUndoActor(revision.actor)
}

/** Whether the judge has found that it works. */
export function hasCompleted({ outcome, hasWorked }: StoredRevision): boolean {
  return outcome === 'completed' || hasWorked === true
}

/** Whether a rollback may lead to it. A stack that was always broken has such revisions too. */
export function mayReturnTo(revision: StoredRevision): boolean {
  return !revision.isUntried && (hasCompleted(revision) || revision.hasRun === true)
}

/** Whether it has failed by a fault of its own, and has not recovered. */
export function hasOwnFault({ outcome, hasWorked, hasRun, faultOrigin, failure }: StoredRevision): boolean {
  return outcome === 'failed' && !hasWorked && (!hasRun || (!faultOrigin && failure?.kind !== 'no-node'))
}

/**
 * One object of a stack, from a revision on until the object's next entry. So a revision writes only what it changes:
 * with entries of `web` for revisions 1 and 4, revision 3 has the first of them.
 */
export interface StackEntry {
  id: string
  meta: Meta
  stack: string
  revision: number
  kind: AppliedChange['kind']
  name: string
  /** `unchanged`: the revision has only found the object so, as after an automatic rollback. */
  action: AppliedChange['action']
  differences: string[]
  /** Empty if the stack no longer has the object. The id of a secret or config stands for its content. */
  objectId: string
  /** Whether a deployment has removed it. Such an object comes back with a rollback, unlike one that a user has removed. */
  isPruned: boolean
  service?: ServiceSpec
  /** The names of the service's networks, by their ids. */
  networkNames: Record<string, string>
  network?: NetworkSpec
}
