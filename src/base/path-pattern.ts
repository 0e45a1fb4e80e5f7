import { invalid } from './errors.js'

/** One step of a pattern: if the character (a code point, as in Go) matches, the next or the same step follows. */
interface Step {
  /** Whether it matches a character. */
  takes: (char: string) => boolean
  /** Whether it can match several. */
  again: boolean
  /** Whether it can match none. */
  skippable: boolean
  /** The character that must precede the next step: the slash at the end of `**`. */
  until?: '/'
  /** Set if it matches only this character. */
  literal?: string
}

const anyCharacter = (): boolean => true
const notSlash = (char: string): boolean => char !== '/'

/**
 * A pattern as in Go's `filepath.Match` and, with `**` for any directories, in Docker's `.dockerignore`
 * (github.com/moby/patternmatcher). All alternatives are followed at once, so the time depends only on the lengths,
 * whatever a user's pattern contains.
 */
export class PathPattern {
  private readonly steps: readonly Step[]
  /** Text that every match contains, which rules out most paths quickly. */
  private readonly required: string

  /** With `folders`, two stars match any number of directories. Throws `invalid` for an unclosed class. */
  constructor(pattern: string, folders: boolean) {
    this.steps = stepsOf(pattern, folders)
    const runs = this.steps
      .map(({ literal }) => literal ?? '\0')
      .join('')
      .split('\0')
    this.required = runs.reduce((longest, run) => (run.length > longest.length ? run : longest))
  }

  fits(path: string): boolean {
    return this.follow(path, false)
  }

  /** Whether it matches the path or a parent directory. */
  fitsOrAbove(path: string): boolean {
    return this.follow(path, true)
  }

  private follow(path: string, orAbove: boolean): boolean {
    if (!path.includes(this.required)) return false
    const { steps } = this
    let here = this.withSkipped(new Set([0]))
    let first = true
    for (const char of path) {
      if (orAbove && char === '/' && !first && here.has(steps.length)) return true
      const next = new Set<number>()
      const staying: number[] = []
      for (const index of here) {
        const step = steps[index]
        if (!step?.takes(char)) continue
        if (step.again) staying.push(index)
        if (step.until === undefined || step.until === char) next.add(index + 1)
      }
      here = this.withSkipped(next)
      for (const index of staying) here.add(index)
      if (here.size === 0) return false
      first = false
    }
    return here.has(steps.length)
  }

  /** Adds the steps that follow those which can match nothing. A set's iterator visits what is added, each once. */
  private withSkipped(positions: Set<number>): Set<number> {
    for (const index of positions) if (this.steps[index]?.skippable) positions.add(index + 1)
    return positions
  }
}

function stepsOf(text: string, folders: boolean): Step[] {
  const pattern = [...text]
  const steps: Step[] = []
  for (let i = 0; i < pattern.length; i++) {
    const char = pattern[i]
    if (char === '*') {
      if (!folders || pattern[i + 1] !== '*') {
        steps.push({ takes: notSlash, again: true, skippable: true })
        continue
      }
      // At the start and before plain text, `**` is any text: `**.pem` matches `key.pem`, but `**.p?m` does not.
      const isSuffix = i === 0 && /^\*\*[^/*?[\]\\][^*?[\]\\]*$/.test(text)
      i += pattern[i + 2] === '/' ? 2 : 1
      const isAnyText = isSuffix || i === pattern.length - 1
      steps.push({ takes: anyCharacter, again: true, skippable: true, ...(!isAnyText && { until: '/' }) })
    } else if (char === '?') steps.push({ takes: notSlash, again: false, skippable: false })
    else if (char === '[') {
      const end = classEnd(pattern, i)
      steps.push({ takes: classOf(pattern.slice(i + 1, end), pattern), again: false, skippable: false })
      i = end
    } else {
      const literal = char === '\\' && (folders || i + 1 < pattern.length) ? pattern[++i] : char
      if (literal === undefined) throw syntaxError(pattern)
      steps.push({ takes: (one) => one === literal, again: false, skippable: false, literal })
    }
  }
  return steps
}

/** The end of a class. A bracket at its start is one of its characters. */
function classEnd(pattern: readonly string[], start: number): number {
  let at = start + 1
  if (pattern[at] === '^') at++
  if (pattern[at] === ']') at++
  for (; at < pattern.length; at++) {
    if (pattern[at] === ']') return at
    if (pattern[at] === '\\') at++
  }
  throw syntaxError(pattern)
}

function syntaxError(pattern: readonly string[]): Error {
  return invalid(`syntax error in pattern ${JSON.stringify(pattern.join(''))}`)
}

function classOf(inside: readonly string[], pattern: readonly string[]): (char: string) => boolean {
  const negated = inside[0] === '^'
  const ranges: [number, number][] = []
  const chars = [
    ...inside
      .slice(negated ? 1 : 0)
      .join('')
      .matchAll(/\\(.)|([^\\])/gsu),
  ].map(([, escaped, plain]) => ({ char: (escaped ?? plain) as string, plain: escaped === undefined }))
  for (let i = 0; i < chars.length; i++) {
    const from = codeOf(chars[i]?.char)
    const dash = chars[i + 1]
    const to = dash?.char === '-' && dash.plain && i + 2 < chars.length ? codeOf(chars[i + 2]?.char) : undefined
    if (to !== undefined) i += 2
    if (to !== undefined && to < from) throw syntaxError(pattern)
    ranges.push([from, to ?? from])
  }
  return (char) => ranges.some(([from, to]) => from <= codeOf(char) && codeOf(char) <= to) !== negated
}

function codeOf(char = ''): number {
  return char.codePointAt(0) ?? 0
}

/**
 * The rules in the text of a `.dockerignore`, with clean relative paths (github.com/moby/patternmatcher, ignorefile). Only a
 * `#` in the first column begins a comment.
 */
export function ignoreLines(text: string): string[] {
  return text
    .split('\n')
    .filter((line) => !line.startsWith('#'))
    .map(cleanRule)
    .filter((rule) => !/^!?\.$|^$/.test(rule))
}

/** The rules of a `.dockerignore`. The last one that matches a path or a parent directory counts. */
export class IgnoreRules {
  private readonly rules: { pattern: PathPattern; ignores: boolean }[]

  /** Parses the lines, without comments and empty ones. Throws `invalid`. */
  constructor(lines: readonly string[]) {
    this.rules = lines.map((line) => {
      const rule = cleanRule(line)
      if (rule === '!') throw invalid('illegal exclusion pattern: "!"')
      const kept = rule.startsWith('!')
      return { pattern: new PathPattern(kept ? rule.slice(1) : rule, true), ignores: !kept }
    })
  }

  /** `path` has no leading slash. */
  ignores(path: string): boolean {
    return this.rules.findLast(({ pattern }) => pattern.fitsOrAbove(path))?.ignores ?? false
  }
}

/** Cleans a rule's path like Go's `filepath.Clean`, and removes a leading slash. The root becomes `.`. */
function cleanRule(line: string): string {
  const rule = line.trim()
  const mark = rule.startsWith('!') ? '!' : ''
  const path = rule.slice(mark.length).trim()
  if (path === '') return mark
  const parts: string[] = []
  for (const part of path.split('/')) {
    if (part === '' || part === '.') continue
    if (part !== '..') parts.push(part)
    else if (parts.length > 0 && parts.at(-1) !== '..') parts.pop()
    else if (!path.startsWith('/')) parts.push(part)
  }
  return `${mark}${parts.join('/') || '.'}`
}
