import { posix } from 'node:path'
import { invalid } from '#base/errors.js'
import { parseDuration } from '#base/values.js'
import type { HealthConfig } from '#model/engine-api/container.js'
import type { ImageConfig } from '#model/engine-api/image.js'
import { jsonList } from './json-list.js'
import { expand, ExpansionBudget, parsePairs, splitWords, type LookUp } from './words.js'

/** The parameters for parsing an instruction: the values of variables, and the escape character. */
export interface Surroundings {
  lookUp: LookUp
  escape: string
  budget: ExpansionBudget
}

type Change = (config: ImageConfig, rest: string, around: Surroundings) => void

/**
 * Applies the Dockerfile instructions of `docker import --change` and `docker commit --change` to a configuration. Each
 * string may have several lines. Variables come from the configuration's environment. Throws `invalid` for any other
 * instruction. The given configuration is not modified.
 */
export function applyChanges(config: ImageConfig, changes: readonly string[]): ImageConfig {
  let changed = config
  let hasCommand = false
  const budget = new ExpansionBudget()
  for (const line of changes.flatMap((change) => change.replace(/\\\r?\n/g, ' ').split('\n'))) {
    const text = line.trim()
    if (text === '' || text.startsWith('#')) continue
    const [, word, rest] = /^(\S+)\s*(.*)$/s.exec(text) as unknown as [string, string, string]
    const keyword = word.toUpperCase()
    if (!instructions[keyword]) throw invalid(`${word} is not a valid change command`)
    if (rest === '') throw invalid(`${keyword} requires at least one argument`)
    const environment = changed.Env ?? []
    changed = applyInstruction(changed, keyword, rest, {
      lookUp: (name) => variableOf(environment, name),
      escape: '\\',
      budget,
    })
    if (keyword === 'CMD') hasCommand = true
    // The command belonged to the old entrypoint.
    if (keyword === 'ENTRYPOINT' && !hasCommand) delete changed.Cmd
  }
  return structuredClone(changed)
}

/** Applies one instruction, whose keyword is in upper case. Throws `invalid`. */
export function applyInstruction(
  config: ImageConfig,
  keyword: string,
  rest: string,
  around: Surroundings,
): ImageConfig {
  const apply = instructions[keyword]
  if (!apply) throw invalid(`${keyword} does not change an image's configuration`)
  const changed = structuredClone(config)
  apply(changed, rest, around)
  return changed
}

/** Each variable is looked for among all others. Real images have some dozens. */
const variablesMax = 5000

const instructions: Record<string, Change> = {
  CMD: (config, rest) => {
    config.Cmd = command(config, rest)
    if (jsonList(rest)) delete config.ArgsEscaped
  },
  ENTRYPOINT: (config, rest) => void (config.Entrypoint = command(config, rest)),
  ENV: (config, rest, { lookUp, escape, budget }) => {
    for (const [name, value] of parsePairs('ENV', rest, lookUp, escape, budget)) {
      config.Env = withVariable(config.Env ?? [], name, value)
      if (config.Env.length > variablesMax)
        throw invalid(`the image has more than ${variablesMax} environment variables: keep the others in a file`)
    }
  },
  LABEL: (config, rest, { lookUp, escape, budget }) => {
    config.Labels = { ...config.Labels, ...Object.fromEntries(parsePairs('LABEL', rest, lookUp, escape, budget)) }
  },
  EXPOSE: (config, rest, around) => {
    const exposed = exposedPorts(words(rest, around))
    config.ExposedPorts = { ...config.ExposedPorts, ...Object.fromEntries(exposed.map((port) => [port, {}])) }
  },
  VOLUME: (config, rest, around) => {
    const paths =
      jsonList(rest)?.map((path) => expand(path, around.lookUp, around.escape, around.budget)) ?? words(rest, around)
    if (paths.some((path) => path.trim() === '')) throw invalid('VOLUME specified can not be an empty string')
    config.Volumes = { ...config.Volumes, ...Object.fromEntries(paths.map((path) => [path, {}])) }
  },
  USER: (config, rest, around) => void (config.User = words(rest, around).join(' ')),
  WORKDIR: (config, rest, around) => {
    config.WorkingDir = posix.resolve('/', config.WorkingDir ?? '', words(rest, around).join(' '))
  },
  STOPSIGNAL: (config, rest, around) => void (config.StopSignal = words(rest, around).join(' ')),
  SHELL: (config, rest) => {
    const list = jsonList(rest)
    if (!list || list.length === 0) throw invalid('SHELL requires the arguments to be in JSON form')
    config.Shell = list
  },
  ONBUILD: (config, rest) => void (config.OnBuild = [...(config.OnBuild ?? []), rest]),
  HEALTHCHECK: (config, rest) => void (config.Healthcheck = healthCheck(rest)),
}

