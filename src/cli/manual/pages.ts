import { formatDefault, valueWord } from '#base/flag-help.js'
import type { FlagTable } from '#base/flags.js'
import type { Noun, Verb } from '../command.js'

/** One command as the manual shows it, on paper and on the terminal. */
export interface ManualEntry {
  /** `skep service create`. */
  path: string
  usage: string
  summary: string
  details: string | undefined
  /** Every way to write it, when there are several. */
  spellings: readonly string[]
  options: readonly ManualOption[]
}

export interface ManualOption {
  /** `-f, --filter filter`. */
  words: string
  help: string
  /** As the help page shows it; empty without one. */
  defaultValue: string
}

/** The verbs of a noun, the verbs of nouns below it included, by name. */
export function verbsOf(command: Noun | Verb, parent = 'skep'): ManualEntry[] {
  const path = `${parent} ${command.name}`
  if (command.kind === 'verb') return command.hidden ? [] : [entryOf(command, path)]
  return [...command.commands]
    .filter(({ hidden }) => !hidden)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((one) => verbsOf(one, path))
}

function entryOf(verb: Verb, path: string): ManualEntry {
  const options = optionsOf(verb.flags)
  return {
    path,
    usage: [path, options.length > 0 ? '[OPTIONS]' : '', verb.usage].filter((word) => word !== '').join(' '),
    summary: verb.summary,
    details: verb.details,
    spellings: verb.spellings.length > 1 ? verb.spellings.map((words) => `skep ${words}`) : [],
    options,
  }
}

export function optionsOf(flags: FlagTable): ManualOption[] {
  return Object.entries(flags)
    .filter(([, { hidden }]) => !hidden)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, flag]) => ({
      words: `${flag.short ? `-${flag.short}, ` : ''}--${name}${valueWord(flag)}`,
      help: flag.help,
      defaultValue: formatDefault(flag),
    }))
}
