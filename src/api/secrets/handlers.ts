import { secretSpec, type Secret } from '#model/secret.js'
import type { ApiDeps } from '../backends.js'
import { encodeMeta } from '../encode.js'
import { fileRoutes } from '../file-objects.js'
import type { Route } from '../route.js'

export function secretRoutes({ swarm }: Pick<ApiDeps, 'swarm'>): Route[] {
  return fileRoutes(swarm, {
    noun: 'secret',
    body: secretSpec.fromJson,
    encode: encodeSecret,
    list: (control) => control.listSecrets(),
    get: (control, ref) => control.getSecret(ref),
    create: (control, spec, actor) => control.createSecret(spec, actor),
    update: (control, ...change) => control.updateSecret(...change),
    remove: (control, ref, actor) => control.removeSecret(ref, actor),
  })
}

/** A secret for clients, without its data. */
export function encodeSecret(secret: Secret) {
  const { Data: _, ...spec } = secretSpec.toJson(secret.spec)
  return { ...encodeMeta(secret.id, secret.meta), Spec: spec }
}
