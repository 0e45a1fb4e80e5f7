/*
 * Says in plain words why a file is no YAML. The library names the rule of the grammar that has failed, and often a line
 * before or after the one to correct. No sentence quotes a value, which may be a password.
 */
import type * as Yaml from 'yaml'
import type { SyntaxMistake, YamlFailure } from '#base/yaml-documents.js'
import { describeStrayBlank, strayBlank } from './stray-characters.js'

/** A line of the file, taken apart as far as that is possible without a parser. */
interface Line {
  number: number
  indent: number
  isItem: boolean
  key: string | undefined
  text: string
}

/** The patterns need only the start of a line, and some would be slow on a huge one. */
const lineCharactersMax = 1000
const keyPattern = `["']?([\\w./<-]{1,80})["']?`
const keyAtStart = new RegExp(`^\\s*(?:- +)?${keyPattern} *:(?:\\s|$)`)
const keyWithoutSpace = new RegExp(`^ *${keyPattern}:\\S`)
const strayInSyntax = new RegExp(`^ *(?:- *|${keyPattern} *:? *)?${strayBlank}`)

/** Lines that are a mistake wherever the parser has given up. No text of a key has them, because that is indented. */
const foreignLines: readonly [RegExp, string][] = [
  [/^(```|~~~)/, 'this line is a Markdown fence. Keep only the YAML between the fences'],
  [/^(<{7}|={7}|>{7})( |$)/, 'this line marks a conflict of git. Keep one of the versions, and delete the marks'],
  [/^<(!doctype|html)/i, 'this is a web page, not a Compose file. Download the raw file'],
]

export function explainSyntax(yaml: typeof Yaml, text: string, failure: YamlFailure): SyntaxMistake {
  const lines = text
    .split('\n')
    .flatMap((one, at) => (/^[ \t\r]*(#|$)/.test(one) ? [] : readLine(one.slice(0, lineCharactersMax), at + 1)))
  for (const line of lines)
    for (const [pattern, message] of foreignLines) if (pattern.test(line.text)) return { line: line.number, message }
  const indexAt = (offset: number): number => {
    const { line } = failure.lines.linePos(offset)
    return Math.max(
      0,
      lines.findLastIndex(({ number }) => number <= line),
    )
  }
  const [at, message, isIndentWrong] = findCause(yaml, text, failure, lines, indexAt)
  // The keys above a line whose indentation is wrong need not be those that it was meant for.
  const key = isIndentWrong ? lines[at]?.key : findPath(lines, at)
  return { line: lines[at]?.number ?? 1, message: key ? `${key}: ${message}` : message }
}

function readLine(text: string, number: number): Line {
  const isItem = /^\s*-(\s|$)/.test(text)
  return { number, indent: text.length - text.trimStart().length, isItem, key: keyAtStart.exec(text)?.[1], text }
}

/** As `services.web.ports`, by the indentation of the lines above. */
function findPath(lines: readonly Line[], at: number): string {
  const keys: string[] = []
  let depth = Infinity
  for (const { indent, isItem, key } of lines.slice(0, at + 1).reverse()) {
    // An item may stand right below its key.
    const own = indent + (isItem ? 0.5 : 0)
    if (own >= depth) continue
    if (key !== undefined && (!isItem || keys.length === 0)) keys.unshift(key)
    depth = own
  }
  return keys.join('.')
}

type Cause = [at: number, message: string, isIndentWrong?: boolean]

function findCause(
  yaml: typeof Yaml,
  text: string,
  failure: YamlFailure,
  lines: readonly Line[],
  indexAt: (offset: number) => number,
): Cause {
  const { code, offset } = failure
  const at = indexAt(offset)
  if (lines.slice(Math.max(0, at - 1), at + 2).some((one) => strayInSyntax.test(one.text))) {
    const first = lines.findIndex((one) => strayInSyntax.test(one.text))
    return [first, `the line ${describeStrayBlank(lines[first]?.text ?? '')}`, true]
  }
  if (code === 'TAB_AS_INDENT') return [at, 'the line is indented with a tab. Use spaces', true]
  if (code === 'BAD_DQ_ESCAPE')
    return [at, 'a backslash between double quotes begins an escape. Write it twice, or use single quotes']
  if (code === 'BAD_SCALAR_START') return [at, `a value that begins with ${text[offset]} needs quotes`]
  const enclosed = explainEnclosed(yaml, text, failure)
  if (enclosed) return [indexAt(enclosed.offset), enclosed.message]
  return explainLayout(lines, at) ?? [at, `this is not valid YAML (${failure.message})`]
}

/** A mistake in or right after quotes or brackets. */
function explainEnclosed(
  yaml: typeof Yaml,
  text: string,
  { document, offset }: YamlFailure,
): { offset: number; message: string } | undefined {
  let found: { offset: number; message: string } | undefined
  yaml.visit(document ?? null, (_, node) => {
    if (!yaml.isNode(node) || !node.range) return
    const [start, end] = node.range
    if (start > offset || (end < offset && text.slice(end, offset).trim() !== '')) return
    const source = text.slice(start, end).trimEnd()
    const isOnItsLine = !text.slice(end, offset).includes('\n')
    // A pair within a list in brackets is a mapping without brackets of its own.
    if (yaml.isCollection(node) && node.flow && /^[[{]/.test(source)) {
      const closer = yaml.isSeq(node) ? ']' : '}'
      if (!source.endsWith(closer)) found = { offset: start, message: `the ${source[0]} is not closed with ${closer}` }
      else if (offset < end)
        found = { offset, message: 'a comma is missing between the brackets, or a value needs quotes' }
      else if (isOnItsLine) found = { offset, message: `text follows the ${closer}. Put the whole value in quotes` }
    } else if (yaml.isScalar(node) && (node.type === 'QUOTE_DOUBLE' || node.type === 'QUOTE_SINGLE')) {
      const isOpen = source.length < 2 || source.at(-1) !== source[0]
      // The quote of a later value has closed one that spans lines.
      if (isOpen || (isOnItsLine && source.includes('\n')))
        found = { offset: start, message: `the quote ${source[0]} is not closed` }
      else if (isOnItsLine && offset >= end)
        found ??= { offset, message: 'text follows the closing quote. Put the whole value in quotes of the other kind' }
    }
  })
  return found
}

/** A mistake in the keys, items and indentation of lines. */
function explainLayout(lines: readonly Line[], at: number): Cause | undefined {
  const [line, next] = [lines[at], lines[at + 1]]
  if (!line) return undefined
  const { key, isItem, indent, text } = line
  if (key === undefined && !isItem) {
    const [, meant] = keyWithoutSpace.exec(text) ?? []
    if (meant !== undefined) return [at, `a space is missing after "${meant}:"`]
    return [at, 'the line is neither "key: value" nor "- item". Add its colon, or begin it with # if it is a comment']
  }
  const value =
    key === undefined
      ? ''
      : text
          .replace(keyAtStart, '')
          .replace(/(^|\s)#.*/s, '')
          .trim()
  const isPlain = /^[^"'[{&!|>*]/.test(value)
  if (isPlain && /:(\s|$)/.test(value)) return [at, 'a value with a colon before a space, or at its end, needs quotes']
  const sibling = lines.slice(0, at).findLast((one) => one.indent <= indent)
  const above = lines[at - 1]
  if (above && above.indent > indent && sibling?.indent !== indent)
    return [at, 'the line is indented differently from the lines above it. Line it up with those of its level', true]
  if (sibling?.indent === indent && sibling.isItem !== isItem && !/:\s*$/.test(sibling.text))
    return [at, 'items with "- " and keys are mixed. Use one of the two forms']
  const tooDeep = 'the line is indented further than the one above it, which already has a value. Line them up'
  if (isPlain && next && next.indent > indent + (isItem ? 2 : 0)) return [at + 1, tooDeep, true]
  return above && above.indent < indent && !/:\s*$/.test(above.text) ? [at, tooDeep, true] : undefined
}
