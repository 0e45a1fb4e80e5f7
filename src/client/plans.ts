import { kindOf, StatusError } from '#base/errors.js'
import type { ChangePlanJson } from '#model/change-plan.js'
import type { ConfigSpec, SecretSpec } from '#model/engine-api/secret.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import type { Client } from './client.js'
import type { NetworkCreate } from './networks.js'

/** Objects to create, or to update by their names. Services may refer to the others by name. */
export interface Changes {
  Secrets?: SecretSpec[]
  Configs?: ConfigSpec[]
  Networks?: NetworkCreate[]
  Services?: ServiceSpec[]
  RemovedServices?: string[]
  /** The entries of `Services` that get their previous spec by a rollback. */
  RolledBackServices?: string[]
  /** Credentials for the services' images, by the services' names, as in `X-Registry-Auth`. */
  RegistryAuth?: Record<string, string>
}

/** Not in Docker's API: what changes would do to the cluster. */
export class PlansClient {
  constructor(private readonly client: Client) {}

  /** Throws `unsupported` if the daemon or the swarm's leader makes no plans. */
  async make(changes: Changes): Promise<ChangePlanJson> {
    try {
      const plan = await this.client.json<Partial<ChangePlanJson>>('POST', '/skep/v1/plan', { body: changes })
      if (plan.Changes && plan.Errors && plan.Id !== undefined) return plan as ChangePlanJson
    } catch (thrown) {
      // Everything that the plan misses is in its errors, so only the route itself can be missing.
      if (kindOf(thrown) !== 'notFound') throw thrown
    }
    throw new StatusError(
      'unsupported',
      'this daemon makes no plans: it is an older release of skep, or another engine. Update it, or go on without a plan',
    )
  }
}
