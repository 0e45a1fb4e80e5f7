import { existsSync } from 'node:fs'
import { own } from '#base/own.js'
import { basename, dirname, resolve } from 'node:path'
import { invalid } from '#base/errors.js'
import { parseBool } from '#base/values.js'
import { interpolate } from './interpolate.js'
import { ComposeLoader, defaultEnvFile, withEnvFiles, type Environment, type LoadSettings } from './load.js'
import { completeServices, forOneHost, nameResources, withCompleteHooks } from './normalize.js'
import { resolveServiceFiles } from './service-files.js'
import type { ComposeFile, DataObject, Job, Network, Service, Volume } from './specification.js'
import { refuseJobs, withJobs } from './jobs.js'
import { describeInterpolationError } from './reader.js'
import { checkProject } from './validate.js'
import type { YamlNode } from './yaml-nodes.js'

/** The names of Compose files, the preferred first. */
export const composeFileNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml']
export const overrideNames = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
]

/** Compose files, read, merged and complete: long forms, defaults, absolute paths, names of resources. */
export interface Project {
  name: string
  /** Between the parts of container and image names. Set for `--compatibility`. */
  separator?: '_'
  folder: string
  /** Its Compose files. `-` is standard input. */
  files: readonly string[]
  environment: Environment
  services: Record<string, Service>
  /** Services whose profiles are not active. */
  disabled: Record<string, Service>
  /** Containers that `run` starts, and nothing else. */
  jobs: Record<string, Job>
  /** Jobs whose profiles are not active. */
  disabledJobs: Record<string, Job>
  networks: Record<string, Network>
  volumes: Record<string, Volume>
  secrets: Record<string, DataObject>
  configs: Record<string, DataObject>
  models: NonNullable<ComposeFile['models']>
  /** The keys `x-…` of the file. */
  extensions: Record<string, unknown>
}

export interface ProjectOptions extends LoadSettings {
  environment: Readonly<Record<string, string | undefined>>
  /** Given by `-f`. Without them, the files of `COMPOSE_FILE` or the files of the directory or one above. */
  files: readonly string[]
  folder?: string
  name?: string
  /** The directory whose name the project gets if it has none. By default, its own. */
  namedAfter?: string
  /** Given by `--env-file`. */
  envFiles: readonly string[]
  profiles: readonly string[]
  /** Only these services, and those they depend on. All if empty. */
  services?: readonly string[]
  /** The services may be jobs: these become services. */
  runsJobs?: boolean
  /** With false, `env_file` and `label_file` are not read. */
  resolveFiles?: boolean
  /** With false, contradictions are not looked for. */
  check?: boolean
  /** Keep networks, volumes and data that no service uses. */
  allResources?: boolean
}

/** The files of a project, and the variables for reading them. */
interface Found {
  files: readonly string[]
  folder: string
  environment: Environment
  /** The files that the variables come from. Later ones have priority. */
  envFiles: readonly string[]
}

/** Loads a project as `docker compose` does. Throws `invalid` with the file and line of each mistake. */
export async function loadProject(options: ProjectOptions): Promise<Project> {
  const found = findComposeFiles(options)
  if (found.files.length === 0) throw invalid('no configuration file provided: not found')
  const loader = new ComposeLoader(options)
  const { name } = await projectName(options, found, loader)
  if (name === '') throw invalid('project name must not be empty: give one with --project-name')
  const environment = new Map([...found.environment, ['COMPOSE_PROJECT_NAME', name]])
  const file = await loader.load(found.files, { folder: found.folder, environment })
  const all = new Map([...loader.included, ...environment])
  const project = { ...projectOf(file, { ...found, name, environment }, options), environment: all }
  try {
    return completeProject(project, options)
  } catch (thrown) {
    throw loader.locations.locate(thrown)
  }
}

function completeProject(project: Project, options: ProjectOptions): Project {
  if (options.check !== false) checkProject(project)
  const runnable = options.runsJobs === true ? withJobs(project, options.services ?? []) : project
  const chosen = options.services?.length ? selectServices(runnable, options.services) : project
  const selected = options.allResources === true ? chosen : withUsedResources(chosen)
  return options.resolveFiles === false ? selected : resolveServiceFiles(selected, options.warn)
}

