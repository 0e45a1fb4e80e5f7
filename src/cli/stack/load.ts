import { invalid } from '#base/errors.js'
import { own } from '#base/own.js'
import { withBackupLabels } from '#compose/backup-keys.js'
import { ComposeLoader, type Environment, type LoadSettings } from '#compose/load.js'
import { completeServices } from '#compose/normalize.js'
import { warnOnce, type Warn } from '#compose/dotenv.js'
import { activeProfiles, findComposeFiles, hasProfile } from '#compose/project.js'
import { refuseIfRequired, withServiceFiles, type MissingEnvFile } from '#compose/service-files.js'
import type { ComposeFile, Service } from '#compose/specification.js'
import { dependencyCycles } from '#compose/validate.js'
import { withFailoverLabels } from '#compose/failover-keys.js'
import { KeyMistakesError, KeyPlaces } from '#compose/key-places.js'
import { withSnapshotLabels } from '#compose/snapshot-keys.js'
import { listKeyedLabels, type PlacedLabels } from '#model/settings/keyed-labels.js'
import { respellLabels } from '#model/settings/settings.js'
import type { StackInputsJson } from '#model/stacks/stack-inputs.js'
import { commitVariable, withCommitArgument } from './commit-variable.js'
import { describeInputs } from './inputs/describe.js'
import { reviewDataVariables, type KeptSecret } from './inputs/data-variables.js'
import { VariableLog, type BlankVariable } from './inputs/variable-log.js'
import { nodeNetworks } from './names.js'
import { splitJobs } from './scheduled-jobs.js'

/** Compose files for a stack, read and merged. */
export interface StackFile extends ComposeFile {
  services: Record<string, Service>
  environment: Environment
  locations: KeyPlaces
  /** As absolute paths. `-` is standard input. */
  files: readonly string[]
  /** The directory to which the file's paths are relative. */
  folder: string
  /** The git commit that the files come from, with `-dirty` for a work tree that has changes. */
  commit?: string
  /** The first line of that commit's message. */
  subject?: string
  /** As they were written, by the absolute paths that they have become. */
  relativePaths: ReadonlyMap<string, string>
  /** The written sources of binds that depend on where the project is or who deploys it, by their absolute paths. */
  localBinds: ReadonlyMap<string, string>
  /** For a followed commit, the directory of the repository. */
  checkoutRoot?: string
  /** About env files, and the files of a repository's checkout. */
  warnings: readonly string[]
  /** Services that are left out, because their profiles are not active. */
  inactive: readonly string[]
  /** The inactive services. Images of others may be built on theirs. */
  disabled: Record<string, Service>
  /** What a stack remembers of how these files were read. */
  inputs?: StackInputsJson
  /** The names of the variables that have a value, and the uses of those that lack one. */
  variables?: { set: ReadonlySet<string>; unset: ReadonlySet<string>; blank: readonly BlankVariable[] }
  /** The override file among `files`, if nobody has named it or agreed to it. */
  unaskedOverride?: string
  /** Sentences about what the stack would lose, because this clone lacks a file. They refuse a deployment that changes something. */
  losses?: readonly string[]
  /** The secrets that keep their content, because their variables are in an env file that is missing. */
  keptSecrets?: readonly KeptSecret[]
  /** By service, the labels that it has before the `x-` keys add theirs. */
  writtenLabels?: ReadonlyMap<string, PlacedLabels>
}

