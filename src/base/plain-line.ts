const escape = String.fromCharCode(27)
const bell = String.fromCharCode(7)
/** Control sequences: colours, movements, titles of windows and others. */
const sequences = new RegExp(
  `${escape}(?:\\[[0-?]*[ -/]*[@-~]|[\\]PX^_][^${bell}${escape}]*(?:${bell}|${escape}\\\\)|[ -/]*[0-~])`,
  'g',
)
/** A sequence whose end may follow. */
const openSequence = new RegExp(`${escape}(?:\\[[0-?]*[ -/]*|[\\]PX^_][^${bell}${escape}]*${escape}?|[ -/]*)$`)
/** Longer unfinished sequences are text. */
const openCharactersMax = 4096
export const controls = /[\p{Cc}\p{Zl}\p{Zp}\u200e\u200f\u202a-\u202e\u2066-\u2069]/gu

/**
 * One line of a program's output as text that changes nothing else on a terminal: without control sequences, tabs as
 * spaces, and after a carriage return only what replaced the text before.
 */
export function plainLine(line: string): string {
  const text = line.includes(escape) ? line.replace(sequences, '') : line
  const parts = text.split('\r').filter((part) => part !== '')
  return (parts.at(-1) ?? '').replaceAll('\t', '    ').replace(controls, '')
}

/** The length of the part that is complete: the rest starts a control sequence. */
export function completeLength(text: string): number {
  const open = openSequence.exec(text.slice(-openCharactersMax))
  return open ? text.length - open[0].length : text.length
}
