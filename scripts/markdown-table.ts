/** The cells of a row, as Markdown. */
export type Row = readonly string[]

export function formatTable(header: Row, rows: readonly Row[]): string {
  return [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('')
}

/** The rows of all tables in a text, with their headers. */
export function parseRows(text: string): Row[] {
  return [...text.matchAll(/^\|(.*)\|$/gm)].map(([, cells = '']) => cells.split(/(?<!\\)\|/).map((cell) => cell.trim()))
}

/** A table whose last column people write on the page. Each row keeps what `previous` has there for its first cell. */
export function formatDescribedTable(header: Row, names: readonly string[], previous: string): string {
  const known = new Map(parseRows(previous).map(([name, description]) => [name, description]))
  return formatTable(
    header,
    names.map((name) => [name, known.get(name) ?? '']),
  )
}

/** The table that follows a comment which begins with `npm run docs`, or several tables with a heading each. */
export const generatedTable = /(?<=^<!-- `npm run docs` .*-->\n\n)(?:(?:\|.*\n)+|(?:\n?### .*\n\n(?:\|.*\n)+)+)/m
