/** The parts of an instruction's line. */
export interface SplitInstruction {
  /** As written. */
  keyword: string
  /** The words that start with `--`, without quotes and escapes. */
  flags: string[]
  /** The rest, unchanged. */
  text: string
}

/** Splits a line as BuildKit does: flags end at the first word without `--`, or at a `--` alone. */
export function splitInstruction(line: string, escape: string): SplitInstruction {
  const [, keyword = '', rest = ''] = /^\s*(\S*)\s*(.*)$/s.exec(line) ?? []
  const flags: string[] = []
  let at = 0
  while (rest.startsWith('--', at)) {
    const { word, end } = flagAt(rest, at, escape)
    at = end
    while (/\s/.test(rest.charAt(at))) at++
    if (word === '--') break
    flags.push(word)
  }
  return { keyword, flags, text: rest.slice(at).trimEnd() }
}

function flagAt(text: string, start: number, escape: string): { word: string; end: number } {
  let word = ''
  let quote = ''
  let at = start
  for (; at < text.length; at++) {
    const char = text.charAt(at)
    if (quote === '' && /\s/.test(char)) break
    if (char === escape) word += text.charAt(++at)
    else if (char === quote) quote = ''
    else if (quote === '' && (char === '"' || char === "'")) quote = char
    else word += char
  }
  return { word, end: at }
}
