import { describeActor, type Actor } from '../access/actor.js'
import { encodeAftermath, type Aftermath, type AftermathJson } from './aftermath.js'
import type { PlannedChange } from './change-plan.js'
import { encodeFailedDeployment, type FailedDeployment, type FailedDeploymentJson } from './failed-deployment.js'
import { encodeRecheck, type Recheck, type RecheckJson } from './recheck.js'
import { encodeRevisionSnapshot, type RevisionSnapshot, type RevisionSnapshotJson } from './revision-snapshot.js'
import { encodeHold, type StackHold, type StackHoldJson } from './stack-hold.js'
import { encodeInputNames, type InputNamesJson, type StackInputs } from './stack-inputs.js'
import { encodeExpiry, type Expiry, type ExpiryJson } from './stack-lifetime.js'
import { encodeMaintenance, type StackMaintenance, type StackMaintenanceJson } from './stack-maintenance.js'
import { encodeReading, type FileReading, type FileReadingJson } from './file-reading.js'
import { encodeOrigin, type StackOrigin, type StackOriginJson } from './stack-origin.js'
import { encodeSourceSummary, type SourceSummary, type SourceSummaryJson } from './stack-source.js'
import type { Failure } from '../monitoring/failure.js'
import { failureField, type FailureJson } from '../monitoring/failure-json.js'
import { failureOfRevision } from '../monitoring/failure-of.js'
import type { Site } from '../monitoring/site.js'
import { proofFields, type FaultOrigin, type Findings, type Proof, type ProofJson } from './proof.js'
import type { DataFate } from '../data/removed-volume.js'
import { encodeCopySummary, type CopySummary, type CopySummaryJson } from './copy-summary.js'

/**
 * How a revision came about:
 * - `deploy`, `rollback`: one request for the whole stack.
 * - `requests`: requests for single objects in quick succession, as from Docker's client or `service update`.
 * - `found`: the stack as it was when its history began.
 */
export type RevisionCause = 'deploy' | 'rollback' | 'requests' | 'found'

/**
 * The leader's verdict on a revision, which never changes once it is given:
 * - `running`: it has not yet.
 * - `completed`: the stack works: its tasks have lasted, and its sites answer. The proof says what was checked.
 * - `failed`: an update is paused, tasks fail or cannot start, or a site does not answer.
 * - `rolled_back`: a service went back to its previous spec by itself.
 * - `superseded`: the next revision came while it was running.
 */
export type RevisionOutcome = 'running' | 'completed' | 'failed' | 'rolled_back' | 'superseded'

/** A state that users have given to a stack. */
export interface Revision {
  /** From 1. */
  number: number
  timeMs: number
  actor: Actor
  cause: RevisionCause
  /** The revision that a rollback has brought back. */
  rollbackTo?: number
  /** The time of the snapshot or backup whose data it has brought back. */
  restoredTimeMs?: number
  /** The git commit that the client has named. */
  commit?: string
  /** The first line of that commit's message, if it is known. */
  subject?: string
  outcome: RevisionOutcome
  /** What has failed, what a running revision waits for, or what is still wrong after a completed one. May be empty. */
  message: string
  /** Why it has failed or was rolled back. Read it with `failureOfRevision`. */
  failure?: Failure
  endedAtMs?: number
  /** It has recovered after its failure. */
  hasWorked?: boolean
  /**
   * It is not known to work, but its tasks have run, and a rollback may lead to it: the next revision came too soon for a
   * verdict, or the stack was no better before.
   */
  hasRun?: boolean
  /** What the judge has seen of a revision that has completed or recovered. */
  proof?: Proof
  /** The answers of the sites, if they have failed it or still keep it open. */
  findings?: Findings
  /** Set if it has failed, but is not known to have brought the fault. The leader does not roll it back then. */
  faultOrigin?: FaultOrigin
  /**
   * For a failed revision that the leader takes care of: sentences that name the services which the leader does not roll back, and why.
   * Empty if nothing was left to roll back. Absent until the leader has decided, and after a rollback of the whole stack.
   */
  whyNotRolledBack?: string
  /** Whether the stack works after this revision's automatic rollback. It is stored only if that has made no revision. */
  afterRollback?: Recheck
  snapshot?: RevisionSnapshot
  /** The changes in one short line. */
  summary: string
}

/** What a revision did to one object, in the words of a plan. */
export type RevisionChange = Pick<PlannedChange, 'kind' | 'name' | 'action' | 'differences'>

