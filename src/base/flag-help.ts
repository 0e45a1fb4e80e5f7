import type { Flag, FlagTable } from './flags.js'
import { shortDuration } from './human-duration.js'

const valueNames: Record<Flag['kind'], string> = {
  bool: '',
  string: 'string',
  list: 'list',
  int: 'int',
  float: 'decimal',
  duration: 'duration',
  bytes: 'bytes',
}

/** The longest line of a help page, which fits a terminal of 80 columns. */
export const helpWidth = 79

/** The aligned list of flags for a help page, by name, in lines of at most `width` characters. */
export function flagHelp(flags: FlagTable, width = helpWidth): string {
  return flagRows(
    Object.entries(flags).sort(([a], [b]) => (a < b ? -1 : 1)),
    width,
  )
}

/** Formats the flags as `flagHelp` does, but keeps their order. */
export function flagRows(flags: readonly (readonly [string, Flag])[], width = helpWidth): string {
  const rows = flags
    .filter(([, spec]) => !spec.hidden)
    .map(([name, spec]) => {
      const left = `  ${spec.short ? `-${spec.short}, ` : '    '}--${name}${valueWord(spec)}`
      const standard = formatDefault(spec)
      return [left, `${spec.help}${standard && ` (default ${standard})`}`] as const
    })
  const indent = Math.max(0, ...rows.map(([left]) => left.length)) + 3
  return rows
    .map(([left, help]) => `${left.padEnd(indent)}${wrapText(help, width - indent).join(`\n${' '.repeat(indent)}`)}\n`)
    .join('')
}

/** A line may be this much longer if that avoids a line with a word or two, as in pflag. */
const slop = 5

/** The lines of a text, broken at spaces. */
export function wrapText(text: string, width: number): string[] {
  return text.split('\n').flatMap((paragraph) => {
    const lines: string[] = []
    let rest = paragraph
    while (rest.length >= width) {
      const at = rest.lastIndexOf(' ', width - slop - 1)
      if (at <= 0) break
      lines.push(rest.slice(0, at))
      rest = rest.slice(at + 1)
    }
    return [...lines, rest]
  })
}

/** The name of a flag's value in the help, after a space. Empty for a switch. */
export function valueWord({ valueName, kind }: Flag): string {
  const word = valueName ?? valueNames[kind]
  return word === '' ? '' : ` ${word}`
}

/** A flag's default as users write it. Empty if there is none to show. */
export function formatDefault(spec: Flag): string {
  if (!('default' in spec) || !spec.default) return spec.shownDefault ?? ''
  if (typeof spec.default === 'string') return `"${spec.default}"`
  return spec.kind === 'duration' ? shortDuration(Number(spec.default)) : String(spec.default)
}
