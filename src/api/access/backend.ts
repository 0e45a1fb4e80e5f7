import type { Actor } from '#model/access/actor.js'
import type { BackupUse } from '#model/data/volume-backup.js'
import type { BuildLimits } from '#model/engine-api/build.js'
import type { Network } from '#model/network.js'
import type { Config, Secret } from '#model/secret.js'
import type { Service, ServiceSpec } from '#model/service.js'
import type { Task } from '#model/task.js'
import type { Rights } from '#model/access/user.js'
import type { Grant } from '#model/access/grant.js'
import type { KeptObjectJson, RemovedStackJson } from '#model/stacks/stack.js'
import type { StackOperationsJson } from '#model/stacks/stack-operations.js'
import type { Pattern } from '../filters.js'
import type { LocatedTask } from '../remote/backend.js'

export interface OwnedObjects {
  service: Service
  task: Task
  network: Network
  secret: Secret
  config: Config
}

/** What an admin can share with a stack that does not own it. */
export type SharedKind = 'network' | 'secret' | 'config' | 'volume'
export type OwnedKind = keyof OwnedObjects | 'volume' | 'route'

/** Owners and grants, from this manager's copy of the store. `stacks` are a user's patterns. */
export interface AccessBackend {
  /** Resolves a reference as the control API does. A follower catches up before it throws `notFound`. */
  find<K extends keyof OwnedObjects>(kind: K, ref: string): Promise<OwnedObjects[K]>
  /** As `RemoteBackend.locateTask`, but also for the containers of this host. */
  locateTask(ref: string): Promise<LocatedTask | undefined>
  ownerOf(object: OwnedObjects[keyof OwnedObjects]): string | undefined
  /** The owner of the object with this full id or name. For a volume or route, the owners of the services that use it. */
  listOwners(kind: OwnedKind, ref: string): string[]
  isGranted(stacks: readonly string[], kind: SharedKind, name: string): boolean
  imageAccess(stacks: readonly string[], name: string): 'own' | 'granted' | 'foreign' | 'open'
  /** Throws `forbidden` if the task has more than its stack was granted. */
  checkMayEnter(actor: Actor, task: Task): void
  /** Throws `forbidden` unless the actor may give the service this spec. */
  checkMayWrite(actor: Actor, service: Service, spec: ServiceSpec): void
  /** The stacks whose services define a volume of this name. */
  listStacksWithVolume(name: string): string[]
  /** Throws `forbidden` with the grants that the stack lacks. */
  checkBackupUse(use: BackupUse): void
  /** Replaces the names of other stacks' services, tasks and networks in a message. */
  hideNames(rights: Rights, text: string): string
  /** What the stack's removal leaves. Throws `forbidden` if the stack is protected. */
  checkRemoval(stack: string): Promise<KeptObjectJson[]>
  /** Throws `forbidden` if that would delete what somebody else's stack has left. */
  checkMayPurgeVolume(actor: Actor, volume: string): Promise<void>
  /** Undefined unless the stack was removed lately. Call `checkRemoval` first, which catches up with the leader. */
  describeRemoved(stack: string, actor: Actor): RemovedStackJson | undefined
  /** Has only the stacks that the actor may see. It catches up with the leader first. */
  listStackOperations(actor: Actor): Promise<StackOperationsJson[]>
  /** From when on what was removed from a stack of this name is the user's. Infinity if nothing is. */
  findOwnedSinceMs(stack: string, user: string): number
  /** Resolves with a function that says why a grant is dangerous. */
  judgeGrants(): Promise<(stack: string, grant: Grant) => string | undefined>
  /** Compiles a regular expression that is matched in linear time. Throws `invalid`. */
  compilePattern(text: string): Promise<Pattern>
  /** Throws `forbidden` without a grant for builds. */
  buildLimitsOf(actor: Actor): BuildLimits | undefined
}
