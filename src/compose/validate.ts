import { invalid } from '#base/errors.js'
import { own } from '#base/own.js'
import { KeyMistakesError, type KeyMistake } from './key-places.js'
import type { Project } from './project.js'
import type { Service } from './specification.js'

/** Finds references to nothing, and keys that contradict each other. Throws `invalid` with all of them. */
export function checkProject(project: Project): void {
  const found = [
    ...Object.entries(project.services).flatMap(([name, service]) => [...serviceMistakes(name, service, project)]),
    ...jobMistakes(project),
    ...resourceMistakes(project),
    ...dependencyCycles({ ...project.services, ...project.jobs }),
  ]
  if (found.length > 0) throw new KeyMistakesError(found)
}

function* serviceMistakes(name: string, service: Service, project: Project): Generator<KeyMistake> {
  const quoted = JSON.stringify(name)
  const at = (below: string, message: string): KeyMistake => ({ key: `services.${name}${below}`, message })
  const { build, deploy, networks = {}, scale } = service
  if (!build && service.image === undefined && !service.provider)
    yield at('', `service ${quoted} has neither an image nor a build context specified`)
  if (build?.dockerfile_inline !== undefined && build.dockerfile !== undefined)
    yield at('.build', `service ${quoted} declares mutually exclusive dockerfile and dockerfile_inline`)
  if (build?.platforms && service.platform !== undefined && !build.platforms.includes(service.platform))
    yield at(
      '.build.platforms',
      `service.build.platforms MUST include service.platform ${JSON.stringify(service.platform)}`,
    )
  if (service.network_mode !== undefined && Object.keys(networks).length > 0)
    yield at('.network_mode', `service ${name} declares mutually exclusive \`network_mode\` and \`networks\``)
  for (const network of Object.keys(networks))
    if (!Object.hasOwn(project.networks, network))
      yield at('.networks', `service ${quoted} refers to undefined network ${network}`)
  for (const { type, source } of service.volumes ?? [])
    if (type === 'volume' && source !== undefined && !Object.hasOwn(project.volumes, source))
      yield at('.volumes', `service ${quoted} refers to undefined volume ${source}`)
  for (const { source = '' } of build?.secrets ?? [])
    if (!Object.hasOwn(project.secrets, source))
      yield at('.build.secrets', `service ${quoted} refers to undefined build secret ${source}`)
  for (const { source = '' } of service.configs ?? [])
    if (!Object.hasOwn(project.configs, source))
      yield at('.configs', `service ${quoted} refers to undefined config ${source}`)
  for (const { source = '' } of service.secrets ?? [])
    if (!Object.hasOwn(project.secrets, source))
      yield at('.secrets', `service ${quoted} refers to undefined secret ${source}`)
  for (const model of Object.keys(service.models ?? {}))
    if (!Object.hasOwn(project.models, model))
      yield at('.models', `service ${quoted} refers to undefined model ${model}`)
  for (const [other, { required }] of Object.entries(service.depends_on ?? {}))
    if (Object.hasOwn(project.jobs, other))
      yield at(
        '.depends_on',
        `service ${quoted} cannot depend on job ${JSON.stringify(other)}: services can only depend on other services`,
      )
    else if (!Object.hasOwn(project.services, other) && (required === true || !Object.hasOwn(project.disabled, other)))
      yield at('.depends_on', `service ${quoted} depends on undefined service ${JSON.stringify(other)}`)
  const [test] = service.healthcheck?.test ?? []
  if (test !== undefined && !['CMD', 'CMD-SHELL', 'NONE'].includes(test))
    yield at('.healthcheck.test', `services.${name}.healthcheck.test must start either by "CMD", "CMD-SHELL" or "NONE"`)
  const { limits, reservations } = deploy?.resources ?? {}
  const sames: readonly [string, unknown, string, unknown][] = [
    ['scale', scale, 'deploy.replicas', deploy?.replicas],
    ['cpus', service.cpus, 'deploy.resources.limits.cpus', limits && (limits.cpus ?? 0)],
    ['mem_limit', service.mem_limit, 'deploy.resources.limits.memory', limits && (limits.memory ?? 0)],
    [
      'mem_reservation',
      service.mem_reservation,
      'deploy.resources.reservations.memory',
      reservations && (reservations.memory ?? 0),
    ],
    ['pids_limit', service.pids_limit, 'deploy.resources.limits.pids', limits && (limits.pids ?? 0)],
  ]
  for (const [key, value, other, same] of sames)
    if (value !== undefined && same !== undefined && value !== same)
      yield at(`.${key}`, `services.${name}: can't set distinct values on '${key}' and '${other}'`)
  const replicas = scale ?? deploy?.replicas ?? 1
  if (replicas < 0)
    yield at(
      scale === undefined ? '.deploy.replicas' : '.scale',
      `services.${name}.scale: must be greater than or equal to 0`,
    )
  if (replicas > 1 && service.container_name !== undefined)
    yield at(
      '.container_name',
      `services.${name}: can't set container_name and ${scale === undefined ? 'deploy.replicas' : 'scale'} as container name must be unique`,
    )
  for (const { target, action = '' } of service.develop?.watch ?? [])
    if (target === undefined && !['rebuild', 'restart'].includes(action))
      yield at('.develop.watch', `services.${name}.develop.watch: target is required for non-rebuild actions`)
  yield* repeatedTargets(name, service)
}

