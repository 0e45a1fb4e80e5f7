import { configSpec, type Config } from '#model/secret.js'
import type { ApiDeps } from '../backends.js'
import { encodeMeta } from '../encode.js'
import { fileRoutes } from '../file-objects.js'
import type { Route } from '../route.js'

export function configRoutes(deps: Pick<ApiDeps, 'swarm' | 'access'>): Route[] {
  return fileRoutes(deps, {
    noun: 'config',
    body: configSpec.fromJson,
    encode: (config: Config) => ({ ...encodeMeta(config.id, config.meta), Spec: configSpec.toJson(config.spec) }),
    list: (control) => control.listConfigs(),
    get: (control, ref) => control.getConfig(ref),
    create: (control, ...request) => control.createConfig(...request),
    update: (control, ...change) => control.updateConfig(...change),
    remove: (control, ref, actor) => control.removeConfig(ref, actor),
  })
}
