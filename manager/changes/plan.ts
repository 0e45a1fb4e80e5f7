import { createHmac } from 'node:crypto'
import { messageOf } from '#base/errors.js'
import type { ChangePlan, ChangeRequest, PlannedChange } from '#model/change-plan.js'
import type { Control } from '#model/control.js'
import { withoutCredentials } from '#model/equality.js'
import { withoutTagTime } from '#model/fixed-image.js'
import type { ConfigSpec, SecretSpec } from '#model/secret.js'
import type { ServiceSpec } from '#model/service.js'
import { createControl } from '../control/control.js'
import type { ControlDeps } from '../control/deps.js'
import { Forecast } from './forecast.js'
import type { ReadTx } from '../store/store.js'

/**
 * Says what changes would do, without doing them: the control API applies them to a copy of the store, and the scheduler
 * places the new tasks on copies of the nodes.
 */
export async function planChanges(deps: ControlDeps, request: ChangeRequest): Promise<ChangePlan> {
  const before = deps.store.view()
  const store = deps.store.fork()
  const control = createControl({ ...deps, store })
  const errors: string[] = []
  const changes: PlannedChange[] = []
  const attempt = async (what: string, work: () => Promise<unknown>): Promise<void> => {
    await work().catch((thrown: unknown) => errors.push(`${what}: ${messageOf(thrown)}`))
  }

  for (const name of request.removedServices) await attempt(`service ${name}`, () => control.removeService(name))
  const exceptServices = request.services.map(({ name }) => name)
  for (const [table, specs] of [
    ['secret', request.secrets],
    ['config', request.configs],
  ] as const) {
    for (const spec of specs) {
      await attempt(`${table} ${spec.name}`, async () => {
        const old = before.byName(table, spec.name)
        const next = await putFile(
          control,
          table,
          old && { id: old.id, version: old.meta.version },
          spec,
          exceptServices,
        )
        if (next !== old?.id)
          changes.push(changeOf(table, spec.name, old ? 'update' : 'create', old ? ['content'] : []))
      })
    }
  }
  for (const spec of request.networks) {
    if (before.byName('network', spec.name)) continue
    changes.push(changeOf('network', spec.name, 'create'))
    await attempt(`network ${spec.name}`, () => control.createNetwork(spec))
  }
  for (const spec of request.services) {
    await attempt(`service ${spec.name}`, async () => {
      const old = before.byName('service', spec.name)
      const resolved = withReferences(store.view(), spec, old?.spec)
      const rollback = request.rolledBackServices?.includes(spec.name) ?? false
      if (old) await control.updateService(old.id, old.meta.version, resolved, rollback)
      else await control.createService(resolved)
    })
  }
  changes.push(...(await new Forecast(before, store.view(), deps).changes()))
  // Versions tell that somebody else has changed a service since, even if the changes to make are the same.
  const bases = changes.map(({ kind, name }) =>
    kind === 'service' ? before.byName(kind, name)?.specVersion : before.byName(kind, name)?.id,
  )
  // Credentials differ after each login to some registries.
  const services = request.services.map((spec) => ({ ...spec, task: withoutTagTime(withoutCredentials(spec.task)) }))
  // The id covers the content of secrets, and ends up in logs: without the key nobody can test guesses against it.
  const digest = createHmac('sha256', before.list('cluster')[0]?.rootCa.joinTokens.manager ?? '')
  digest.update(JSON.stringify([changes, bases, errors, services]))
  for (const { data } of [...request.secrets, ...request.configs]) digest.update(`${data.length} `).update(data)
  return { id: digest.digest('hex').slice(0, 12), changes, errors }
}

/** Returns the id that the name has then. */
async function putFile(
  control: Control,
  table: 'secret' | 'config',
  old: { id: string; version: number } | undefined,
  spec: SecretSpec | ConfigSpec,
  exceptServices: string[],
): Promise<string> {
  if (table === 'secret')
    return (
      await (old ? control.updateSecret(old.id, old.version, spec, { exceptServices }) : control.createSecret(spec))
    ).id
  return (
    await (old ? control.updateConfig(old.id, old.version, spec, { exceptServices }) : control.createConfig(spec))
  ).id
}

function changeOf(
  kind: PlannedChange['kind'],
  name: string,
  action: PlannedChange['action'],
  differences: string[] = [],
): PlannedChange {
  return {
    ...{ kind, name, action, differences, replaced: 0, started: 0, stopped: 0, parallelism: 0 },
    ...{ startFirst: false, hasVolumes: false, problem: '', waitsFor: '', warnings: [] },
  }
}

/** The spec with ids for the names of secrets and configs, and with the credentials that an update keeps. */
function withReferences(tx: ReadTx, spec: ServiceSpec, old: ServiceSpec | undefined): ServiceSpec {
  const { container } = spec.task
  if (!container) return spec
  const resolveReferences = (table: 'secret' | 'config') =>
    container[`${table}s`].map((reference) => {
      const found = tx.get(table, reference.id) ?? tx.byName(table, reference.name)
      return found ? { ...reference, id: found.id } : reference
    })
  const registryAuth = container.registryAuth ?? old?.task.container?.registryAuth
  const next = { ...container, secrets: resolveReferences('secret'), configs: resolveReferences('config') }
  return {
    ...spec,
    task: { ...spec.task, container: { ...next, ...(registryAuth !== undefined && { registryAuth }) } },
  }
}
