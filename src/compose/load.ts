import { existsSync, statSync } from 'node:fs'
import { own } from '#base/own.js'
import { readTextFile } from '#sys/read-text.js'
import { dirname, relative, resolve } from 'node:path'
import { errnoOf, invalid, messageOf } from '#base/errors.js'
import { parseEnvFile, type Warn } from './dotenv.js'
import type { Lookup } from './interpolate.js'
import { KeyPlaces } from './key-places.js'
import { Reader } from './reader.js'
import { composeFile, service as serviceShape, type ComposeFile, type Service } from './specification.js'
import { lineOfKey, parseYaml, type YamlNode } from './yaml-nodes.js'

/** More files than this, each `include` and `extends` counted, are refused. */
const filesMax = 1000
/** Services that extend one another in a row. Each of them is merged with all before it. */
const extendsMax = 100

export type Environment = ReadonlyMap<string, string>

/** Lets a caller see which variables of which env files a project uses. */
export interface VariableHooks {
  /** The variables that take the place of an env file. Undefined to read the file. */
  standIn(path: string): Environment | undefined
  onRead(path: string, variables: Environment): void
  onUse(name: string, value: string | undefined): void
  /** A value in an env file has asked for the variable. */
  onNestedUse(name: string, value: string | undefined): void
}

export interface LoadSettings {
  /** The current directory: errors name the files in it without its path. */
  cwd: string
  /** With false, `$A` stays unchanged. */
  interpolate: boolean
  /** With false, relative paths stay unchanged. */
  resolvePaths: boolean
  home: string | undefined
  /** Reads standard input, for the file `-`. */
  stdin: () => Promise<string>
  /** Fetches a file that is not on this host, and returns the path of its copy. Undefined for others. */
  remote?: (path: string) => Promise<string | undefined>
  /** Called once for each variable that is used and not set. */
  onMissing: (name: string) => void
  /** Called if a value in an env file loses a part, perhaps several times with one sentence. */
  warn?: Warn
  variables?: VariableHooks
  /** Called for each relative path, with the absolute one that it becomes. */
  onRelativePath?: (written: string, absolute: string) => void
  /** Called for each bind whose source is relative, or begins with `~` or `$PWD`, with the absolute path that it becomes. */
  onLocalBind?: (written: string, source: string) => void
}

/** Where files are read: relative paths and variables have their meaning by it. */
interface Surroundings {
  folder: string
  environment: Environment
}

/** The services among which `extends` looks for one. */
interface ServiceSource {
  file: string
  where: Surroundings
  places: KeyPlaces
  services: Readonly<Record<string, Service>>
}

/** Reads Compose files with what they include and extend, and merges each into the ones before. */
export class ComposeLoader {
  private readonly mistakes: string[] = []
  private readonly missing = new Set<string>()
  /** The variables of the files that are included, for their secrets and configs. */
  readonly included = new Map<string, string>()
  private readonly parsed = new Map<string, Promise<YamlNode[]>>()
  private files = 0

  constructor(
    private readonly settings: LoadSettings,
    readonly locations = new KeyPlaces(),
  ) {}

  /** Throws `invalid` with all mistakes, each with file and line. */
  async load(files: readonly string[], surroundings: Surroundings): Promise<ComposeFile> {
    const merged = await this.merge(files, surroundings, [])
    if (this.mistakes.length > 0) throw invalid(Reader.listOf(this.mistakes))
    return merged
  }

  private async merge(
    files: readonly string[],
    where: Surroundings,
    includedBy: readonly string[],
  ): Promise<ComposeFile> {
    let merged: ComposeFile = {}
    for (const file of files) {
      for (const { include: included = [], ...rest } of await this.read(file, where, this.locations)) {
        for (const one of included)
          merged = composeFile.merge(merged, await this.include(one, where, [...includedBy, file]))
        const services = composeFile.merge(merged, rest).services ?? {}
        const bases = await this.basesOf({ services, file, where, places: this.locations })
        merged = withoutExtends(composeFile.merge(composeFile.merge(merged, { services: bases }), rest))
      }
    }
    return merged
  }

