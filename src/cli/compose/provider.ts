import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import { invalid, messageOf } from '#base/errors.js'
import type { Project } from '#compose/project.js'
import { service as serviceShape, type Service } from '#compose/specification.js'
import { exec, programConnection } from '#sys/exec.js'
import { isWindows } from '#sys/portable-files.js'
import type { Context } from '../context.js'
import { ExitError } from '../errors.js'
import { imageName } from './names.js'
import type { Report } from './report.js'

type Command = 'up' | 'stop' | 'down'

/** The abilities of a provider, by its command `metadata`. */
interface Metadata {
  description?: string
  up?: CommandMetadata
  down?: CommandMetadata
  stop?: CommandMetadata
}
interface CommandMetadata {
  parameters?: { name?: string; required?: boolean }[] | null
}

/** The variables that a provider gives to the services that depend on it. */
interface Variables {
  /** With the name of the provider's service before theirs. */
  own: Map<string, string>
  raw: Map<string, string>
}

/** The messages that a provider may send. */
const messageTypes = ['error', 'info', 'setenv', 'rawsetenv', 'debug', 'get-service-config']
const words: Readonly<Record<Command, readonly [begins: string, ends: string, fails: string]>> = {
  up: ['Creating', 'Created', 'create'],
  stop: ['Stopping', 'Stopped', 'stop'],
  down: ['Removing', 'Removed', 'remove'],
}

/**
 * Starts the services that programs outside of the engine provide (`provider`). Returns the project with the variables
 * that these give to the services that depend on them.
 */
export async function startProviders(context: Context, project: Project, report: Report): Promise<Project> {
  const found = await Promise.all(
    servicesWithProvider(project).map(
      async ([name]) => [name, await callProvider(context, project, name, 'up', report)] as const,
    ),
  )
  const variables = new Map(found)
  if (variables.size === 0) return project
  const services = Object.entries(project.services).map(([name, service]): [string, Service] => {
    const environment = new Map(Object.entries(service.environment ?? {}))
    for (const other of Object.keys(service.depends_on ?? {})) {
      const { own, raw } = variables.get(other) ?? { own: [], raw: [] }
      for (const [key, value] of own) environment.set(`${other.toUpperCase()}_${key}`, value)
      for (const [key, value] of raw) {
        if (environment.has(key) && environment.get(key) !== value)
          context.stderr.write(
            `WARNING: provider ${JSON.stringify(other)} overrides environment variable ${JSON.stringify(key)} in service ${JSON.stringify(name)}\n`,
          )
        environment.set(key, value)
      }
    }
    return [name, environment.size === 0 ? service : { ...service, environment: Object.fromEntries(environment) }]
  })
  return { ...project, services: Object.fromEntries(services) }
}

/** Stops or removes what providers have started. Without names, all of it. */
export async function endProviders(
  context: Context,
  project: Project | undefined,
  names: readonly string[],
  command: 'stop' | 'down',
  report: Report,
): Promise<void> {
  if (!project) return
  const wanted = servicesWithProvider(project).filter(([name]) => names.length === 0 || names.includes(name))
  await Promise.all(wanted.map(([name]) => callProvider(context, project, name, command, report)))
}

function servicesWithProvider({ services }: Project): [string, Service][] {
  return Object.entries(services).filter(([, { provider }]) => provider)
}

