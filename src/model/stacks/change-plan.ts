import { StatusError } from '#base/errors.js'
import type { NetworkSpec } from '../network.js'
import type { ConfigSpec, SecretSpec } from '../secret.js'
import type { ServiceSpec } from '../service.js'
import type { Concern, ConcernJson } from './concern.js'
import type { Lifetime } from './stack-lifetime.js'
import type { StackInputs } from './stack-inputs.js'
import type { FileReading } from './file-reading.js'
import type { StackOrigin } from './stack-origin.js'

/**
 * Objects to create, or to update if there are some of that name. Only the networks of a stack are updated. Services may
 * refer to secrets, configs and networks by name.
 */
export interface ChangeRequest {
  secrets: SecretSpec[]
  configs: ConfigSpec[]
  networks: NetworkSpec[]
  services: ServiceSpec[]
  /** Names of services to remove. */
  removedServices: string[]
  /** Names of those `services` that get their previous spec by a rollback. */
  rolledBackServices?: string[]
  /**
   * The stack that the objects belong to. They get its label. Services and networks of others are refused, and secrets and
   * configs of others stay theirs.
   */
  stack?: string
  /** Removes what the stack has and the request does not: services, and other objects unless something needs them. */
  prune?: boolean
  /** Names of secrets, configs and networks that the stack uses without defining them. Neither `prune` nor `stack rm` removes them. */
  external?: string[]
  /** The git commit that the stack is deployed from, for its history. */
  commit?: string
  /** The first line of that commit's message. */
  subject?: string
  /**
   * In place of any objects: gives the stack the state of this revision again. 0 stands for the last earlier one that has
   * worked.
   */
  rollbackTo?: number
  /** Names of the services that the rollback leaves as they are. Only the leader sets it, for its own rollbacks. */
  keptServices?: string[]
  /** Volumes go back with this rollback, and their swap keeps a moment in place of a snapshot. Only the leader sets it. */
  returnsData?: boolean
  /** Without it, the stack keeps the lifetime that it has, or gets that of its grants. */
  lifetime?: Lifetime
  /** Gives the stack the defaults of `skep deploy`, which it then keeps without being asked again. */
  defaults?: boolean
  /** Its new services are created stopped, and those that are stopped stay so. */
  stopped?: boolean
  /**
   * Set if the request has all that a Compose file has. A stack with the defaults then loses what the request lacks, except
   * data and the services of profiles that are not active.
   */
  file?: {
    inactiveServices: string[]
    /** The sources of the binds for which Compose would create a directory. Absent if the client does not say. */
    hostPaths?: { creatable: string[] }
  }
  /** The location of the project. Only a stack with the defaults stores it. */
  origin?: StackOrigin
  /** What the file was read from. Only a stack with the defaults stores it. */
  inputs?: StackInputs
  reading?: FileReading
  firstTasks?: FirstTask[]
  /** The ids of the nodes on which the client has filled new volumes, by their names. They are empty for a plan. */
  filledVolumes?: Record<string, string>
  /** The images that the client is about to build, so that one refusal names their grants too. */
  builds?: { images: string[] }
  /** The concerns that only the client knows of. They count if the request changes anything. */
  project?: { concerns: string[] }
}

/** Returns a request that changes nothing. Its lists are new, so the caller may add to them. */
export function emptyChangeRequest(): ChangeRequest {
  return { secrets: [], configs: [], networks: [], services: [], removedServices: [] }
}

/** A task that a new service had in another swarm. It starts on the same node, unless it has completed. */
export interface FirstTask {
  service: string
  /** 0 in a global service. */
  slot: number
  nodeId: string
  isComplete: boolean
  /** The host name of the container that it replaces, which a replica of `skep deploy` keeps. */
  hostname?: string
}

/** What plans and results say about a stack as a whole. */
export interface StackRemarks {
  /** The revision that a rollback brings back. */
  rollbackTo?: number
  /** Sentences about what a rollback leaves as it is, about a new hold, and about the stack's lifetime. */
  notes?: string[]
  /** The `notes` that ask for no action, or that an earlier deployment has shown. Only `--plan` prints them. */
  routineNotes?: string[]
}

/** Returns the remarks with further notes, of which `routine` ask for no action. */
export function withNotes<T extends StackRemarks>(remarks: T, notes: string[], routine: string[] = []): T {
  return {
    ...remarks,
    ...(notes.length > 0 && { notes: [...(remarks.notes ?? []), ...notes] }),
    ...(routine.length > 0 && { routineNotes: [...(remarks.routineNotes ?? []), ...routine] }),
  }
}

/** All changes of a request were made, or none because of the errors. */
export interface ApplyResult extends StackRemarks {
  /** In the order of their writes. */
  changes: AppliedChange[]
  errors: string[]
  /** The stack's new revision. Absent if nothing has changed, or the swarm keeps no history yet. */
  revision?: number
}

