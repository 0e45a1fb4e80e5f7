import { hostname } from 'node:os'
import { invalid, messageOf } from '#base/errors.js'
import { checkTemplate, type TemplateFields } from '#base/template/check.js'
import { standardFunctions } from '#base/template/functions.js'
import { compileTemplate } from '#base/template/template.js'
import { templateTime, timeFields } from '#base/template/time.js'
import type { LogOptions } from './options.js'
import { goPattern } from './pattern.js'

/** The information about a container in log messages. */
export interface LogContext {
  id: string
  /** Without the leading slash. */
  name: string
  imageRef: string
  imageId: string
  /** Program and arguments. */
  command: readonly string[]
  createdMs: number
  labels: Readonly<Record<string, string>>
  /** `KEY=value` each. */
  env: readonly string[]
}

const shortIdChars = 12

/** The fields of a tag: those that Docker documents, and the others of its `logger.Info`. */
const tagFields = {
  ID: ({ id }) => id.slice(0, shortIdChars),
  FullID: ({ id }) => id,
  Name: ({ name }) => name,
  ImageID: ({ imageId }) => imageId.replace(/^sha256:/, '').slice(0, shortIdChars),
  ImageFullID: ({ imageId }) => imageId,
  ImageName: ({ imageRef }) => imageRef,
  DaemonName: () => 'docker',
  Hostname: () => hostname(),
  Command: ({ command }) => command.join(' '),
  Config: (_context, options) => new Map(Object.entries(options)),
  ContainerID: ({ id }) => id,
  ContainerName: ({ name }) => `/${name}`,
  ContainerEntrypoint: ({ command }) => command[0] ?? '',
  ContainerArgs: ({ command }) => command.slice(1),
  ContainerImageID: ({ imageId }) => imageId,
  ContainerImageName: ({ imageRef }) => imageRef,
  ContainerCreated: ({ createdMs }) => templateTime(createdMs),
  ContainerLabels: ({ labels }) => new Map(Object.entries(labels)),
  ContainerEnv: ({ env }) => env,
  LogPath: () => '',
  // A method: `{{(.ExtraAttributes nil).tier}}`.
  ExtraAttributes: (context, options) => () => new Map(Object.entries(extraAttributes(context, options))),
} satisfies Readonly<Record<string, (context: LogContext, options: LogOptions) => unknown>>

/** The fields that have fields. Any name may follow a map, as in `{{.ContainerLabels.tier}}`. */
const innerFields: TemplateFields = { Config: 'map', ContainerLabels: 'map', ContainerCreated: timeFields }
const knownFields: TemplateFields = Object.fromEntries(
  Object.keys(tagFields).map((name) => [name, innerFields[name] ?? 'text']),
)

/** Throws `invalid` for a template that could never be filled in. */
export function checkTagTemplate(template: string): void {
  try {
    checkTemplate(template, { functions: Object.keys(standardFunctions), fields: knownFields })
  } catch (thrown) {
    throw invalid(`invalid value for tag: ${template}: ${messageOf(thrown)}`)
  }
}

const tags = new WeakMap<LogContext, { template: string; text: string }>()

/** The tag of a container's messages. By default its short id. */
export function tagOf(context: LogContext, options: LogOptions, standard = '{{.ID}}'): string {
  const template = options['tag'] || standard
  const known = tags.get(context)
  if (known?.template === template) return known.text
  const values = Object.fromEntries(
    Object.entries(tagFields).map(([name, valueOf]) => [name, valueOf(context, options)]),
  )
  const text = compileTemplate(template, { strictFields: true })(values)
  // Some drivers need it for every message.
  tags.set(context, { template, text })
  return text
}

/** Throws `invalid` if the tag cannot be filled in for this container, whose lines could then never be sent. */
export function requireTag(context: LogContext, driver: string, options: LogOptions): void {
  if (!options['tag'] || !['json-file', 'syslog', 'journald', 'gelf', 'fluentd'].includes(driver)) return
  try {
    tagOf(context, options)
  } catch (thrown) {
    throw invalid(`failed to initialize logging driver: tag ${options['tag']}: ${messageOf(thrown)}`, thrown)
  }
}

/** The attributes that `labels`, `labels-regex`, `env` and `env-regex` select. Later sources have priority. */
export function extraAttributes({ labels, env }: LogContext, options: LogOptions): Record<string, string> {
  const makeNameFilter = (list: string | undefined, pattern: string | undefined): ((name: string) => boolean) => {
    const names = new Set((list ?? '').split(',').filter((name) => name !== ''))
    const expression = pattern === undefined ? undefined : goPattern(pattern)
    return (name) => names.has(name) || (expression?.test(name) ?? false)
  }
  const label = makeNameFilter(options['labels'], options['labels-regex'])
  const variable = makeNameFilter(options['env'], options['env-regex'])
  const picked: [string, string][] = Object.entries(labels).filter(([name]) => label(name))
  for (const pair of env) {
    const at = pair.indexOf('=')
    if (at > 0 && variable(pair.slice(0, at))) picked.push([pair.slice(0, at), pair.slice(at + 1)])
  }
  return Object.fromEntries(picked)
}

/** The prefix of lines with `docker logs --details`: sorted `name=value` pairs, separated by commas. */
export function detailsText(context: LogContext, driver: string, options: LogOptions): string {
  const attributes = {
    ...extraAttributes(context, options),
    ...(driver === 'json-file' && options['tag'] !== undefined && { tag: tagOf(context, options) }),
  }
  const escape = (text: string): string => encodeURIComponent(text).replace(/%20/g, '+')
  return Object.entries(attributes)
    .map(([name, value]) => `${escape(name)}=${escape(value)}`)
    .sort()
    .join(',')
}