export interface StackOptions extends Omit<LoadSettings, 'warn' | 'onRelativePath' | 'onLocalBind'> {
  environment: Readonly<Record<string, string | undefined>>
  /** The name of the stack, if it is known before the files are read. They see it as the name of a project. */
  stack?: string | undefined
  /** Files of variables to read in place of `.env`. Later ones have priority. */
  envFiles?: readonly string[]
  /** In place of `COMPOSE_PROFILES`. */
  profiles?: readonly string[]
  /** A service whose profiles are active too. The stack does not remember these. */
  commandService?: string | undefined
  /** Finds the commit of the files in a directory. It becomes the variable `SKEP_COMMIT`, unless that is set. */
  readCommit?: (folder: string) => Promise<string | undefined>
  /** As `MissingEnvFile`, with the directory of the Compose file. By default, a required file must exist. */
  missingEnvFile?: (folder: string) => MissingEnvFile
  /** The directory in which the search for Compose files begins, in place of the current one. */
  folder?: string
  /** Has the values that stand in for missing env files. */
  variables?: VariableLog
  /** Decides about an override file that nobody has named. By default, it is read. */
  readsOverride?: (path: string) => Promise<boolean>
}

/**
 * Reads Compose files and merges each into the ones before. Without any, it finds them as `skep compose` does. Throws
 * `invalid` with the file and line of each mistake.
 */
export async function loadStackFile(files: readonly string[], options: StackOptions): Promise<StackFile> {
  const locations = new KeyPlaces()
  try {
    return await readFiles(files, options, locations)
  } catch (thrown) {
    throw locations.locate(thrown)
  }
}

async function readFiles(files: readonly string[], options: StackOptions, locations: KeyPlaces): Promise<StackFile> {
  const relativePaths = new Map<string, string>()
  const localBinds = new Map<string, string>()
  const warnings: string[] = []
  const blank: BlankVariable[] = []
  const addWarning = warnOnce((sentence) => warnings.push(sentence))
  const warn: Warn = (sentence, name) => {
    if (name !== undefined) blank.push({ name, path: [] })
    addWarning(sentence)
  }
  const { stack, variables = new VariableLog(), environment: shell } = options
  const found = findComposeFiles({ envFiles: [], ...options, files, warn, variables })
  const { folder } = found
  if (found.files.length === 0) throw invalid('specify a Compose file (with --compose-file)')
  const [, override] = files.length > 0 || found.environment.get('COMPOSE_FILE') ? [] : found.files
  const isLeftOut = override !== undefined && (await options.readsOverride?.(override)) === false
  const absolute = isLeftOut ? found.files.slice(0, 1) : found.files
  // A file from standard input may come from anywhere.
  const commit = absolute[0] === '-' ? undefined : await options.readCommit?.(folder)
  const environment = new Map(found.environment)
  for (const [name, value] of Object.entries({ COMPOSE_PROJECT_NAME: stack, [commitVariable]: commit }))
    if (value !== undefined && !environment.has(name)) environment.set(name, value)
  const loader = new ComposeLoader(
    {
      ...options,
      warn,
      variables,
      onRelativePath: (written, path) => relativePaths.set(path, written),
      onLocalBind: (written, source) => localBinds.set(source, written),
    },
    locations,
  )
  const { services = {}, jobs, ...file } = await loader.load(absolute, { folder, environment })
  const { scheduled, manual } = splitJobs(jobs ?? {}, services)
  const watched = variables.watch(environment)
  const complete = completeServices({ ...services, ...scheduled }, watched)
  const [cycle] = dependencyCycles(complete)
  if (cycle !== undefined) throw new KeyMistakesError([cycle])
  const ofCommand = complete[options.commandService ?? '']?.profiles ?? []
  const active = [...activeProfiles(options.profiles ?? [], environment), ...ofCommand]
  const all = Object.entries(complete).map(([name, service]) => {
    const located = withOwnNetworks(withBuildFolder(service, options.resolvePaths ? folder : '.'), complete)
    return [name, withCommitArgument(located, environment)] as const
  })
  const missingEnvFile: MissingEnvFile = (path, isRequired) =>
    variables.standInForService(path) ?? (options.missingEnvFile?.(folder) ?? refuseIfRequired)(path, isRequired)
  const withFiles = (name: string, service: Service): Service =>
    withServiceFiles(name, service, watched, missingEnvFile, warn, (path, read) => variables.onServiceFile(path, read))
  const enabled = Object.fromEntries(
    all.filter(([, service]) => hasProfile(service, active)).map(([name, service]) => [name, withFiles(name, service)]),
  )
  const disabled = Object.fromEntries(all.filter(([, service]) => !hasProfile(service, active)))
  const data = reviewDataVariables({ ...file, services: enabled }, disabled, environment, variables)
  // These have chosen the files and profiles, so a clone without their env file needs them too.
  for (const name of ['COMPOSE_FILE', 'COMPOSE_PATH_SEPARATOR', 'COMPOSE_PROFILES'])
    if (environment.has(name)) watched.get(name)
  const inputs = describeInputs({
    folder,
    files: absolute,
    areFilesNamed: files.length > 0 || Boolean(shell['COMPOSE_FILE']),
    hasListedFiles: variables.defines('COMPOSE_FILE'),
    envFiles: found.envFiles,
    profiles: options.profiles?.length || shell['COMPOSE_PROFILES'] !== undefined ? active : [],
    hasListedProfiles: variables.defines('COMPOSE_PROFILES'),
    values: variables.listValues(shell, data.isSecret),
  })
  const loaded: StackFile = {
    ...file,
    ...(Object.keys(manual).length > 0 && { jobs: manual }),
    services: enabled,
    environment: data.environment,
    locations,
    files: absolute,
    folder,
    ...(commit !== undefined && { commit }),
    relativePaths,
    localBinds,
    warnings,
    inactive: Object.keys(disabled),
    disabled,
    inputs,
    variables: { set: variables.set, unset: variables.unset, blank: [...blank, ...listPassedOn(enabled)] },
    ...(override !== undefined && !options.readsOverride && { unaskedOverride: override }),
    ...(data.keptSecrets.length > 0 && { keptSecrets: data.keptSecrets }),
  }
  // A schedule may be a variable.
  return options.interpolate
    ? withFailoverLabels(withSnapshotLabels(withBackupLabels({ ...loaded, writtenLabels: listWrittenLabels(loaded) })))
    : loaded
}