/** The Compose files, their directory, and the variables they are read with. */
export function findComposeFiles({
  cwd,
  environment: given,
  files,
  folder,
  envFiles,
  ...settings
}: Pick<ProjectOptions, 'cwd' | 'environment' | 'files' | 'folder' | 'envFiles' | 'warn' | 'variables'>): Found {
  const own: Environment = new Map(
    Object.entries(given).flatMap(([name, value]): [string, string][] => (value === undefined ? [] : [[name, value]])),
  )
  const absolute = (list: readonly string[], base = cwd): string[] =>
    list.map((file) => (file === '-' ? file : resolve(base, file)))
  const folderOf = ([first]: readonly string[]): string =>
    folder === undefined ? (first === undefined || first === '-' ? cwd : dirname(first)) : resolve(cwd, folder)
  const listEnvFiles = (base: string): string[] => {
    if (envFiles.length > 0) return absolute(envFiles)
    return parseBool(own.get('COMPOSE_DISABLE_ENV_FILE') ?? '') === true ? [] : defaultEnvFile(base, settings.variables)
  }
  const asked = absolute(files)
  // COMPOSE_FILE may stand in the .env file of the current directory.
  const first = listEnvFiles(folderOf(asked))
  const environment = withEnvFiles(own, first, settings)
  if (asked.length > 0) return { files: asked, folder: folderOf(asked), environment, envFiles: first }
  const listed = environment.get('COMPOSE_FILE')
  const chosen =
    listed === undefined || listed === ''
      ? findDefaultFiles(folderOf([]))
      : absolute(listed.split(environment.get('COMPOSE_PATH_SEPARATOR') ?? ':'))
  // Variables from the file in the current directory have priority over the file in the project's directory.
  const more = listEnvFiles(folderOf(chosen)).filter((file) => !first.includes(file))
  return {
    files: chosen,
    folder: folderOf(chosen),
    environment: withEnvFiles(environment, more, settings),
    envFiles: [...more, ...first],
  }
}

/** The Compose file of a directory or of the nearest one above, with its override. */
export function findDefaultFiles(folder: string): string[] {
  const first = (names: readonly string[]): string[] =>
    names
      .map((name) => resolve(folder, name))
      .filter((file) => existsSync(file))
      .slice(0, 1)
  const files = first(composeFileNames)
  if (files.length > 0) return [...files, ...first(overrideNames)]
  return dirname(folder) === folder ? [] : findDefaultFiles(dirname(folder))
}

/** The source of a project's name. `files` includes the variable `COMPOSE_PROJECT_NAME`. */
export type NameSource = 'argument' | 'files' | 'directory'

/**
 * The name and the directory of a project, without reading all of it. `given` is taken as it is. The name is empty if
 * nothing gives one. Undefined without a Compose file.
 */
export async function findProjectName(
  options: LoadSettings & Pick<ProjectOptions, 'environment' | 'files' | 'envFiles'>,
  given?: string,
): Promise<{ name: string; source: NameSource; folder: string } | undefined> {
  const found = findComposeFiles(options)
  const { folder, files } = found
  if (files.length === 0) return undefined
  if (given !== undefined) return { name: given, source: 'argument', folder }
  return { ...(await projectName(options, found, new ComposeLoader(options))), folder }
}

/** The name that is given, or the name from the environment, the files or their directory. */
async function projectName(
  options: Pick<ProjectOptions, 'name' | 'namedAfter' | 'onMissing'>,
  { files, folder, environment }: Found,
  loader: ComposeLoader,
): Promise<{ name: string; source: NameSource }> {
  const given = options.name ?? (environment.get('COMPOSE_PROJECT_NAME') || undefined)
  if (given !== undefined) {
    if (given !== normalName(given) || given === '')
      throw invalid(
        `invalid project name ${JSON.stringify(given)}: must consist only of lowercase alphanumeric characters, hyphens, and underscores as well as start with a letter or number`,
      )
    return { name: given, source: options.name === undefined ? 'files' : 'argument' }
  }
  let named = ''
  for (const file of files) {
    for (const { value } of await loader.parse(file)) {
      const node = value instanceof Map ? (value as ReadonlyMap<string, YamlNode>).get('name') : undefined
      if (typeof node?.value === 'string') named = interpolateName(node, environment, options.onMissing)
    }
  }
  if (normalName(named) !== '') return { name: normalName(named), source: 'files' }
  return { name: normalName(basename(options.namedAfter ?? folder)), source: 'directory' }
}

function interpolateName(
  { value, file, line }: YamlNode,
  environment: Environment,
  onMissing: (name: string) => void,
): string {
  try {
    return interpolate(value as string, (variable) => environment.get(variable), onMissing)
  } catch (thrown) {
    throw invalid(`${file}:${line}: name: ${describeInterpolationError(thrown)}`, thrown)
  }
}

function normalName(text: string): string {
  return text
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, '')
    .replace(/^[_-]+/, '')
}

/** The profiles that are given, or the profiles from the environment. */
export function activeProfiles(given: readonly string[], environment: Environment): readonly string[] {
  if (given.length > 0) return given
  return (environment.get('COMPOSE_PROFILES') ?? '').split(',').map((one) => one.trim())
}

/** Whether a service or job belongs to the active profiles. One without a profile always does. */
export function hasProfile({ profiles = [] }: Pick<Service, 'profiles'>, active: readonly string[]): boolean {
  return profiles.length === 0 || active.includes('*') || profiles.some((one) => active.includes(one))
}