function* jobMistakes({ services, disabled, jobs, disabledJobs }: Project): Generator<KeyMistake> {
  for (const name of Object.keys({ ...jobs, ...disabledJobs }))
    if (Object.hasOwn(services, name) || Object.hasOwn(disabled, name))
      yield {
        key: `jobs.${name}`,
        message: `${JSON.stringify(name)} is declared both as a service and a job: service and job names must be unique`,
      }
  for (const [name, { triggers, depends_on: dependencies = {} }] of Object.entries(jobs)) {
    if (triggers?.manual === undefined && triggers?.schedule === undefined)
      yield { key: `jobs.${name}.triggers`, message: `jobs.${name}.triggers: manual or schedule must be set` }
    for (const [other, { required }] of Object.entries(dependencies))
      if (
        !Object.hasOwn(jobs, other) &&
        !Object.hasOwn(services, other) &&
        (required === true || !Object.hasOwn(disabled, other))
      )
        yield {
          key: `jobs.${name}.depends_on`,
          message: `job ${JSON.stringify(name)} depends on undefined service or job ${JSON.stringify(other)}`,
        }
  }
}

function* repeatedTargets(name: string, { tmpfs = [], volumes = [] }: Service): Generator<KeyMistake> {
  const seen = new Map<string, string>()
  const targets = [
    ...tmpfs.map((text, index) => [`tmpfs[${index}]`, text.split(':')[0] ?? ''] as const),
    ...volumes.map(({ target = '' }, index) => [`volumes[${index}]`, target] as const),
  ]
  for (const [key, target] of targets) {
    const keyPath = `services.${name}.${key}`
    const first = seen.get(target)
    if (first !== undefined)
      yield { key: `services.${name}.volumes`, message: `${keyPath}: target ${target} already mounted as ${first}` }
    seen.set(target, keyPath)
  }
}

function resourceMistakes({ secrets, configs }: Project): KeyMistake[] {
  const sources = ['file', 'environment', 'content'] as const
  return [...Object.entries(secrets), ...Object.entries(configs)].flatMap(([key, data]) => {
    const kind = own(secrets, key) === data ? 'secrets' : 'configs'
    const given = sources.filter((source) => data[source] !== undefined)
    const at = (message: string): KeyMistake => ({ key: `${kind}.${key}`, message: `${kind}.${key}: ${message}` })
    if (given.length > 1) return at(`${given.join('|')} attributes are mutually exclusive`)
    if (given.length === 1 || data.driver !== undefined || data.external === true) return []
    return at(`one of ${(kind === 'secrets' ? sources.slice(0, 2) : sources).join(', ')} must be set`)
  })
}

/** Code that follows dependencies calls itself for each. */
const dependencyDepthMax = 500

/** Services that wait for each other. Throws `invalid` for a chain of dependencies that is too long. */
export function dependencyCycles(services: Readonly<Record<string, Service>>): KeyMistake[] {
  /** The number of services in the longest chain that starts with each. */
  const depths = new Map<string, number>()
  const visit = (name: string, path: readonly string[]): KeyMistake[] => {
    if (path.length + (depths.get(name) ?? 1) > dependencyDepthMax)
      throw invalid(
        `service ${path[0] ?? name}: more than ${dependencyDepthMax} services depend on one another in a row`,
      )
    if (depths.has(name)) return []
    if (path.includes(name)) {
      const message = `dependency cycle detected: ${[...path.slice(path.indexOf(name)), name].join(' -> ')}`
      return [{ key: `services.${name}.depends_on`, message }]
    }
    const others = Object.keys(own(services, name)?.depends_on ?? {})
    const found = others.flatMap((other) => visit(other, [...path, name]))
    depths.set(name, 1 + others.reduce((most, other) => Math.max(most, depths.get(other) ?? 0), 0))
    return found
  }
  return Object.keys(services).flatMap((name) => visit(name, []))
}
