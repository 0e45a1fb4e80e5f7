import { escapeControls, textWidth } from '../../terminal-text.js'

export interface View {
  columns: number
  /** The stack that was asked for. */
  stack: string | undefined
  nowMs: number
  /** The last lines of the tasks that problems are about, by task. */
  logs?: ReadonlyMap<string, readonly string[]>
}

export const pad = (text: string, columns: number): string => text + ' '.repeat(Math.max(0, columns - textWidth(text)))

/** Wraps a text after a head, and indents the further lines as far. A command in quotes stays on one line, to be copied. */
export function wrapAfter(head: string, text: string, columns: number): string[] {
  const [first = '', ...words] = escapeControls(text).match(/(?:"[^"]*"|\S)+/g) ?? []
  const lines = [head + first]
  for (const word of words) {
    const longer = `${lines.at(-1)} ${word}`
    if (textWidth(longer) <= columns) lines[lines.length - 1] = longer
    else lines.push(' '.repeat(textWidth(head)) + word)
  }
  return lines
}

export const count = (number: number, noun: string): string => `${number} ${noun}${number === 1 ? '' : 's'}`