export interface RevisionDetails {
  revision: Revision
  changes: RevisionChange[]
  /** The image of each service that the stack had then, by the service's name. */
  images: Record<string, string>
  /** The services for whose images a rollback to it needs a registry, because no node has them. */
  servicesToPull: string[]
}

/** A stack with the names of what it owns. */
export interface StackDetails {
  name: string
  services: string[]
  networks: string[]
  secrets: string[]
  configs: string[]
  volumes: string[]
  /** The git repository that it follows. */
  source?: SourceSummary
  /** The commit of the last deployment that was not rolled back. */
  commit?: string
  hold?: StackHold
  maintenance?: StackMaintenance
  expiry?: Expiry
  /** Whether it has the defaults of `skep deploy`. */
  hasDefaults?: boolean
  origin?: StackOrigin
  reading?: FileReading
  /** A list of stacks has no values. */
  inputs?: StackInputs
  copy?: CopySummary
  failedDeployment?: FailedDeployment
  aftermath?: Aftermath
  /** Oldest first. */
  revisions: Revision[]
  /** Where a rollback leads that names no revision. Absent if no earlier one has worked. */
  rollbackTo?: number
  /** Why there are no revisions, if there are none. */
  whyNoHistory?: string
}

/** A `Revision` in the API's JSON. Times are in RFC 3339. */
export interface RevisionJson {
  Number: number
  CreatedAt: string
  /**
   * `Kind` is `user`, `socket`, `tls`, `follower`, `loop` or `unknown`. `Text` is for people, such as `TLS client ci`.
   * `Client` is what a client of the socket calls itself, such as `ann@laptop`.
   */
  Actor: { Kind: Actor['kind']; Name?: string; Client?: string; Text: string }
  Cause: RevisionCause
  RollbackTo?: number
  /** Set for a restore: the time of the snapshot or backup whose data it has brought back. */
  RestoredTime?: string
  Commit?: string
  Subject?: string
  Outcome: RevisionOutcome
  Message: string
  Failure?: FailureJson
  EndedAt?: string
  /** It has recovered after its failure, so a rollback may lead to it. */
  HasWorked?: boolean
  /** It is not known to work, but its tasks have run, and a rollback may lead to it. */
  HasRun?: boolean
  /** The checks that the revision has passed. It is set once the revision has completed, or works after a failure. */
  Proof?: ProofJson
  /** The state of the stack's sites at the time of the verdict. It lists at most 32. */
  Sites?: Site[]
  /** Set if it has failed, but is not known to have brought the fault. */
  FaultOrigin?: FaultOrigin
  /** The reason why the leader has rolled back only a part of this failed revision, or none of it. */
  WhyNotRolledBack?: string
  /** Whether the stack works after the automatic rollback of this revision. */
  AfterRollback?: RecheckJson
  /** The data from just before it. Only a request for this one revision asks the nodes whether they still have it. */
  Snapshot?: RevisionSnapshotJson
  Summary: string
}

/** The answer of `GET /skep/v1/stacks/{name}/revisions/{number}`. */
export interface RevisionDetailsJson extends RevisionJson {
  Changes: { Kind: RevisionChange['kind']; Name: string; Action: RevisionChange['action']; Differences: string[] }[]
  Images: Record<string, string>
}

/** The answer of `GET /skep/v1/stacks/{name}`. In the list of `GET /skep/v1/stacks`, each has only its newest revision. */
export interface StackJson {
  Name: string
  Services: string[]
  Networks: string[]
  Secrets: string[]
  Configs: string[]
  Volumes: string[]
  Source?: SourceSummaryJson
  /** The git commit that it runs, if that is known. */
  Commit?: string
  Hold?: StackHoldJson
  /** Present while its routes are behind the maintenance page. */
  Maintenance?: StackMaintenanceJson
  Expiry?: ExpiryJson
  /** True if it has the defaults of `skep deploy`, whichever command deploys it. */
  Defaults?: boolean
  /** The project from which `skep deploy` has last deployed the stack. */
  Origin?: StackOriginJson
  /** Absent unless skep has deployed the stack from a Compose file. */
  Reading?: FileReadingJson
  /** The files and profiles that `skep deploy` uses unless it is given others. */
  Inputs?: InputNamesJson
  /** Present for a fork, and for any other sealed copy. */
  Copy?: CopySummaryJson
  /** Present after a failed deployment that the swarm rolls back by itself, until the next deployment. */
  FailedDeployment?: FailedDeploymentJson
  /** Present after such a deployment, and after any rollback without data, until the next revision. */
  Aftermath?: AftermathJson
  Revisions: RevisionJson[]
  RollbackTo?: number
  WhyNoHistory?: string
}

