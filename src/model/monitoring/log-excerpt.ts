/* Chooses the lines of a failed task's log that its user gets to see. The guess only adds lines, and never hides the end. */
import { boundText } from '#base/bounded-text.js'
import { plainLine } from '#base/plain-line.js'

/** So many lines from the end of a log are searched. A database may print hundreds while it shuts down. */
export const searchedLinesMax = 500
const searchedCharactersMax = 1024 * 1024
export const lastLinesMax = 10
const errorsMax = 3
/** A line says what is wrong near its start. */
const errorLengthMax = 500

const earlierTitle = '--- errors before these lines:'

/** The level of a line, as JSON, logfmt, glog, and the formats of PostgreSQL, MySQL, nginx, Python and Java write it. */
function levelPattern(letter: string, words: string): RegExp {
  const [upper, any] = [words.toUpperCase(), `(?:${words}|${words.toUpperCase()})`]
  const forms = [
    `"s": ?"${letter}"`,
    `^${letter}\\d{4} `,
    `\\b(?:level|severity|levelname)"?[=:] ?"?${any}\\b`,
    `\\[(?:\\w+:)?${any}\\]`,
    `(?:^|[\\s[|])(?:${upper})(?:$|[\\s:\\]|])`,
    `^${any}:`,
  ]
  return new RegExp(forms.join('|'))
}

/** The most severe comes first. An exception ranks with a fatal error, because many programs end with nothing else. */
const severities = [
  [
    levelPattern('F', 'fatal|panic|critical|crit|emerg'),
    /^(?:Caused by: |Exception in thread \S+ )?[\w.$]*(?:Error|Exception)(?: \[\w+\])?(?::|$)/,
  ],
  [levelPattern('E', 'error|severe')],
]

/** Collects the end of a log, in bounded memory. */
export class LogEnd {
  private readonly decoder = new TextDecoder()
  private text = ''

  add(data: Uint8Array): void {
    this.text += this.decoder.decode(data, { stream: true })
    if (this.text.length > 2 * searchedCharactersMax) this.text = this.text.slice(-searchedCharactersMax)
  }

  get lines(): string[] {
    const text = this.text.trimEnd()
    return text === '' ? [] : text.split(/\r?\n/).slice(-searchedLinesMax)
  }
}

/**
 * Returns the last lines of a log, followed by its most severe earlier errors, because a long shutdown may have hidden the
 * cause. It adds none if the last lines have a more severe error.
 */
export function excerptLog(lines: readonly string[]): string[] {
  const [earlier, last] = [lines.slice(0, -lastLinesMax), lines.slice(-lastLinesMax)]
  for (const patterns of severities) {
    const isError = (line: string): boolean =>
      patterns.some((one) => one.test(plainLine(line.slice(0, errorLengthMax))))
    const errors = [...new Set(earlier.filter((line) => isError(line) && !last.includes(line)))]
    // The first error is often the cause of the others.
    const chosen = errors.length > errorsMax ? errors.toSpliced(1, errors.length - errorsMax) : errors
    if (chosen.length > 0) return [...last, earlierTitle, ...chosen.map((line) => boundText(line, errorLengthMax))]
    if (last.some(isError)) break
  }
  return last
}
