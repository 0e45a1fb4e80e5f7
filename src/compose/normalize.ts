import type { Environment } from './load.js'
import type { Read } from './shapes.js'
import { container, type Service } from './specification.js'

type Dependencies = NonNullable<Service['depends_on']>

/** Services with what Compose adds to them: the default network, dependencies that follow from other keys, defaults. */
export function completeServices(
  services: Readonly<Record<string, Service>>,
  environment: Environment,
): Record<string, Service> {
  return Object.fromEntries(Object.entries(services).map(([name, service]) => [name, complete(service, environment)]))
}

function complete(service: Service, environment: Environment): Service {
  const { build, image, networks, pull_policy: pullPolicy } = service
  const onDefault =
    service.provider === undefined && service.network_mode === undefined && !Object.keys(networks ?? {}).length
  const dependencies = { ...impliedDependencies(service), ...withDefaults(service.depends_on ?? {}) }
  return {
    ...service,
    ...(pullPolicy === 'if_not_present' && { pull_policy: 'missing' }),
    ...(build && {
      build: {
        context: '.',
        ...(build.dockerfile_inline === undefined && { dockerfile: 'Dockerfile' }),
        ...build,
        ...(build.args && { args: valuesFrom(environment, build.args, false) }),
      },
    }),
    ...(service.environment && { environment: valuesFrom(environment, service.environment, true) }),
    ...(onDefault && { networks: { default: null } }),
    ...(Object.keys(dependencies).length > 0 && { depends_on: dependencies }),
    ...(service.pre_start && {
      pre_start: service.pre_start.map((hook) => ({ ...(image !== undefined && { image }), ...hook })),
    }),
  }
}

/**
 * The service with complete hooks of `pre_start`: each has the settings of the service under its own. It gets the
 * volumes from the service's container.
 */
export function withCompleteHooks(given: Service): Service {
  if (!given.pre_start) return given
  const inherited = Object.entries(given).filter(([key]) => Object.hasOwn(container.fields, key) && key !== 'volumes')
  const base: Read<typeof container> = Object.fromEntries(inherited)
  return { ...given, pre_start: given.pre_start.map((hook) => ({ ...hook, ...container.merge(base, hook) })) }
}

/**
 * The service with what Compose adds on a single host: the paths of secrets, and missing directories for bind mounts.
 */
export function forOneHost(service: Service): Service {
  const { secrets, volumes } = service
  return {
    ...service,
    ...(secrets && {
      secrets: secrets.map((secret) => ({ ...secret, target: secret.target ?? `/run/secrets/${secret.source ?? ''}` })),
    }),
    ...(volumes && {
      volumes: volumes.map((mount) =>
        mount.bind && mount.type === 'bind' ? { ...mount, bind: { create_host_path: true, ...mount.bind } } : mount,
      ),
    }),
  }
}

/** Names without a value get the value of the environment. Without one there, they are kept or left out. */
function valuesFrom(
  environment: Environment,
  pairs: Readonly<Record<string, string | null>>,
  keepUnset: boolean,
): Record<string, string | null> {
  return Object.fromEntries(
    Object.entries(pairs).flatMap(([name, value]): [string, string | null][] => {
      const found = value ?? environment.get(name) ?? null
      return found === null && !keepUnset ? [] : [[name, found]]
    }),
  )
}

function withDefaults(dependencies: Dependencies): Dependencies {
  return Object.fromEntries(
    Object.entries(dependencies).map(([name, one]) => [name, { condition: 'service_started', required: true, ...one }]),
  )
}

/** Services that links, shared namespaces and volumes refer to are started first. */
function impliedDependencies(service: Service): Dependencies {
  const started = { condition: 'service_started', required: true } as const
  const linked = (service.links ?? []).map((link) => link.split(':')[0] ?? '')
  const shared = [service.network_mode, service.ipc, service.pid, service.uts, service.cgroup].flatMap((mode) =>
    mode?.startsWith('service:') ? [mode.slice('service:'.length)] : [],
  )
  const volumesOf = (service.volumes_from ?? []).flatMap((from) =>
    from.startsWith('container:') ? [] : [from.split(':')[0] ?? ''],
  )
  return Object.fromEntries([
    ...volumesOf.map((name) => [name, { ...started, restart: false }] as const),
    ...[...linked, ...shared].map((name) => [name, { ...started, restart: true }] as const),
  ])
}

/** Resources with their names in the engine: the project's own resources get its name as a prefix. */
export function nameResources<T extends { name?: string; external?: boolean | { name?: string } }>(
  project: string,
  resources: Readonly<Record<string, T | null>>,
): Record<string, T> {
  return Object.fromEntries(
    Object.entries(resources).map(([key, resource]) => {
      const { external, ...rest } = resource ?? ({} as T)
      const isExternal = external !== undefined && external !== false
      const oldName = typeof external === 'object' ? external.name : undefined
      return [
        key,
        {
          ...rest,
          name: rest.name ?? oldName ?? (isExternal ? key : `${project}_${key}`),
          ...(isExternal && { external: true }),
        } as T,
      ]
    }),
  )
}
