import { controls } from '#base/plain-line.js'

const namedEscapes: Readonly<Record<string, string>> = {
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
}

/**
 * A text from elsewhere, such as a label or a file's name, with its control characters written as in Go's strings
 * (`\n`, `\x1b`), so that a terminal shows them instead of obeying them. The characters in `kept` stay.
 */
export function escapeControls(text: string, kept = ''): string {
  return text.replace(controls, (character) => {
    if (kept.includes(character)) return character
    const hex = character.charCodeAt(0).toString(16)
    return namedEscapes[character] ?? (character < '\x80' ? `\\x${hex.padStart(2, '0')}` : `\\u${hex.padStart(4, '0')}`)
  })
}

/** Escapes the control characters of a page or a message, except for those that lay it out. */
export function escapeInLines(text: string): string {
  return escapeControls(text.replaceAll('\r\n', '\n'), '\n\t')
}

/** A text in quotes, as Go's `strconv.Quote` writes it. */
export function goQuote(text: string): string {
  return `"${escapeControls(text.replace(/["\\]/g, '\\$&'))}"`
}

/** East Asian wide characters and emoji, which take two columns. */
const wide =
  /[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\ua960-\ua97f\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6\u{1f300}-\u{1f64f}\u{1f680}-\u{1f6ff}\u{1f900}-\u{1f9ff}\u{1fa70}-\u{1faff}\u{20000}-\u{3fffd}]|\p{Emoji_Presentation}/u
/** Characters that are drawn over the one before. */
const combining = /[\p{Mn}\p{Me}\p{Cf}]/u

function columnsOf(character: string): number {
  if (character < '\u0300') return 1
  return combining.test(character) ? 0 : wide.test(character) ? 2 : 1
}

/** The columns that a text without control characters takes. */
export function textWidth(text: string): number {
  let width = 0
  for (const character of text) width += columnsOf(character)
  return width
}

/** The start of a text that fits into so many columns. */
export function fitToColumns(text: string, columns: number): string {
  let width = 0
  let length = 0
  for (const character of text) {
    width += columnsOf(character)
    if (width > columns) return text.slice(0, length)
    length += character.length
  }
  return text
}

/** The rows that a line without control characters fills on a terminal of so many columns. */
export function splitIntoRows(line: string, columns: number): string[] {
  const rows: string[] = []
  let rest = line
  do {
    // Each row takes a character, even if that is wider than the terminal.
    const row = fitToColumns(rest, Math.max(2, columns))
    rows.push(row)
    rest = rest.slice(row.length)
  } while (rest !== '')
  return rows
}
