import { currentRelease } from '#model/release.js'

/** The cells of a row, as Markdown. */
export type Row = readonly string[]

export function formatTable(header: Row, rows: readonly Row[]): string {
  return [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('')
}

/** The rows of all tables in a text, with their headers. */
export function parseRows(text: string): Row[] {
  return [...text.matchAll(/^\|(.*)\|$/gm)].map(([, cells = '']) => cells.split(/(?<!\\)\|/).map((cell) => cell.trim()))
}

/**
 * A table with a last column for the release that brought each row. The source does not record that, so the page does: a
 * row keeps the release that `previous` has for its first cell, and a new row gets the current one. A row that is shorter
 * than the header keeps its other cells in the same way, and people write those on the page.
 */
export function formatReleaseTable(header: Row, rows: readonly Row[], previous: string): string {
  const known = new Map(parseRows(previous).map((row) => [row[0], row]))
  const completed = rows.map((row) => {
    const old = known.get(row[0]) ?? []
    return [...header.map((_, at) => row[at] ?? old[at] ?? ''), old.at(-1) ?? currentRelease]
  })
  return formatTable([...header, 'since'], completed)
}

/** The table that follows a comment which begins with `npm run docs`, or several tables with a heading each. */
export const generatedTable = /(?<=^<!-- `npm run docs` .*-->\n\n)(?:(?:\|.*\n)+|(?:\n?### .*\n\n(?:\|.*\n)+)+)/m
