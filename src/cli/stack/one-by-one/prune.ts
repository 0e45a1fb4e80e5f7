import { messageOf } from '#base/errors.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { httpRoutesOf, secretsOf } from '#model/http/http-route.js'
import type { Context } from '../../context.js'
import { listStackServices } from '../names.js'
import { objectsOf, removeObject } from '../remove.js'

/** Removes the stack's services that are not among those wanted, given by name. */
export async function pruneServices(context: Context, stack: string, wanted: ReadonlySet<string>): Promise<void> {
  for (const { ID: id = '', Spec: { Name: name = '' } = {} } of await listStackServices(context.api, stack))
    if (!wanted.has(name)) await removeObject(context, { kind: 'service', id, name })
}

/**
 * Removes the stack's secrets, configs and networks that the file no longer has (`wanted`: `config shop_site`), unless a
 * service uses them or would after a rollback.
 */
export async function pruneUnused(context: Context, stack: string, wanted: ReadonlySet<string>): Promise<void> {
  const left = (await objectsOf(context.api, stack)).filter(
    ({ kind, name }) => kind !== 'service' && !wanted.has(`${kind} ${name}`),
  )
  if (left.length === 0) return
  // The deployment itself is done. Without the daemon's word on what the file has made, everything stays.
  const kept = await context.api.stacks.checkRemoval(stack).catch(() => left.map(({ id }) => ({ ID: id })))
  const services = await context.api.services.list()
  const used = new Set([...services.flatMap(referencesOf), ...(kept ?? []).map(({ ID }) => ID)])
  const routeSecrets = new Set(services.flatMap(routeSecretsOf))
  for (const object of left) {
    if (used.has(object.id) || (object.kind === 'secret' && routeSecrets.has(object.name))) continue
    try {
      await removeObject(context, object)
    } catch (thrown) {
      // A container of somebody else may be on the network. The deployment itself is done.
      context.stderr.write(`${messageOf(thrown)}\n`)
    }
  }
}

/** Ids of the secrets, configs and networks that a service uses now or after a rollback. */
function referencesOf({ Spec: spec, PreviousSpec: previous }: SwarmService): string[] {
  return [spec?.TaskTemplate, previous?.TaskTemplate].flatMap((task) => [
    ...(task?.Networks ?? []).map(({ Target: target = '' }) => target),
    ...(task?.ContainerSpec?.Secrets ?? []).map(({ SecretID: id = '' }) => id),
    ...(task?.ContainerSpec?.Configs ?? []).map(({ ConfigID: id = '' }) => id),
  ])
}

/** Names of the secrets that a service's HTTP routes use now or after a rollback. */
function routeSecretsOf({ Spec: spec, PreviousSpec: previous }: SwarmService): string[] {
  return [spec, previous].flatMap((one) => httpRoutesOf(one?.Labels ?? {})).flatMap(secretsOf)
}