function projectOf(
  {
    services = {},
    jobs = {},
    networks = {},
    volumes = {},
    secrets = {},
    configs = {},
    models = {},
    ...file
  }: ComposeFile,
  { name, folder, files, environment }: Found & { name: string },
  { profiles, resolvePaths }: ProjectOptions,
): Project {
  // A build without a context is of the project's directory.
  const inFolder = (service: Service): Service =>
    resolvePaths && service.build?.context === '.'
      ? { ...service, build: { ...service.build, context: folder } }
      : service
  const active = activeProfiles(profiles, environment)
  const complete = completeServices(services, environment)
  const completeJobs = completeServices(jobs, environment)
  const filterServices = (all: Readonly<Record<string, Service>>, wanted: boolean): Record<string, Service> =>
    Object.fromEntries(
      Object.entries(all)
        .filter(([, service]) => hasProfile(service, active) === wanted)
        .map(([key, service]) => [key, withCompleteHooks(forOneHost(inFolder(service)))]),
    )
  const usesDefault = Object.values({ ...complete, ...completeJobs }).some(
    (service) => service.networks && 'default' in service.networks,
  )
  return {
    name,
    folder,
    files,
    environment,
    services: filterServices(complete, true),
    disabled: filterServices(complete, false),
    jobs: filterServices(completeJobs, true),
    disabledJobs: filterServices(completeJobs, false),
    networks: nameResources(name, { ...(usesDefault && { default: null }), ...networks }),
    volumes: nameResources(name, volumes),
    secrets: nameResources(name, secrets),
    configs: nameResources(name, configs),
    models,
    extensions: Object.fromEntries(Object.entries(file).filter(([key]) => key.startsWith('x-'))),
  }
}

/**
 * The project with only some services and those they depend on. The others are disabled. Naming a service activates its
 * profiles. Throws `invalid` for a required dependency whose profile is not active then.
 */
export function selectServices(project: Project, names: readonly string[]): Project {
  const profiles = names.flatMap((name) => own(project.disabled, name)?.profiles ?? [])
  const wanted = new Set<string>()
  const add = (name: string, required: boolean): void => {
    const disabled = own(project.disabled, name)
    const service = own(project.services, name) ?? (disabled && hasProfile(disabled, profiles) ? disabled : undefined)
    if (!service) {
      refuseJobs(project, [name])
      const remedy = disabled ? `: activate one of its profiles (${disabled.profiles?.join(', ')}) with --profile` : ''
      if (required) throw invalid(`no such service: ${name}${remedy}`)
      return
    }
    if (wanted.has(name)) return
    wanted.add(name)
    for (const [other, dependency] of Object.entries(service.depends_on ?? {})) add(other, dependency.required ?? true)
  }
  for (const name of names) add(name, true)
  return onlyServices(project, [...wanted])
}

/** The project with exactly the named services, which depend only on each other. The others are disabled. */
export function onlyServices(project: Project, names: readonly string[]): Project {
  const wanted = new Set(names)
  const all = Object.entries({ ...project.disabled, ...project.services })
  const isWanted = ([name]: [string, unknown]): boolean => wanted.has(name)
  const withinSelection = ({ depends_on: dependencies = {}, ...service }: Service): Service => {
    const kept = Object.entries(dependencies).filter(isWanted)
    return kept.length === 0 ? service : { ...service, depends_on: Object.fromEntries(kept) }
  }
  return {
    ...project,
    services: Object.fromEntries(all.filter(isWanted).map(([name, service]) => [name, withinSelection(service)])),
    disabled: Object.fromEntries(all.filter((entry) => !isWanted(entry))),
  }
}

/** The project without networks, volumes and data that none of its services uses. */
function withUsedResources(project: Project): Project {
  const own = Object.values(project.services)
  const services = [...own, ...own.flatMap(({ pre_start: hooks = [] }): Service[] => hooks)]
  const used = <T>(resources: Readonly<Record<string, T>>, names: readonly (string | undefined)[]): Record<string, T> =>
    Object.fromEntries(Object.entries(resources).filter(([key]) => names.includes(key)))
  return {
    ...project,
    networks: used(
      project.networks,
      services.flatMap(({ networks = {} }) => Object.keys(networks)),
    ),
    volumes: used(
      project.volumes,
      services.flatMap(({ volumes = [] }) =>
        volumes.map(({ type, source }) => (type === 'volume' ? source : undefined)),
      ),
    ),
    secrets: used(
      project.secrets,
      services.flatMap(({ secrets = [], build }) =>
        [...secrets, ...(build?.secrets ?? [])].map(({ source }) => source),
      ),
    ),
    configs: used(
      project.configs,
      services.flatMap(({ configs = [] }) => configs.map(({ source }) => source)),
    ),
    models: used(
      project.models,
      services.flatMap(({ models = {} }) => Object.keys(models)),
    ),
  }
}
