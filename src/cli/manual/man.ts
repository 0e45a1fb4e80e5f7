import type { Noun, Verb } from '../command.js'
import { verbsOf, type ManualEntry, type ManualOption } from './pages.js'

/** Pages for `man`, by file name: `skep.1`, and one for each command such as `skep-service-create.1`. */
export function manPages(
  commands: readonly (Noun | Verb)[],
  globals: readonly ManualOption[],
  version: string,
): Map<string, string> {
  const entries = commands.flatMap((command) => verbsOf(command))
  const pages = new Map<string, string>()
  for (const entry of entries) {
    const name = entry.path.replaceAll(' ', '-')
    pages.set(`${name}.1`, page(name, entry, version))
  }
  const whole: ManualEntry = {
    path: 'skep',
    usage: 'skep [OPTIONS] COMMAND',
    summary: 'containers on one host, services in a swarm',
    details: undefined,
    spellings: [],
    options: globals,
  }
  const list = entries.map(({ path, summary }) => `.TP\n.B ${roff(path)}\n${roff(summary)}`)
  pages.set('skep.1', `${page('skep', whole, version)}.SH COMMANDS\n${list.join('\n')}\n`)
  return pages
}

/** The page of a daemon: its flags are keys of its configuration file too. */
export function daemonManPage(options: readonly ManualOption[], version: string): string {
  const entry: ManualEntry = {
    path: 'skepd',
    usage: 'skepd [OPTIONS]',
    summary: 'runs containers on this host and takes part in a swarm',
    details: undefined,
    spellings: [],
    options,
  }
  return page('skepd', entry, version, 8)
}

function page(name: string, entry: ManualEntry, version: string, section = 1): string {
  const { usage, summary, details, spellings, options } = entry
  const lines = [
    `.TH ${name.toUpperCase()} ${section} "" "skep ${roff(version)}"`,
    '.SH NAME',
    `${roff(name)} \\- ${roff(summary)}`,
    '.SH SYNOPSIS',
    roff(usage),
  ]
  if (details !== undefined) lines.push('.SH DESCRIPTION', roff(details))
  if (spellings.length > 0) lines.push('.SH ALIASES', roff(spellings.join(', ')))
  if (options.length > 0) lines.push('.SH OPTIONS', ...options.map(option))
  return `${lines.join('\n')}\n`
}

function option({ words, help, defaultValue }: ManualOption): string {
  return `.TP\n.B ${roff(words)}\n${roff(help)}${defaultValue && ` (default ${roff(defaultValue)})`}`
}

/** Text in roff: a backslash, a hyphen, and a point or quote at a line's begin have a meaning there. */
const roff = (text: string): string =>
  text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replace(/^(?=[.'])/gm, '\\&')
