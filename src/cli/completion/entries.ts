import type { FlagTable } from '#base/flags.js'
import { invalid } from '#base/errors.js'
import { type Noun, type Verb, verb } from '../command.js'
import { globalFlags } from '#client/config/contexts/endpoint.js'
import { bashScript, fishScript, zshScript } from './scripts.js'

/** A word that can follow others on the command line. */
export interface Entry {
  /** `skep container ls`. */
  path: string
  commands: readonly { name: string; summary: string }[]
  /** The command that lists the possible names (`service ls …`). Undefined if there is none. */
  listing: string | undefined
  flags: readonly { name: string; short: string | undefined; help: string; takesValue: boolean }[]
}

/** All commands of a tree, starting with the program itself. */
function entriesOf(program: string, commands: readonly (Verb | Noun)[], globals: FlagTable): Entry[] {
  return [entryOf(program, commands, globals), ...commands.flatMap((command) => entriesBelow(program, command))]
}

function entriesBelow(parent: string, command: Verb | Noun): Entry[] {
  return [command.name, ...command.aliases].flatMap((name) => {
    const path = `${parent} ${name}`
    if (command.kind === 'verb') return [entryOf(path, [], command.flags, listingOf(command, parent))]
    return [
      entryOf(path, command.commands, command.flags ?? {}),
      ...command.commands.flatMap((one) => entriesBelow(path, one)),
    ]
  })
}

/** The commands that list the objects named in usage lines. */
const listings: Readonly<Record<string, string>> = {
  CONFIG: 'config ls --format {{.Name}}',
  CONTAINER: 'ps -a --format {{.Names}}',
  CONTEXT: 'context ls -q',
  IMAGE: 'images --format {{.Repository}}:{{.Tag}}',
  NETWORK: 'network ls --format {{.Name}}',
  NODE: 'node ls --format {{.Hostname}}',
  SECRET: 'secret ls --format {{.Name}}',
  SERVICE: 'service ls --format {{.Name}}',
  STACK: 'stack ls --format {{.Name}}',
  VOLUME: 'volume ls -q',
}

/** The kind of object that a verb's first argument names. An object to `create` does not exist yet. */
function listingOf({ name, usage }: Verb, parent: string): string | undefined {
  const thing = /^\[?(?:self\|)?(?:SOURCE_)?([A-Z]+)(?![A-Z_:=])/.exec(usage)?.[1]
  // The services of a project are in its files.
  if (parent === 'skep compose') return thing === 'SERVICE' ? 'compose config --services' : undefined
  return thing === undefined || (name === 'create' && thing !== 'IMAGE') ? undefined : listings[thing]
}

function entryOf(path: string, commands: readonly (Verb | Noun)[], flags: FlagTable, listing?: string): Entry {
  return {
    path,
    listing,
    commands: commands.filter((command) => !command.hidden).map(({ name, summary }) => ({ name, summary })),
    flags: [
      ...Object.entries(flags)
        .filter(([, flag]) => !flag.hidden)
        .map(([name, flag]) => ({
          name,
          short: flag.short,
          help: flag.help.split('\n', 1)[0] ?? '',
          takesValue: flag.kind !== 'bool',
        })),
      { name: 'help', short: undefined, help: 'Print usage', takesValue: false },
    ],
  }
}

const scripts = { bash: bashScript, zsh: zshScript, fish: fishScript } as const

/** `skep completion`, made from the commands that it completes. */
export function completion(commands: () => readonly (Verb | Noun)[]): Verb {
  return verb({
    name: 'completion',
    summary: 'Generate the completion script for a shell',
    details:
      'Add `eval "$(skep completion bash)"` to ~/.bashrc, the same with zsh to ~/.zshrc, or `skep completion fish | source` to config.fish.',
    usage: 'bash|zsh|fish',
    minArgs: 1,
    flags: {},
    run({ context, args: [shell = ''] }) {
      const script = Object.entries(scripts).find(([name]) => name === shell)?.[1]
      if (!script) throw invalid(`no completion for "${shell}": bash, zsh and fish are known`)
      context.stdout.write(script(entriesOf('skep', commands(), globalFlags)))
      return Promise.resolve()
    },
  })
}
