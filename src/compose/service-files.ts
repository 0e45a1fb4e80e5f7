import { existsSync } from 'node:fs'
import { invalid, kindOf, messageOf } from '#base/errors.js'
import { parseEnvFile, parseRawEnvFile, type Warn } from './dotenv.js'
import type { Lookup } from './interpolate.js'
import { mistakeAt } from './key-places.js'
import { readText, type Environment } from './load.js'
import type { Project } from './project.js'
import type { Service } from './specification.js'

/** The project with the contents of each service's `env_file` and `label_file`. Its own keys have priority. */
export function resolveServiceFiles(project: Project, warn?: Warn): Project {
  return {
    ...project,
    services: Object.fromEntries(
      Object.entries(project.services).map(([name, service]) => [
        name,
        withServiceFiles(name, service, project.environment, refuseIfRequired, warn),
      ]),
    ),
  }
}

/** Gives the variables that stand in for an `env_file` that does not exist, or throws. */
export type MissingEnvFile = (path: string, isRequired: boolean) => Readonly<Record<string, string>>

export const refuseIfRequired: MissingEnvFile = (path, isRequired) => {
  if (isRequired) throw invalid(`env file ${path} not found`)
  return {}
}

/** A service with the contents of its `env_file` and `label_file`. `onEnvFile` gets the variables that it takes from a file. */
export function withServiceFiles(
  key: string,
  { env_file: envFiles = [], label_file: labelFiles = [], ...service }: Service,
  environment: Environment,
  missingEnvFile = refuseIfRequired,
  warn?: Warn,
  onEnvFile?: (path: string, variables: Environment) => void,
): Service {
  const own = service.environment ?? {}
  const found = new Map<string, string>()
  const byFile = new Map<string, Environment>()
  const standIn: MissingEnvFile = (...file) => {
    try {
      return missingEnvFile(...file)
    } catch (thrown) {
      throw kindOf(thrown) === 'invalid' ? mistakeAt(`services.${key}.env_file`, messageOf(thrown), thrown) : thrown
    }
  }
  for (const { path = '', required = true, format } of envFiles) {
    const exists = existsSync(path)
    const read = new Map(exists ? [] : Object.entries(standIn(path, required)))
    const lookup = (name: string): string | undefined =>
      environment.get(name) ?? own[name] ?? read.get(name) ?? found.get(name)
    if (exists) parseServiceFile(path, format, lookup, read, warn)
    if (exists || read.size > 0) byFile.set(path, read)
    for (const [name, value] of read) found.set(name, value)
  }
  for (const [path, read] of byFile)
    onEnvFile?.(
      path,
      new Map([...read].filter(([name, value]) => !Object.hasOwn(own, name) && found.get(name) === value)),
    )
  const labels = new Map<string, string>()
  for (const path of labelFiles) {
    if (!existsSync(path)) throw mistakeAt(`services.${key}.label_file`, `label file ${path} not found`)
    parseEnvFile(readText(path), path, (name) => labels.get(name), labels, warn)
  }
  return {
    ...service,
    ...((found.size > 0 || service.environment) && { environment: { ...Object.fromEntries(found), ...own } }),
    ...((labels.size > 0 || service.labels) && { labels: { ...Object.fromEntries(labels), ...service.labels } }),
  }
}

function parseServiceFile(path: string, format = '', lookup: Lookup, into: Map<string, string>, warn?: Warn): void {
  const text = readText(path)
  if (format === 'raw') parseRawEnvFile(text, lookup, into)
  else if (format === '') parseEnvFile(text, path, lookup, into, warn)
  else throw invalid(`unsupported env_file format ${JSON.stringify(format)} for ${path}: use raw, or none`)
}
