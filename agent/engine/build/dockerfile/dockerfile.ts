import { invalid } from '#base/errors.js'
import { logicalLines, parseError, type Heredoc, type LogicalLine } from './logical-lines.js'
import { similarWordHint } from './similar-word.js'
import { splitInstruction } from './split-instruction.js'

/** One instruction on one line. */
export interface Instruction extends Pick<LogicalLine, 'comments' | 'emptyLineBefore'> {
  /** In upper case. */
  keyword: string
  /** The keyword as written. */
  word: string
  /** `--name=value`. A switch is `true` or `false`. Repeatable flags are separate. */
  flags: ReadonlyMap<string, string>
  /** The values of `--mount`. */
  mounts: readonly string[]
  /** The values of `--device`. */
  devices: readonly string[]
  /** The values of `--exclude`. */
  excludes: readonly string[]
  /** Everything after the flags. */
  text: string
  heredocs: readonly Heredoc[]
  /** The number of its first line, starting with 1. */
  line: number
  /** The number of its last line. */
  lastLine: number
  /** Its text in the progress. */
  original: string
}

export interface Stage {
  index: number
  name?: string
  /** The text after FROM, with variables. */
  base: string
  platform?: string
  from: Instruction
  instructions: Instruction[]
}

export interface Dockerfile {
  /** ARGs before the first FROM. */
  globals: Instruction[]
  stages: Stage[]
  /** The escape character. */
  escape: string
  /** The value of `# check=`, with options for the linter. */
  check?: string
}

const flagsAllowed: Record<string, readonly string[]> = {
  ADD: ['chown', 'chmod', 'link', 'checksum', 'keep-git-dir', 'exclude', 'unpack'],
  ARG: [],
  CMD: [],
  COPY: ['from', 'chown', 'chmod', 'link', 'parents', 'exclude'],
  ENTRYPOINT: [],
  ENV: ['unset'],
  EXPOSE: [],
  FROM: ['platform', 'reset'],
  HEALTHCHECK: ['interval', 'timeout', 'start-period', 'start-interval', 'retries'],
  LABEL: ['unset'],
  MAINTAINER: [],
  ONBUILD: [],
  RUN: ['network', 'mount', 'security', 'device'],
  SHELL: [],
  STOPSIGNAL: [],
  USER: [],
  VOLUME: ['unset'],
  WORKDIR: [],
}
const switches = new Set(['link', 'parents', 'keep-git-dir', 'unpack', 'unset'])
const directives = new Set(['syntax', 'escape', 'check'])

const instructionsMax = 10_000
const directivesCharactersMax = 64 * 1024
const dockerfileCharactersMax = 8 * 1024 * 1024

/** Parses a Dockerfile. Throws `invalid` with the line of a mistake. */
export function parseDockerfile(text: string): Dockerfile {
  if (text.length > dockerfileCharactersMax)
    throw invalid(`the Dockerfile is longer than ${dockerfileCharactersMax} characters`)
  const globals: Instruction[] = []
  const stages: Stage[] = []
  const directives = directivesOf(text)
  const escape = directives.get('escape') ?? '\\'
  const lines = logicalLines(text, escape, directives.size)
  if (lines.length > instructionsMax) throw invalid(`the Dockerfile has more than ${instructionsMax} instructions`)
  if (lines.length === 0)
    throw invalid(text === '' ? 'the Dockerfile cannot be empty' : 'dockerfile parse error: file with no instructions')
  for (const one of lines) {
    const instruction = convert(one, escape)
    const { keyword, line } = instruction
    if (keyword === 'FROM') {
      stages.push(stageOf(instruction, stages))
      continue
    }
    const stage = stages.at(-1)
    if (stage) stage.instructions.push(instruction)
    else if (keyword === 'ARG') globals.push(instruction)
    else throw parseError(line, `no build stage in current context: ${keyword} stands before the first FROM`)
  }
  if (stages.length === 0) throw invalid('dockerfile parse error: no build stage: a FROM instruction is needed')
  const check = directives.get('check')
  return { globals, stages, escape, ...(check !== undefined && { check }) }
}

/** Parses an instruction from an image's ONBUILD. */
export function parseTrigger(text: string): Instruction {
  const trigger = parseDockerfile(`FROM scratch\n${text}`).stages[0]?.instructions[0]
  if (!trigger) throw invalid(`the image's ONBUILD trigger ${JSON.stringify(text)} cannot be read`)
  return trigger
}

