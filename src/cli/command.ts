import { commonFlags } from './common-flags.js'
import type { Context } from './context.js'
import { flagHelp, flagRows, helpWidth, wrapText } from '#base/flag-help.js'
import {
  parseFlags,
  UnknownFlagError,
  UsageError,
  type FlagTable,
  type FlagValues,
  type Interspersed,
} from '#base/flags.js'
import { unsupportedFlag } from './unsupported.js'
import { suggestion } from './suggest.js'

/** The parameters of a verb. */
export interface Invocation<T extends FlagTable> {
  context: Context
  args: string[]
  flags: FlagValues<T>
  given: ReadonlySet<string>
}

/** One verb: `skep service create`. */
export interface Verb {
  readonly kind: 'verb'
  readonly name: string
  readonly aliases: readonly string[]
  /** Its name without the noun: `ps` for `container ls`. */
  readonly topLevel: string | undefined
  /** All its names, for the help page: `container ls`, `container list`, `ps`. */
  readonly spellings: readonly string[]
  readonly summary: string
  /** Additional text for its help page. */
  readonly details: string | undefined
  /** The words after the flags in the usage line: `IMAGE [COMMAND] [ARG...]`. */
  readonly usage: string
  readonly minArgs: number
  readonly maxArgs: number
  readonly flags: FlagTable
  /** False: everything after the first argument belongs to the program that is run. */
  readonly interspersed: Interspersed
  readonly hidden: boolean
  invoke(context: Context, words: readonly string[], path: string): Promise<number>
}

/** A noun with its verbs: `skep service`. */
export interface Noun {
  readonly kind: 'noun'
  readonly name: string
  readonly summary: string
  readonly aliases: readonly string[]
  readonly commands: readonly (Verb | Noun)[]
  readonly hidden: boolean
  /** Flags between the noun and its verbs: `skep compose -f FILE up`. */
  readonly flags?: FlagTable
}

export interface VerbOptions<T extends FlagTable> {
  name: string
  aliases?: readonly string[]
  /** Its name without the noun, if it has one: `ps` for `container ls`. */
  topLevel?: string
  summary: string
  details?: string
  usage?: string
  minArgs?: number
  maxArgs?: number
  flags: T
  interspersed?: Interspersed
  hidden?: boolean
  /** Returns the exit code. 0 if it returns nothing. */
  run(invocation: Invocation<T>): Promise<number | void>
}

/** Declares a verb. */
export function verb<const T extends FlagTable>(options: VerbOptions<T>): Verb {
  const spec = {
    kind: 'verb' as const,
    name: options.name,
    aliases: options.aliases ?? [],
    topLevel: options.topLevel,
    spellings: [],
    summary: options.summary,
    details: options.details,
    usage: options.usage ?? '',
    minArgs: options.minArgs ?? 0,
    maxArgs: options.maxArgs ?? options.minArgs ?? 0,
    flags: options.flags,
    interspersed: options.interspersed ?? true,
    hidden: options.hidden ?? false,
  }
  return {
    ...spec,
    async invoke(context, words, path) {
      let parsed
      try {
        parsed = parseFlags(options.flags, words, spec.interspersed)
      } catch (thrown) {
        if (!(thrown instanceof UsageError)) throw thrown
        return refuseFlags(context, path, spec, thrown)
      }
      if (parsed.help) {
        context.stdout.write(verbHelp(path, this))
        return 0
      }
      const wrong = wrongArgs(path, spec, parsed.args.length)
      if (wrong) {
        const hint =
          spec.minArgs !== spec.maxArgs && parsed.args.length < spec.minArgs && spec.maxArgs === Infinity
            ? 'See'
            : 'Run'
        context.stderr.write(
          `skep: ${wrong}\n\n${usageLine(path, spec)}\n\n${hint} '${path} --help' for more information\n`,
        )
        return 1
      }
      context.args = parsed.args
      try {
        return (await options.run({ context, args: parsed.args, flags: parsed.values, given: parsed.given })) ?? 0
      } catch (thrown) {
        // Options that parse their own values (`--filter`) report errors like flags.
        if (!(thrown instanceof UsageError)) throw thrown
        return refuseFlags(context, path, spec, thrown)
      }
    },
  }
}

function refuseFlags(context: Context, path: string, spec: Pick<Verb, 'usage' | 'flags'>, why: UsageError): number {
  context.stderr.write(
    `${why.message}\n${flagSuggestion(why, spec.flags, path.replace(/^skep /, ''))}\n${usageLine(path, spec)}\n\nRun '${path} --help' for more information\n`,
  )
  return 125
}

/** Why docker's flag is not supported, or a similar flag for an unknown one. */
export function flagSuggestion(error: UsageError, flags: FlagTable, command = ''): string {
  if (!(error instanceof UnknownFlagError)) return ''
  const unknown = error.flagName
  const reason = unsupportedFlag(unknown, command)
  const isShort = unknown.length === 1
  if (reason !== undefined) return `\n${isShort ? '-' : '--'}${unknown} is not supported: ${reason}\n`
  if (isShort) return ''
  const shown = Object.entries(flags).flatMap(([name, { hidden }]) => (hidden ? [] : [name]))
  return suggestion(unknown, shown, '--')
}

