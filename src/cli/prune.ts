import { createInterface } from 'node:readline'
import { flag } from '#base/flags.js'
import type { Context } from './context.js'
import { filterPair, filterValues } from './formatter.js'
import { configuredDefaults } from './options/configured.js'
import { humanSize } from '#base/byte-size.js'
import { escapeInLines } from './terminal-text.js'

/** The flags of every `prune`. `example` is a filter for that kind. */
export function pruneFlags(example: string) {
  return {
    // Check the filters before asking the user, because the question depends on them.
    filter: flag.list(`Remove only what matches, such as "${example}"`, { valueName: 'filter', check: filterPair }),
    force: flag.bool('Go ahead without asking', { short: 'f' }),
  } as const
}

/** The filters of a `prune`, with the filters of `config.json`. A flag for a label replaces its opposite there. */
export function pruneFilters(context: Context, options: readonly string[]): Record<string, string[]> {
  const opposite = (filter: string): string => filter.replace(/^label(!?)=/, (_, not) => (not ? 'label=' : 'label!='))
  const configured = configuredDefaults(context)?.pruneFilters ?? []
  return filterValues([...options, ...configured.filter((filter) => !options.includes(opposite(filter)))])
}

/** Warns and asks for confirmation. A refusal does not count as a failure. */
export function confirmWarning(context: Context, warning: string): Promise<boolean> {
  return askYesNo(context, `${warning}\nAre you sure you want to continue?`)
}

/** Asks the user. True only for y or yes, and false at the end of input. */
export async function askYesNo(context: Context, question: string): Promise<boolean> {
  context.stdout.write(`${question} [y/N] `)
  const lines = createInterface({ input: context.stdin })
  try {
    for await (const line of lines) return /^(y|yes)$/i.test(line.trim())
    return false
  } finally {
    lines.close()
  }
}

/** Prints what was removed, under a title, and the freed space. */
export function printPruned(
  context: Context,
  title: string,
  names: readonly string[] | null | undefined,
  bytes?: number,
): void {
  context.stdout.write(prunedText(title, names, bytes))
}

/** Prints what has become of the data of removed volumes. Scripts read stdout, which stays as Docker's. */
export function printRemovalNotes({ stderr }: Context, notes: readonly string[] = []): void {
  for (const note of notes) stderr.write(escapeInLines(`${note}\n`))
}

/** The text that `printPruned` prints. */
export function prunedText(title: string, names: readonly string[] | null | undefined, bytes?: number): string {
  const list = names && names.length > 0 ? `${title}:\n${names.map((name) => `${name}\n`).join('')}\n` : ''
  return bytes === undefined ? list : `${list}Total reclaimed space: ${humanSize(bytes)}\n`
}
