import { invalid } from '#base/errors.js'
import { flag, type FlagValues } from '#base/flags.js'
import { parseBool } from '#base/values.js'
import type { Context, OutputStream } from '../context.js'

/** The flags before a verb: `skep compose -f FILE up`. */
export const composeFlags = {
  'all-resources': flag.bool('Keep the networks, volumes, secrets and configs that no service refers to'),
  ansi: flag.string('When to use colors and cursor movement ("never", "always", "auto")', { default: 'auto' }),
  compatibility: flag.bool('Join the parts of container names with "_", as Compose 1 did'),
  'dry-run': flag.bool('Show what would happen, and change nothing'),
  'env-file': flag.list('Take variables from this file in place of .env'),
  file: flag.list('Compose file to use; repeat it to merge several', { short: 'f' }),
  'insecure-registry': flag.list('Registries of Compose files that are used without TLS', { hidden: true }),
  'no-ansi': flag.bool('Do not print ANSI control characters (DEPRECATED)', { hidden: true }),
  parallel: flag.int('How many operations may run at once (-1 for any number)'),
  profile: flag.list('Include the services of this profile'),
  progress: flag.string('How to show progress (auto, tty, plain, json, quiet)'),
  'project-directory': flag.string(
    'Directory that relative paths start from (default: that of the first Compose file)',
  ),
  'project-name': flag.string("What to call the project, in place of the file's or the directory's name", {
    short: 'p',
  }),
  verbose: flag.bool('Show more output', { hidden: true }),
  version: flag.bool('Print which version of Compose this command matches', { short: 'v', hidden: true }),
  workdir: flag.string('The old name of --project-directory', { hidden: true }),
} as const
export type ComposeFlags = FlagValues<typeof composeFlags>

const noFlags: ComposeFlags = {
  'all-resources': false,
  ansi: 'auto',
  compatibility: false,
  'dry-run': false,
  'env-file': [],
  file: [],
  'insecure-registry': [],
  'no-ansi': false,
  parallel: undefined,
  profile: [],
  progress: undefined,
  'project-directory': undefined,
  'project-name': undefined,
  verbose: false,
  version: false,
  workdir: undefined,
}

/** The flags of this command line, those that an environment variable stands for included. */
export function rootFlags({ nounFlags, environment }: Pick<Context, 'nounFlags' | 'environment'>): ComposeFlags {
  const flags = (nounFlags as ComposeFlags | undefined) ?? noFlags
  const listed = (environment['COMPOSE_ENV_FILES'] ?? '').split(',').filter((file) => file !== '')
  return {
    ...flags,
    'project-directory': flags['project-directory'] ?? flags.workdir,
    'env-file': flags['env-file'].length > 0 ? flags['env-file'] : listed,
  }
}

/** Whether a variable such as `COMPOSE_IGNORE_ORPHANS` is set to true. */
export function isOn(environment: NodeJS.ProcessEnv, name: string): boolean {
  return parseBool(environment[name] ?? '') ?? false
}

export function isDryRun(context: Context): boolean {
  return rootFlags(context)['dry-run']
}

function ansiMode(context: Context): string {
  const { ansi, 'no-ansi': none } = rootFlags(context)
  if (none || context.environment['NO_COLOR']) return 'never'
  return ansi === 'auto' ? (context.environment['COMPOSE_ANSI'] ?? ansi) : ansi
}

/** Whether output is coloured. */
export function hasColor(context: Context, out: OutputStream): boolean {
  const mode = ansiMode(context)
  return mode === 'always' || (mode !== 'never' && out.isTTY === true)
}

export type ProgressMode = 'tty' | 'plain' | 'json' | 'quiet'

/** How progress is shown. Throws `invalid` for an unknown kind, or one that contradicts `--ansi`. */
export function progressMode(context: Context): ProgressMode {
  const wanted = rootFlags(context).progress ?? context.environment['COMPOSE_PROGRESS'] ?? 'auto'
  const ansi = ansiMode(context)
  switch (wanted) {
    case '':
    case 'auto':
      return ansi !== 'never' && context.stderr.isTTY === true ? 'tty' : 'plain'
    case 'tty':
      if (ansi === 'never') throw invalid("can't use --progress tty while ANSI support is disabled")
      return wanted
    case 'plain':
      if (ansi === 'always') throw invalid("can't use --progress plain while ANSI support is forced")
      return wanted
    case 'json':
    case 'quiet':
      return wanted
    case 'none':
      return 'quiet'
    default:
      throw invalid(`unsupported --progress value ${JSON.stringify(wanted)}`)
  }
}
