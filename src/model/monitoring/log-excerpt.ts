/* Chooses the lines of a failed task's log that its user gets to see. The guess only adds lines, and never hides the end. */
import { plainLine } from '#base/plain-line.js'

/** So many lines from the end of a log are searched. A database may print hundreds while it shuts down. */
export const searchedLinesMax = 500
const searchedCharactersMax = 1024 * 1024
export const lastLinesMax = 10
const errorsMax = 3
/** A line says what is wrong near its start. */
const errorLengthMax = 500
/** pino and zerolog write the message after all other fields, so a shortened error keeps this much of its end. */
const errorEndLength = 150

const earlierTitle = '--- errors before these lines:'

/**
 * The level of a line, as JSON, logfmt, glog, and the formats of PostgreSQL, MySQL, nginx, Python, Java, .NET and PHP write
 * it. `short` is the level in zerolog and Serilog, and `number` in pino and Bunyan.
 */
function levelPattern(letter: string, short: string, number: number, words: string): RegExp {
  const [upper, any] = [words.toUpperCase(), `(?:${words}|${words.toUpperCase()})`]
  const capitalized = words.replace(/\b\w/g, (first) => first.toUpperCase())
  const forms = [
    `"s": ?"${letter}"`,
    `^${letter}\\d{4} `,
    `\\b(?:level|severity|level_?name)"?[=:] ?"?${any}\\b`,
    `"(?:(?:Log)?Level|level|@l)": ?"(?:${capitalized})"`,
    `"level": ?${number}[,}]`,
    `\\] [\\w-]+\\.(?:${upper}): `,
    `\\[(?:\\w+:)?${any}\\]`,
    `(?:^|[\\s[|])(?:${upper}|${short})(?:$|[\\s:\\]|])`,
    `^${any}:`,
  ]
  return new RegExp(forms.join('|'))
}

/** The most severe comes first. An exception ranks with a fatal error, because many programs end with nothing else. */
const severities = [
  [
    levelPattern('F', 'FTL', 60, 'fatal|panic|critical|crit|emerg'),
    /^(?:Caused by: |Exception in thread \S+ )?[\w.$]*(?:Error|Exception)(?: \[\w+\])?(?::|$)/,
  ],
  [levelPattern('E', 'ERR', 50, 'error|severe')],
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
 * cause. It adds none if the last lines have a more severe error. With their line breaks, they have at most `bytesMax`.
 */
export function excerptLog(lines: readonly string[], bytesMax = Infinity): string[] {
  return shortenLongest(chooseLines(lines), bytesMax)
}

function chooseLines(lines: readonly string[]): string[] {
  const [earlier, last] = [lines.slice(0, -lastLinesMax), lines.slice(-lastLinesMax)]
  for (const patterns of severities) {
    const isError = (line: string): boolean =>
      patterns.some((one) => one.test(plainLine(line.slice(0, errorLengthMax))))
    const errors = [...new Set(earlier.filter((line) => isError(line) && !last.includes(line)))]
    // The first error is often the cause of the others.
    const chosen = errors.length > errorsMax ? errors.toSpliced(1, errors.length - errorsMax) : errors
    if (chosen.length > 0) return [...last, earlierTitle, ...chosen.map(shortenError)]
    if (last.some(isError)) break
  }
  return last
}

function shortenError(line: string): string {
  if (line.length <= errorLengthMax) return line
  return `${line.slice(0, errorLengthMax - errorEndLength - 1)}…${line.slice(-errorEndLength)}`.toWellFormed()
}

const encoder = new TextEncoder()
const countBytes = (text: string): number => encoder.encode(text).length

/** Cuts the ends off the longest lines, so that one flood of text pushes out neither its own start nor another line. */
function shortenLongest(lines: string[], bytesMax: number): string[] {
  if (countBytes(lines.join('\n')) <= bytesMax) return lines
  // A progress bar overwrites its line many times. Keep only the last text, before any line is cut.
  const plain = lines.map(plainLine)
  const sizes = plain.map(countBytes).sort((a, b) => a - b)
  let leftBytes = bytesMax - lines.length
  for (const [at, size] of sizes.entries()) {
    const shareBytes = Math.floor(leftBytes / (sizes.length - at))
    if (size > shareBytes) return plain.map((line) => cutToBytes(line, shareBytes))
    leftBytes -= size
  }
  return plain
}

function cutToBytes(line: string, bytesMax: number): string {
  if (countBytes(line) <= bytesMax) return line
  const { read } = encoder.encodeInto(line, new Uint8Array(bytesMax - countBytes('…')))
  return `${line.slice(0, read)}…`
}