export interface AppliedChange {
  kind: PlannedChange['kind']
  name: string
  id: string
  /** A secret or config counts as unchanged if its content is, and a service if its spec and its tasks are. */
  action: PlannedChange['action'] | 'unchanged'
  /** For a service, the id under which it has the verdict on this change. */
  rollout?: number
  warnings: string[]
}

/** The effects that a change would have on the swarm now. */
export interface ChangePlan extends StackRemarks {
  /** Equal for the same changes of the same objects. It differs once somebody else has changed one of the objects. */
  id: string
  changes: PlannedChange[]
  /** Why the managers would refuse the changes. */
  errors: string[]
  /** With any of these, the managers apply the changes only together with this plan's id, and for whoever has made the plan. */
  concerns: Concern[]
  /** For the request's `filledVolumes`, the id of the one node that would run their tasks, if there is one. */
  volumeNodes?: Record<string, string>
  /** Present if a new version starts on data. One that is not `whole` is among the concerns. */
  snapshot?: PlannedSnapshot
}

export interface PlannedSnapshot {
  /** How much of the stack's data is kept before the revision starts. */
  extent: 'whole' | 'partial' | 'none'
  /** Says what is kept, or what stands in the way. */
  text: string
}

export interface PlannedChange {
  kind: 'secret' | 'config' | 'network' | 'service'
  name: string
  action: 'create' | 'update' | 'remove'
  /** The differences, such as `image web:1 → web:2`. */
  differences: string[]
  /** Numbers of tasks. Tasks that are replaced count neither as started nor as stopped. */
  replaced: number
  started: number
  stopped: number
  /** Only if the update stops at a canary: the tasks that are replaced after its promotion. */
  afterCanary?: number
  /** Slots that are updated at the same time. 0 is all. */
  parallelism: number
  startFirst: boolean
  /** Whether tasks with volumes are replaced or stopped. */
  hasVolumes: boolean
  /** Set if a volume of its new tasks starts empty. The warnings name the volume. */
  startsEmpty?: boolean
  /** Set if it puts data at stake. That is also a concern of the plan, unless the request asks for it. */
  risksData?: boolean
  /** The defaults of `skep deploy` that a service has, if it is new or they change. */
  defaults?: string
  /** Why there is no node for some of the new tasks, in the scheduler's words. Empty if there is. */
  problem: string
  /** The condition for the start of the new tasks, such as `waits until db is healthy`. Empty if there is none. */
  waitsFor: string
  /** Warnings that a user should read before agreeing, such as a task that would start with an empty volume. */
  warnings: string[]
}

type Capitalized<T> = { [K in keyof T as Capitalize<K & string>]: T[K] }

/** A `ChangePlan` in the API's JSON. */
export interface ChangePlanJson extends Capitalized<Omit<ChangePlan, 'changes' | 'concerns' | 'snapshot'>> {
  Changes: Capitalized<PlannedChange>[]
  /** With any of these, the changes are applied only together with this plan's ID. */
  Concerns: ConcernJson[]
  Snapshot?: Capitalized<PlannedSnapshot>
  /** Changes that may take a service down or replace its files, which are shown first. Only the command adds these. */
  Headlines?: string[]
}

/** The changes of an `ApplyResult` in the API's JSON. Errors are the answer's status and message. */
export interface AppliedChangesJson extends Capitalized<Omit<ApplyResult, 'changes' | 'errors'>> {
  Changes: Capitalized<AppliedChange>[]
}

/** The plan as JSON. */
export function encodeChangePlan({ changes, concerns, snapshot, ...plan }: ChangePlan): ChangePlanJson {
  return {
    ...capitalizeKeys(plan),
    Changes: changes.map(capitalizeKeys),
    Concerns: concerns.map(capitalizeKeys),
    ...(snapshot && { Snapshot: capitalizeKeys(snapshot) }),
  }
}

export function encodeAppliedChanges({ changes, errors: _, ...result }: ApplyResult): AppliedChangesJson {
  return { ...capitalizeKeys(result), Changes: changes.map(capitalizeKeys) }
}

function capitalizeKeys<T extends object>(change: T): Capitalized<T> {
  return Object.fromEntries(
    Object.entries(change).map(([key, value]) => [
      key.replace(/^./, (letter) => letter.toUpperCase()),
      value as unknown,
    ]),
  ) as Capitalized<T>
}

/** Part of each refusal of a request as a whole. */
export const nothingChanged = 'Nothing was changed.'

/** The error with all reasons why the managers refuse a request. */
export function refusedChanges(errors: readonly string[]): StatusError {
  return new StatusError('invalid', `${errors.join('\n')}\n${nothingChanged}`, { errorCode: 'changes-refused' })
}

/** The error for a request whose plan is no longer the one that the user has seen. */
export function outdatedPlan(seenId: string, presentId?: string): StatusError {
  const remedy = presentId === undefined ? 'See the new plan with --plan' : `See the new plan ${presentId} with --plan`
  return new StatusError(
    'conflict',
    `this is no longer plan ${seenId}, because the swarm, the file or an image has changed. ${nothingChanged} ${remedy}`,
    { errorCode: 'changes-refused' },
  )
}