async function callProvider(
  context: Context,
  project: Project,
  name: string,
  command: Command,
  report: Report,
): Promise<Variables> {
  const variables: Variables = { own: new Map(), raw: new Map() }
  const service = project.services[name] ?? {}
  const { type = '', options = {} } = service.provider ?? {}
  if (context.nounFlags?.['dry-run'] === true) return variables
  const program = programOf(type, context.environment)
  const environment = {
    ...Object.fromEntries(project.environment),
    ...context.environment,
    // The shell or the project's .env may name another daemon than this command uses.
    DOCKER_HOST: context.host,
    COMPOSE_PROVIDER_MESSAGES: messageTypes.join(','),
  }
  const metadata = await metadataOf(program, environment)
  if (command === 'stop' && !metadata.stop) return variables
  const parameters = metadata[command]?.parameters ?? []
  const isDescribed = metadata.description !== undefined && metadata.description !== ''
  const missing = parameters.find((one) => one.required === true && !Object.hasOwn(options, one.name ?? ''))
  if (isDescribed && missing)
    throw invalid(
      `required parameter ${JSON.stringify(missing.name)} is missing from provider ${JSON.stringify(type)} definition`,
    )
  const given = Object.entries(options)
    .filter(([key]) => !isDescribed || parameters.some((one) => one.name === key))
    .flatMap(([key, values]) => values.map((value) => `--${key}=${value}`))
  const [begins, ends, fails] = words[command]
  report.show(name, begins)
  const connection = programConnection(
    program,
    ['compose', `--project-name=${project.name}`, command, ...given, name],
    { env: environment },
  )
  try {
    for await (const line of createInterface({ input: connection })) {
      const { type: kind = '', message = '' } = messageIn(line)
      const [key, value] = split(message)
      if (kind === 'error') throw new ExitError(1, message)
      else if (kind === 'info') report.show(name, message.split('\n')[0] ?? '')
      else if (kind === 'get-service-config') {
        const { build: _, ...config } = service
        const resolved = { ...config, image: imageName(project, name, service) }
        connection.write(`${JSON.stringify(serviceShape.write(resolved))}\n`)
      } else if ((kind === 'setenv' || kind === 'rawsetenv') && value !== undefined)
        (kind === 'setenv' ? variables.own : variables.raw).set(key, value)
      else if (kind !== 'debug') throw invalid(`invalid message from plugin: ${message || kind}`)
    }
  } catch (thrown) {
    report.show(name, 'Error', { failed: true, details: messageOf(thrown).split('\n')[0] ?? '' })
    throw thrown instanceof ExitError
      ? thrown
      : new ExitError(1, `failed to ${fails} service provider: ${messageOf(thrown)}`)
  } finally {
    connection.destroy()
  }
  report.show(name, ends)
  return variables
}

function split(text: string): [string, string | undefined] {
  const at = text.indexOf('=')
  return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + 1)]
}

function messageIn(line: string): { type?: string; message?: string } {
  try {
    return JSON.parse(line) as { type?: string; message?: string }
  } catch {
    throw invalid(`invalid message from plugin: ${line}`)
  }
}

/** A plugin of Docker's command line (`docker-TYPE`), or a program on the PATH. */
function programOf(type: string, environment: NodeJS.ProcessEnv): string {
  if (type === 'compose') throw invalid("'compose' is not a valid provider type")
  if (!/^[\w.-]+$/.test(type)) throw invalid(`${JSON.stringify(type)} is not the name of a provider`)
  const own = environment['DOCKER_CONFIG'] ?? join(environment['HOME'] ?? homedir(), '.docker')
  const folders = [
    join(own, 'cli-plugins'),
    ...['local/lib', 'local/libexec', 'lib', 'libexec'].map((name) => `/usr/${name}/docker/cli-plugins`),
  ]
  const found = [
    ...folders.map((folder) => join(folder, `docker-${type}`)),
    ...(environment['PATH'] ?? '').split(delimiter).flatMap((folder) => (folder === '' ? [] : join(folder, type))),
  ]
    .map((file) => (isWindows() ? `${file}.exe` : file))
    .find((file) => existsSync(file))
  if (found === undefined)
    throw invalid(`provider ${JSON.stringify(type)}: there is no program docker-${type} or ${type}`)
  return found
}

async function metadataOf(program: string, env: NodeJS.ProcessEnv): Promise<Metadata> {
  const { code, stdout } = await exec(program, ['compose', 'metadata'], { env })
  if (code !== 0) return {}
  try {
    return JSON.parse(stdout) as Metadata
  } catch {
    // Describing itself is optional.
    return {}
  }
}
