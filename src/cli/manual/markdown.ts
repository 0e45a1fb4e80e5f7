import type { Noun } from '../command.js'
import type { Section } from '../root-help.js'
import { optionsOf, verbsOf, type ManualEntry, type ManualOption } from './pages.js'

const notice = '<!-- Made from the commands by `npm run docs`. -->\n'

/** The pages of `docs/cli` by file name: one for each noun, and an index with the commands that have none. */
export function markdownPages(sections: readonly Section[], globals: readonly ManualOption[]): Map<string, string> {
  const nouns = sections.flatMap(({ commands }) => commands.filter((one) => one.kind === 'noun'))
  const pages = new Map([['README.md', index(sections, globals)]])
  for (const noun of [...nouns].sort((a, b) => (a.name < b.name ? -1 : 1))) pages.set(`${noun.name}.md`, page(noun))
  return pages
}

function page(noun: Noun): string {
  const options = noun.flags ? `    skep ${noun.name} [OPTIONS] COMMAND\n\n${table(optionsOf(noun.flags))}\n\n` : ''
  return `${notice}\n# skep ${noun.name}\n\n${noun.summary}.\n\n${options}${verbsOf(noun).map(entry).join('\n')}`
}

function entry({ path, usage, summary, details, spellings, options }: ManualEntry): string {
  const parts = [`## ${path}`, summary.endsWith('.') ? summary : `${summary}.`, `    ${usage}`]
  if (details !== undefined) parts.push(details)
  if (spellings.length > 0) parts.push(`Also written ${spellings.map((words) => `\`${words}\``).join(', ')}.`)
  if (options.length > 0) parts.push(table(options))
  return `${parts.join('\n\n')}\n`
}

/** The page of skepd: its flags, and the keys of its configuration file that mean the same. */
export function daemonPage(options: readonly ManualOption[], keyOf: (flag: string) => string | undefined): string {
  const rows = options.map(({ words, help, defaultValue }) => {
    const key = keyOf(/--([\w-]+)/.exec(words)?.[1] ?? '')
    const standard = defaultValue && ` (default ${cell(defaultValue)})`
    return `| \`${words}\` | ${key === undefined ? '' : `\`${key}\``} | ${cell(help)}${standard} |`
  })
  return [
    notice,
    '# skepd\n',
    'The daemon of skep. Each flag can also stand in `/etc/skep/daemon.json`, under the key beside it.\n',
    '    skepd [OPTIONS]\n',
    '| option | key | meaning |',
    '| --- | --- | --- |',
    ...rows,
    '',
  ].join('\n')
}

function table(options: readonly ManualOption[]): string {
  const rows = options.map(
    ({ words, help, defaultValue }) =>
      `| \`${words}\` | ${cell(help)}${defaultValue && ` (default ${cell(defaultValue)})`} |`,
  )
  return ['| option | meaning |', '| --- | --- |', ...rows].join('\n')
}

/** Text within a row of a table. */
const cell = (text: string): string => text.replace(/[\\|<>*_`[\]]/g, '\\$&').replaceAll('\n', '<br>')

function index(sections: readonly Section[], globals: readonly ManualOption[]): string {
  const lists = sections.map(({ title, commands }) => {
    const rows = commands
      .filter(({ hidden }) => !hidden)
      .map(
        (command) =>
          `| ${link(command.name, command.kind === 'noun' ? command.name : homeOf(sections, command.name))} | ${cell(command.summary)} |`,
      )
    return [`## ${title}`, '', '| command | |', '| --- | --- |', ...rows, ''].join('\n')
  })
  const alone = sections
    .flatMap(({ commands }) => commands)
    .filter((command) => command.kind === 'verb' && homeOf(sections, command.name) === undefined)
    .flatMap((command) => verbsOf(command))
  return [
    notice,
    '# The command line\n',
    '    skep [OPTIONS] COMMAND\n',
    table(globals),
    '',
    ...lists,
    ...alone.map(entry),
  ].join('\n')
}

const link = (name: string, noun: string | undefined): string =>
  noun === undefined ? `[\`${name}\`](#skep-${name})` : `[\`${name}\`](${noun}.md)`

/** The noun that a command without one belongs to: `container` for `run`. */
function homeOf(sections: readonly Section[], name: string): string | undefined {
  const nouns = sections.flatMap(({ commands }) => commands.filter((one) => one.kind === 'noun'))
  return nouns.find(({ commands }) => commands.some((one) => one.kind === 'verb' && one.topLevel === name))?.name
}
