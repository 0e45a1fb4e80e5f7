import type { NetworkSpec } from './network.js'
import type { ConfigSpec, SecretSpec } from './secret.js'
import type { ServiceSpec } from './service.js'

/**
 * Objects to create, or to update if there are some of that name. Networks that exist stay as they are. Services may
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
}

/** The effects that a change would have on the cluster now. */
export interface ChangePlan {
  /** Equal for the same changes of the same objects. It differs once somebody else has changed one of the objects. */
  id: string
  changes: PlannedChange[]
  /** Why the managers would refuse the changes. */
  errors: string[]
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
  /** Why there is no node for some of the new tasks, in the scheduler's words. Empty if there is. */
  problem: string
  /** The condition for the start of the new tasks, such as `waits until db is healthy`. Empty if there is none. */
  waitsFor: string
  /** Warnings that a user should read before agreeing, such as a task that would start with an empty volume. */
  warnings: string[]
}

type Capitalized<T> = { [K in keyof T & string as Capitalize<K>]: T[K] }

/** A `ChangePlan` in the API's JSON. */
export interface ChangePlanJson extends Capitalized<Omit<ChangePlan, 'changes'>> {
  Changes: Capitalized<PlannedChange>[]
}

/** The plan as JSON. */
export function encodeChangePlan({ id, changes, errors }: ChangePlan): ChangePlanJson {
  const capitalizeKeys = (change: PlannedChange): Capitalized<PlannedChange> =>
    Object.fromEntries(
      Object.entries(change).map(([key, value]) => [
        key.replace(/^./, (letter) => letter.toUpperCase()),
        value as unknown,
      ]),
    ) as Capitalized<PlannedChange>
  return { Id: id, Changes: changes.map(capitalizeKeys), Errors: errors }
}