  /** The documents of a file. Their marks are still in them. */
  private async read(file: string, { folder, environment }: Surroundings, places: KeyPlaces): Promise<ComposeFile[]> {
    if (++this.files > filesMax) throw invalid(`${file}: more than ${filesMax} files are included or extended`)
    const { settings } = this
    const reader = new Reader({
      lookup: (name) => {
        settings.variables?.onUse(name, environment.get(name))
        return environment.get(name)
      },
      onMissing: (name) => {
        if (!this.missing.has(name)) settings.onMissing(name)
        this.missing.add(name)
      },
      interpolate: settings.interpolate,
      folder: settings.resolvePaths ? folder : undefined,
      home: settings.home,
      onRelativePath: settings.onRelativePath,
      onLocalBind: settings.onLocalBind,
    })
    const parsed = await this.parse(file)
    if (parsed.length > filesMax) throw invalid(`${file} has more than ${filesMax} YAML documents`)
    const documents = parsed.flatMap((document) => {
      if (!(document.value instanceof Map))
        throw invalid(
          `${document.file}:${document.line}: this is not a Compose file, which has keys such as "services:" at its top`,
        )
      places.record(document)
      return composeFile.read(document, reader.at('')) ?? []
    })
    this.mistakes.push(...reader.mistakes)
    return documents
  }

  /** The documents of a file, before their variables are replaced. Each file is read once. */
  parse(file: string): Promise<YamlNode[]> {
    const known = this.parsed.get(file)
    if (known) return known
    const { cwd, stdin } = this.settings
    const documents = (async () => parseYaml(displayPath(file, cwd), file === '-' ? await stdin() : readText(file)))()
    this.parsed.set(file, documents)
    return documents
  }

  /** The absolute path of a file, or of the copy of a remote one. */
  private async locate(path: string, { folder }: Surroundings): Promise<string> {
    return (await this.settings.remote?.(path)) ?? resolve(folder, path)
  }

  private async include(
    { path = [], env_file: envFiles, project_directory: directory }: NonNullable<ComposeFile['include']>[number],
    where: Surroundings,
    includedBy: readonly string[],
  ): Promise<ComposeFile> {
    const files = await Promise.all(path.map((one) => this.locate(one, where)))
    const [first] = files
    if (first === undefined) return {}
    const place = await this.findInclude(includedBy.at(-1) ?? '')
    if (includedBy.includes(first)) {
      const chain = [...includedBy, first].map((one) => displayPath(one, this.settings.cwd))
      throw invalid(`${place}: include cycle detected: ${chain.join(' includes ')}`)
    }
    const missing = files.find((one) => !existsSync(one))
    if (missing !== undefined) throw invalid(`${place}: include: ${this.describeMissing(missing)}`)
    const folder = directory === undefined ? dirname(first) : resolve(where.folder, directory)
    const environment = withEnvFiles(
      where.environment,
      envFiles === undefined
        ? defaultEnvFile(folder, this.settings.variables)
        : envFiles.filter((one) => one !== '/dev/null').map((one) => resolve(where.folder, one)),
      this.settings,
    )
    for (const [name, value] of environment) this.included.set(name, value)
    return this.merge(files, { folder, environment }, includedBy)
  }

  /** The `file:line` of a file's key `include`. */
  private async findInclude(file: string): Promise<string> {
    const document = (await this.parse(file)).find(({ keyLines }) => keyLines?.has('include'))
    return document ? `${document.file}:${lineOfKey(document, 'include')}` : file
  }

  private describeMissing(file: string): string {
    return `the file ${displayPath(file, this.settings.cwd)} does not exist`
  }

  /** For each service of a file, the one that it extends (`extends`). */
  private async basesOf(source: ServiceSource): Promise<Record<string, Service>> {
    const bases: Record<string, Service> = {}
    for (const name of Object.keys(source.services)) {
      const base = await this.baseOf(name, source, [])
      if (base) bases[name] = base
    }
    return bases
  }