/** A JSON list is run directly, and anything else by the shell. */
function command(config: ImageConfig, rest: string): string[] {
  return jsonList(rest) ?? [...(config.Shell ?? ['/bin/sh', '-c']), rest]
}

/** The value of a variable in an environment of `name=value`. */
export function variableOf(environment: readonly string[], name: string): string | undefined {
  const prefix = `${name}=`
  return environment.findLast((one) => one.startsWith(prefix))?.slice(prefix.length)
}

/** Sets a variable. An existing one keeps its position. */
export function withVariable(environment: readonly string[], name: string, value: string): string[] {
  const prefix = `${name}=`
  const entry = prefix + value
  const isSame = (one: string): boolean => one === name || one.startsWith(prefix)
  const at = environment.findIndex(isSame)
  if (at < 0) return [...environment, entry]
  return environment.with(at, entry).filter((one, n) => n <= at || !isSame(one))
}

function words(text: string, { lookUp, escape, budget }: Surroundings): string[] {
  return splitWords(text, escape).map((word) => expand(word, lookUp, escape, budget))
}

const portMax = 65_535
/** All ports of the three protocols. */
const exposedMax = 3 * (portMax + 1)

/** The ports of EXPOSE, each as `80/tcp`. A word may have several, as the value of a variable. Throws `invalid`. */
export function exposedPorts(words: readonly string[]): string[] {
  let count = 0
  return words
    .flatMap((word) => word.split(/\s+/).filter((one) => one !== ''))
    .flatMap((one) => {
      const range = ports(one)
      if ((count += range.length) > exposedMax)
        throw invalid(`EXPOSE has more than ${exposedMax} ports: remove repeated ranges`)
      return range
    })
}

function ports(text: string): string[] {
  // As in BuildKit, an address and port of the host before it have no meaning.
  const [, first, last, protocol = 'tcp'] = /^(?:[\d.:[\]a-f-]*:)?(\d+)(?:-(\d+))?(?:\/(\w+))?$/i.exec(text) ?? []
  const [from, to] = [Number(first), Number(last ?? first)]
  if (first === undefined || from > to || to > portMax || !['tcp', 'udp', 'sctp'].includes(protocol.toLowerCase())) {
    throw invalid(`Invalid containerPort: ${text}`)
  }
  return Array.from({ length: to - from + 1 }, (_, i) => `${from + i}/${protocol.toLowerCase()}`)
}

function healthCheck(rest: string): HealthConfig {
  const check: HealthConfig = {}
  let text = rest
  for (let flag = /^--([a-z-]+)=(\S+)\s*/.exec(text); flag; flag = /^--([a-z-]+)=(\S+)\s*/.exec(text)) {
    const [whole, name, value] = flag as unknown as [string, string, string]
    text = text.slice(whole.length)
    if (name === 'interval') check.Interval = duration(name, value)
    else if (name === 'timeout') check.Timeout = duration(name, value)
    else if (name === 'start-period') check.StartPeriod = duration(name, value)
    else if (name === 'start-interval') check.StartInterval = duration(name, value)
    else if (name === 'retries' && /^\d+$/.test(value)) check.Retries = Number(value)
    else throw invalid(`HEALTHCHECK: unknown flag or bad value: --${name}=${value}`)
  }
  const [, kind, body] = /^(\w+)\s*(.*)$/s.exec(text) ?? []
  if (kind?.toUpperCase() === 'NONE' && body === '') return { Test: ['NONE'] }
  if (kind?.toUpperCase() !== 'CMD' || !body) throw invalid('HEALTHCHECK: CMD with a command, or NONE, is expected')
  const list = jsonList(body)
  return { Test: list ? ['CMD', ...list] : ['CMD-SHELL', body], ...check }
}

function duration(flag: string, value: string): number {
  const ns = parseDuration(value)
  if (ns === undefined || ns < 0) throw invalid(`HEALTHCHECK: invalid duration for --${flag}: ${value}`)
  return ns
}