/** Declares a noun. */
export function noun(
  name: string,
  summary: string,
  commands: readonly (Verb | Noun)[],
  aliases: readonly string[] = [],
): Noun {
  const own = commands.map((command) => (command.kind === 'noun' ? command : withSpellings(name, command)))
  return { kind: 'noun', name, summary, aliases, commands: own, hidden: false }
}

function withSpellings(noun: string, verb: Verb): Verb {
  const below = [verb.name, ...verb.aliases].map((word) => `${noun} ${word}`)
  return { ...verb, spellings: verb.topLevel === undefined ? below : [...below, verb.topLevel] }
}

/** Verbs that can be called without their noun (`skep ps`), under that name. */
export function topLevelVerbs(nouns: readonly Noun[]): Verb[] {
  return nouns.flatMap(({ commands }) => commands.flatMap((command) => atTopLevel(command)))
}

const atTopLevel = (command: Verb | Noun): Verb[] =>
  command.kind === 'verb' && command.topLevel !== undefined ? [{ ...command, name: command.topLevel, aliases: [] }] : []

/** A verb as `topLevelVerbs` lists it, taken from its own module. */
export const topLevelVerb = (noun: string, verb: Verb): Verb | undefined => atTopLevel(withSpellings(noun, verb))[0]

/** The command of that name or alias. */
export function commandNamed<C extends Verb | Noun>(commands: readonly C[], name: string): C | undefined {
  return commands.find((command) => command.name === name || command.aliases.includes(name))
}

function wrongArgs(
  path: string,
  { minArgs, maxArgs }: Pick<Verb, 'minArgs' | 'maxArgs'>,
  count: number,
): string | undefined {
  const plural = (n: number): string => `${n} argument${n === 1 ? '' : 's'}`
  if (count >= minArgs && count <= maxArgs) return undefined
  if (maxArgs === 0) return `'${path}' accepts no arguments`
  if (minArgs === maxArgs) return `'${path}' requires ${plural(minArgs)}`
  if (maxArgs === Infinity) return `'${path}' requires at least ${plural(minArgs)}`
  if (minArgs === 0) return `'${path}' requires at most ${plural(maxArgs)}`
  return `'${path}' requires at least ${minArgs} and at most ${plural(maxArgs)}`
}

function usageLine(path: string, spec: Pick<Verb, 'usage' | 'flags'>): string {
  const options = Object.values(spec.flags).some((one) => !one.hidden) ? ' [OPTIONS]' : ''
  return `Usage:  ${path}${options}${spec.usage === '' ? '' : ` ${spec.usage}`}`
}

function verbHelp(path: string, spec: Omit<Verb, 'invoke'>): string {
  const text = spec.details === undefined ? spec.summary : `${spec.summary}\n\n${spec.details}`
  let out = `${usageLine(path, spec)}\n\n${wrapText(text, helpWidth).join('\n')}\n`
  const [program = ''] = path.split(' ', 1)
  if (spec.spellings.length > 1)
    out += `\nAliases:\n  ${spec.spellings.map((words) => `${program} ${words}`).join(', ')}\n`
  return out + optionsHelp(spec.flags, commonFlags[spec.spellings[0] ?? spec.name]?.split(' ') ?? [])
}

function optionsHelp(flags: FlagTable, common: readonly string[]): string {
  const all = Object.entries(flags)
  const first = flagRows(common.flatMap((name) => all.filter(([one]) => one === name)))
  const rest = flagHelp(Object.fromEntries(all.filter(([name]) => !common.includes(name))))
  if (first === '') return rest && `\nOptions:\n${rest}`
  return `\nCommon Options:\n${first}\nOther Options:\n${rest}`
}

/** The help page of a noun. */
export function nounHelp(path: string, spec: Noun): string {
  const options = spec.flags ? `Options:\n${flagHelp(spec.flags)}\n` : ''
  return `Usage:  ${path}${spec.flags ? ' [OPTIONS]' : ''} COMMAND\n\n${spec.summary}\n\n${options}Commands:\n${commandList(spec.commands)}\nRun '${path} COMMAND --help' to see how a command is used.\n`
}

/** The aligned list of commands, by name unless they are `ordered` already. */
export function commandList(commands: readonly (Verb | Noun)[], width = 0, ordered = false): string {
  const shown = commands.filter((command) => !command.hidden)
  const column = Math.max(width, ...shown.map(({ name }) => name.length)) + 2
  const wrap = (summary: string): string => wrapText(summary, helpWidth - 2 - column).join(`\n  ${' '.repeat(column)}`)
  return (ordered ? shown : [...shown].sort((a, b) => (a.name < b.name ? -1 : 1)))
    .map(({ name, summary }) => `  ${name.padEnd(column)}${wrap(summary)}\n`)
    .join('')
}