/** The directives by name, one a line. `# syntax=` selects another program, and counts as a comment here. */
function directivesOf(text: string): Map<string, string> {
  const found = new Map<string, string>()
  for (const [at, line] of text.slice(0, directivesCharactersMax).split('\n').entries()) {
    const [, word = '', rest = ''] = /^\s*#\s*([a-z][a-z0-9]*)\s*=(.*)/i.exec(line) ?? []
    const [name, value] = [word.toLowerCase(), rest.trim()]
    // Directives stand before anything else.
    if (!directives.has(name) || value === '') break
    if (found.has(name)) throw parseError(at + 1, `only one ${name} parser directive can be used`)
    if (name === 'escape' && value !== '\\' && value !== '`')
      throw parseError(at + 1, `invalid escape token '${value}' does not match \` or \\`)
    found.set(name, value)
  }
  return found
}

function convert(logical: LogicalLine, escape: string): Instruction {
  const { text: whole, line, lastLine, heredocs, comments, emptyLineBefore } = logical
  const { keyword: word, flags: given, text } = splitInstruction(whole, escape)
  const keyword = word.toUpperCase()
  const allowed = Object.hasOwn(flagsAllowed, keyword) ? flagsAllowed[keyword] : undefined
  if (!allowed)
    throw parseError(line, `unknown instruction: ${word}${similarWordHint(keyword, Object.keys(flagsAllowed))}`)
  if (text === '') throw parseError(line, `${keyword} requires at least one argument`)
  const flags = new Map<string, string>()
  const lists: Record<string, string[]> = { mount: [], exclude: [], device: [] }
  for (const flag of given) {
    const equals = flag.indexOf('=')
    const name = flag.slice(2, equals < 0 ? undefined : equals)
    if (!allowed.includes(name)) throw parseError(line, `unknown flag: --${name}`)
    const value = valueOf(name, equals < 0 ? undefined : flag.slice(equals + 1), line)
    if (lists[name]) lists[name].push(value)
    else if (name === 'reset') flags.set(name, [flags.get(name) ?? [], value].flat().join(','))
    else if (flags.has(name)) throw parseError(line, `duplicate flag specified: --${name}`)
    else flags.set(name, value)
  }
  // ONBUILD keeps its trigger as text, including here-documents.
  const kept =
    keyword === 'ONBUILD' && heredocs.length > 0
      ? `${text}\n${heredocs.map(({ name, content }) => `${content}${name}`).join('\n')}`
      : text
  return {
    keyword,
    word,
    comments,
    ...(emptyLineBefore !== undefined && { emptyLineBefore }),
    flags,
    mounts: lists['mount'] ?? [],
    devices: lists['device'] ?? [],
    excludes: lists['exclude'] ?? [],
    text: kept,
    heredocs,
    line,
    lastLine,
    original: [keyword, ...given, text].join(' '),
  }
}

/** A switch without a value is on. */
function valueOf(name: string, value: string | undefined, line: number): string {
  if (!switches.has(name)) {
    if (value === undefined) throw parseError(line, `missing a value on flag: --${name}`)
    return value
  }
  if (value === '') throw parseError(line, `missing a value on flag: --${name}`)
  const state = (value ?? 'true').toLowerCase()
  if (state !== 'true' && state !== 'false')
    throw parseError(line, `expecting boolean value for flag --${name}, not: ${value ?? ''}`)
  return state
}

function stageOf(from: Instruction, earlier: Stage[]): Stage {
  const words = from.text.split(/\s+/)
  const [base = '', as, name] = words
  if (words.length !== 1 && (words.length !== 3 || as?.toLowerCase() !== 'as')) {
    throw parseError(from.line, 'FROM requires either one or three arguments: FROM <source> [AS <name>]')
  }
  const stageName = name?.toLowerCase()
  if (stageName !== undefined && !/^[a-z][a-z0-9-_.]*$/.test(stageName)) {
    throw parseError(
      from.line,
      `invalid name for build stage: "${name ?? ''}", name can't start with a number or contain symbols`,
    )
  }
  const platform = from.flags.get('platform')
  return {
    index: earlier.length,
    base,
    from,
    instructions: [],
    ...(stageName !== undefined && { name: stageName }),
    ...(platform && { platform }),
  }
}