  private async baseOf(name: string, source: ServiceSource, chain: readonly string[]): Promise<Service | undefined> {
    const extended = own(source.services, name)?.extends
    if (!extended) return undefined
    const { service: wanted = '', file: other } = extended
    const key = `services.${name}.extends`
    const describe = (message: string): string => source.places.prefix({ key, message: `${key}: ${message}` })
    const link = `${name} in ${displayPath(source.file, this.settings.cwd)}`
    const links = [...chain, link]
    if (chain.includes(link)) throw invalid(describe(`the services extend each other: ${links.join(' extends ')}`))
    if (links.length > extendsMax)
      throw invalid(`${links[0] ?? ''}: more than ${extendsMax} services extend one another`)
    const path = other === undefined ? undefined : await this.locate(other, source.where)
    if (path !== undefined && !existsSync(path)) throw invalid(describe(this.describeMissing(path)))
    const found = path === undefined ? source : await this.servicesOf(path, source.where)
    const base = own(found.services, wanted)
    if (!base) {
      this.mistakes.push(
        describe(`there is no service ${JSON.stringify(wanted)}${other === undefined ? '' : ` in ${other}`}`),
      )
      return undefined
    }
    source.places.inherit(name, wanted, found.places)
    const { extends: _, ...rest } = serviceShape.merge(await this.baseOf(wanted, found, links), base)
    return rest
  }

  private async servicesOf(file: string, { environment }: Surroundings): Promise<ServiceSource> {
    const where = { folder: dirname(file), environment }
    // Its services may have the names of the project's own.
    const places = new KeyPlaces()
    let merged: ComposeFile = {}
    for (const { include: _, ...document } of await this.read(file, where, places))
      merged = composeFile.merge(merged, document)
    return { file, where, places, services: merged.services ?? {} }
  }
}

function withoutExtends(file: ComposeFile): ComposeFile {
  const { services } = file
  if (!services) return file
  return {
    ...file,
    services: Object.fromEntries(Object.entries(services).map(([name, { extends: _, ...rest }]) => [name, rest])),
  }
}

/** A file's path as people give it. */
function displayPath(file: string, cwd: string): string {
  if (file === '-') return 'standard input'
  const path = relative(cwd, file)
  return path.startsWith('..') ? file : path
}

/** The text of a file. Throws `invalid` with its name. */
export function readText(file: string): string {
  try {
    return readTextFile(file)
  } catch (thrown) {
    if (errnoOf(thrown) === undefined) throw thrown
    throw invalid(
      `open ${file}: ${errnoOf(thrown) === 'ENOENT' ? 'no such file or directory' : messageOf(thrown)}`,
      thrown,
    )
  }
}

/** `.env` in a directory, if it is there or something stands in for it. */
export function defaultEnvFile(folder: string, variables?: VariableHooks): string[] {
  const file = resolve(folder, '.env')
  return statSync(file, { throwIfNoEntry: false })?.isFile() === true || variables?.standIn(file) ? [file] : []
}

/** The environment with the variables of files. Variables that are set already have priority. */
export function withEnvFiles(
  environment: Environment,
  files: readonly string[],
  { warn, variables }: Pick<LoadSettings, 'warn' | 'variables'>,
): Environment {
  const found = new Map<string, string>()
  const read = (file: string): Environment => {
    const own = new Map<string, string>()
    const lookup: Lookup = (name) => {
      const value = environment.get(name) ?? own.get(name) ?? found.get(name)
      if (value === undefined || (found.has(name) && !own.has(name))) variables?.onUse(name, value)
      variables?.onNestedUse(name, value)
      return value
    }
    parseEnvFile(readText(file), file, lookup, own, warn)
    variables?.onRead(file, own)
    return own
  }
  for (const file of files) for (const [name, value] of variables?.standIn(file) ?? read(file)) found.set(name, value)
  return new Map([...found, ...environment])
}
