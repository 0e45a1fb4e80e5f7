import { own } from '#base/own.js'
import { kindOf, StatusError } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import { encodeChangePlan, type ChangeRequest } from '#model/change-plan.js'
import { fieldReader, listOf, mapOf, orNull, text, type Check } from '#model/json-check.js'
import { configSpec, secretSpec } from '#model/secret.js'
import type { ApiDeps } from '../backends.js'
import { decodeNetworkSpec } from '../networks/encode.js'
import { createBody } from '../networks/shape.js'
import { rawAuthHeader, withAuth } from '../registry-auth.js'
import type { Handler, Route } from '../route.js'
import { completeSpec, type CompletionDeps } from '../services/completed-spec.js'
import { decodeServiceSpec } from '../services/empty-objects.js'

/** Completing a spec may ask other nodes, which take only so many questions at once. */
const completedAtOnce = 16

const changeRequest: Check<ChangeRequest> = (value, path) => {
  const given = fieldReader([
    'Secrets',
    'Configs',
    'Networks',
    'Services',
    'RemovedServices',
    'RolledBackServices',
    'RegistryAuth',
  ])(value, path)
  const list = <T>(name: string, item: Check<T>): T[] => orNull(listOf(item), [])(given[name] ?? null, name)
  const auth = orNull(mapOf(text), {})(given['RegistryAuth'] ?? null, 'RegistryAuth')
  return {
    secrets: list('Secrets', secretSpec.fromJson),
    configs: list('Configs', configSpec.fromJson),
    networks: list('Networks', createBody).map(decodeNetworkSpec),
    services: list('Services', decodeServiceSpec).map((spec) =>
      withAuth(spec, rawAuthHeader({ 'x-registry-auth': own(auth, spec.name) })),
    ),
    removedServices: list('RemovedServices', text),
    rolledBackServices: list('RolledBackServices', text),
  }
}

/**
 * Not in Docker's API: `POST /skep/v1/plan` with the specs of objects to create or update, and the names of services to
 * remove, answers with a `ChangePlan` and changes nothing. `RegistryAuth` has the credentials for services by their names,
 * as `X-Registry-Auth` has them. `RolledBackServices` names the services whose change is a rollback.
 */
export function planRoutes(deps: Pick<ApiDeps, 'swarm'> & CompletionDeps): Route[] {
  const plan: Handler = async (exchange) => {
    const control = deps.swarm.control()
    const changes = await exchange.readJson(changeRequest)
    const stored = new Map((await control.listServices()).map((service) => [service.spec.name, service]))
    const turns = new Semaphore(completedAtOnce)
    const completed = await Promise.all(
      changes.services.map((spec) => {
        const intent = { wasLookedUp: false, isRollback: changes.rolledBackServices?.includes(spec.name) ?? false }
        return turns.run(() => completeSpec(deps, spec, stored.get(spec.name), intent), exchange.signal)
      }),
    )
    const warningsOf = new Map(completed.map(({ spec, warnings }) => [spec.name, warnings]))
    try {
      const made = await control.plan({ ...changes, services: completed.map(({ spec }) => spec) })
      for (const change of made.changes)
        if (change.kind === 'service') change.warnings = [...change.warnings, ...(warningsOf.get(change.name) ?? [])]
      exchange.json(200, encodeChangePlan(made))
    } catch (thrown) {
      if (kindOf(thrown) !== 'unsupported') throw thrown
      throw new StatusError(
        'unsupported',
        'the leader of the swarm runs an older release of skep, which makes no plans: update the managers first',
        { cause: thrown },
      )
    }
  }
  return [{ method: 'POST', path: '/skep/v1/plan', handle: plan }]
}