/** The names without a value in `environment`, for which the shell has none either. */
function listPassedOn(services: Readonly<Record<string, Service>>): BlankVariable[] {
  return Object.entries(services).flatMap(([key, { environment = {} }]) =>
    Object.entries(environment).flatMap(([name, value]) =>
      value === null ? { name, path: ['services', key, 'environment', name], isPassedOn: true } : [],
    ),
  )
}

function listWrittenLabels(file: StackFile): Map<string, PlacedLabels> {
  const ofService = (service: Service): PlacedLabels =>
    listKeyedLabels({
      service: respellLabels('service', service.deploy?.labels ?? {}),
      container: respellLabels('container', service.labels ?? {}),
      volumes: (service.volumes ?? []).map(({ source = '', target = '' }) => ({
        target,
        labels: respellLabels('volume', own(file.volumes ?? {}, source)?.labels ?? {}),
      })),
    })
  return new Map(Object.entries(file.services).map(([key, service]) => [key, ofService(service)]))
}

/** A build without a context is of the Compose file's directory, wherever the command runs. */
function withBuildFolder(service: Service, folder: string): Service {
  return service.build?.context === '.' ? { ...service, build: { ...service.build, context: folder } } : service
}

/**
 * The service with networks of its own, if the file has it in the network of another one (`network_mode: service:db`): on
 * a cluster, they talk over the networks of that one.
 */
function withOwnNetworks(service: Service, services: Readonly<Record<string, Service>>): Service {
  const { network_mode: mode = 'none' } = service
  if (nodeNetworks.includes(mode)) return service
  const other = own(services, mode.replace(/^service:/, ''))
  const names = Object.keys(other?.networks ?? { default: null })
  return { ...service, networks: Object.fromEntries(names.map((name) => [name, null])) }
}