export function encodeStack(stack: StackDetails): StackJson {
  return {
    Name: stack.name,
    Services: stack.services,
    Networks: stack.networks,
    Secrets: stack.secrets,
    Configs: stack.configs,
    Volumes: stack.volumes,
    ...(stack.source && { Source: encodeSourceSummary(stack.source) }),
    ...(stack.commit !== undefined && { Commit: stack.commit }),
    ...(stack.copy && { Copy: encodeCopySummary(stack.copy) }),
    ...(stack.hold && { Hold: encodeHold(stack.hold) }),
    ...(stack.maintenance && { Maintenance: encodeMaintenance(stack.maintenance) }),
    ...(stack.expiry && { Expiry: encodeExpiry(stack.expiry) }),
    ...(stack.hasDefaults && { Defaults: true }),
    ...(stack.origin && { Origin: encodeOrigin(stack.origin) }),
    ...(stack.reading && { Reading: encodeReading(stack.reading) }),
    ...(stack.inputs && { Inputs: encodeInputNames(stack.inputs) }),
    ...(stack.failedDeployment && { FailedDeployment: encodeFailedDeployment(stack.failedDeployment) }),
    ...(stack.aftermath && { Aftermath: encodeAftermath(stack.aftermath) }),
    Revisions: stack.revisions.map(encodeRevision),
    ...(stack.rollbackTo !== undefined && { RollbackTo: stack.rollbackTo }),
    ...(stack.whyNoHistory !== undefined && { WhyNoHistory: stack.whyNoHistory }),
  }
}

export function encodeRevisionDetails({ revision, changes, images }: RevisionDetails): RevisionDetailsJson {
  return {
    ...encodeRevision(revision),
    Changes: changes.map(({ kind, name, action, differences }) => ({
      Kind: kind,
      Name: name,
      Action: action,
      Differences: differences,
    })),
    Images: images,
  }
}

function encodeRevision(revision: Revision): RevisionJson {
  const { actor, rollbackTo, restoredTimeMs, commit, endedAtMs } = revision
  return {
    Number: revision.number,
    CreatedAt: new Date(revision.timeMs).toISOString(),
    Actor: {
      Kind: actor.kind,
      ...('name' in actor && { [actor.kind === 'socket' ? 'Client' : 'Name']: actor.name }),
      Text: describeActor(actor),
    },
    Cause: revision.cause,
    ...(rollbackTo !== undefined && { RollbackTo: rollbackTo }),
    ...(restoredTimeMs !== undefined && { RestoredTime: new Date(restoredTimeMs).toISOString() }),
    ...(commit !== undefined && { Commit: commit }),
    ...(revision.subject !== undefined && { Subject: revision.subject }),
    Outcome: revision.outcome,
    Message: revision.message,
    ...failureField(failureOfRevision(revision)),
    ...(endedAtMs !== undefined && { EndedAt: new Date(endedAtMs).toISOString() }),
    ...(revision.hasWorked && { HasWorked: true }),
    ...(revision.hasRun && { HasRun: true }),
    ...proofFields(revision),
    ...(revision.faultOrigin && { FaultOrigin: revision.faultOrigin }),
    ...(revision.whyNotRolledBack && { WhyNotRolledBack: revision.whyNotRolledBack }),
    ...(revision.afterRollback && { AfterRollback: encodeRecheck(revision.afterRollback) }),
    ...(revision.snapshot && { Snapshot: encodeRevisionSnapshot(revision.snapshot) }),
    Summary: revision.summary,
  }
}

/** The answer to the removal of a stack's volumes. */
export interface RemovedVolumesJson {
  Removed: { Name: string; Node: string; Data?: DataFate | undefined }[]
  /** The volumes that stay, and the nodes that did not answer. */
  Errors: string[]
}

/** The revision to which a command may offer a rollback. A user may ask for one that has never worked, but nobody suggests that. */
export function findWorkingTarget({ Revisions: revisions, RollbackTo: target }: StackJson): number | undefined {
  const { Outcome, HasWorked, FaultOrigin } = revisions.find(({ Number: number }) => number === target) ?? {}
  // The fault of a host or a certificate says nothing against a version.
  return Outcome === 'completed' || HasWorked || FaultOrigin === 'outside' ? target : undefined
}
