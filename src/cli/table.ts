import { escapeControls } from './terminal-text.js'

/** A table of texts from elsewhere, with their control characters escaped. */
export function renderTable(rows: readonly (readonly string[])[], widthMin?: number): string {
  return alignColumns(
    rows.map((row) => row.map((cell) => escapeControls(cell))),
    widthMin,
  )
}

/** Aligns columns as Go's tabwriter does for Docker: at least `widthMin` wide, with three spaces between them. */
export function alignColumns(rows: readonly (readonly string[])[], widthMin = 10): string {
  const widths: number[] = []
  for (const row of rows) {
    row.forEach((cell, column) => {
      if (column < row.length - 1) widths[column] = Math.max(widths[column] ?? 0, widthMin, displayWidth(cell) + 3)
    })
  }
  return rows
    .map((row) =>
      row
        .map((cell, column) =>
          column === row.length - 1 ? cell : cell + ' '.repeat((widths[column] ?? 0) - displayWidth(cell)),
        )
        .join('')
        .concat('\n'),
    )
    .join('')
}

/** The columns that a text takes on a terminal, without colour codes. */
function displayWidth(text: string): number {
  return [...text.replace(colourCodes, '')].length
}
const colourCodes = new RegExp(`${String.fromCharCode(27)}\\[[0-9;]*m`, 'g')

/** Compares names by character, and numbers in them by value: `web2` before `web10`. */
export function naturalOrder(a: string, b: string): number {
  const parts = (text: string): string[] => text.match(/\d+|\D+/g) ?? []
  const left = parts(a)
  const right = parts(b)
  for (let i = 0; i < Math.min(left.length, right.length); i++) {
    const x = left[i] as string
    const y = right[i] as string
    if (x === y) continue
    if (/^\d/.test(x) && /^\d/.test(y) && Number(x) !== Number(y)) return Number(x) - Number(y)
    return x < y ? -1 : 1
  }
  return left.length - right.length
}
