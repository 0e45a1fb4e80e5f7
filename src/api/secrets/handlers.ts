import { secretSpec, type Secret } from '#model/secret.js'
import type { ApiDeps } from '../backends.js'
import { encodeMeta } from '../encode.js'
import { fileRoutes } from '../file-objects.js'
import type { Route } from '../route.js'

export function secretRoutes(deps: Pick<ApiDeps, 'swarm' | 'access'>): Route[] {
  return fileRoutes(deps, {
    noun: 'secret',
    body: secretSpec.fromJson,
    encode: encodeSecret,
    list: (control) => control.listSecrets(),
    get: (control, ref) => control.getSecret(ref),
    create: (control, ...request) => control.createSecret(...request),
    update: (control, ...change) => control.updateSecret(...change),
    remove: (control, ref, actor) => control.removeSecret(ref, actor),
  })
}

/** A secret for clients, without its data. */
export function encodeSecret(secret: Secret) {
  const { Data: _, ...spec } = secretSpec.toJson(secret.spec)
  return { ...encodeMeta(secret.id, secret.meta), Spec: spec }
}
