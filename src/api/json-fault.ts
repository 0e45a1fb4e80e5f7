/** How much of the text is scanned. For an error after that, the message of `JSON.parse` is used. */
const scannedMax = 64 * 1024
const space = /[ \t\r\n]/
const literals = ['true', 'false', 'null']

/**
 * Explains why `JSON.parse` refused a text, with the text of Docker's API: `invalid JSON: invalid character 'x' looking
 * for beginning of value`. `message` is the error message of `JSON.parse`.
 */
export function jsonFault(text: string, message: string): string {
  try {
    skipValue(new Scan(text.slice(0, scannedMax)))
    return 'unexpected content after JSON'
  } catch (thrown) {
    if (!(thrown instanceof Fault)) throw thrown
    const isCut = thrown instanceof EndOfText && text.length > scannedMax
    return `invalid JSON: ${isCut ? message : thrown.message}`
  }
}

class Fault extends Error {}

class EndOfText extends Fault {}

class Scan {
  private at = 0
  constructor(private readonly text: string) {}

  get next(): string {
    return this.text.charAt(this.at)
  }

  /** Skips the next character if it is this one. */
  take(character: string): boolean {
    if (this.next !== character) return false
    this.at++
    return true
  }

  /** Skips all matching characters. Returns whether there were any. */
  skip(pattern: RegExp): boolean {
    const start = this.at
    while (this.at < this.text.length && pattern.test(this.next)) this.at++
    return this.at > start
  }

  /** Reports the next character as wrong. */
  refuse(where: string): never {
    const code = this.text.codePointAt(this.at)
    if (code === undefined) throw new EndOfText('unexpected EOF')
    const shown = code < 0x20 ? `\\x${code.toString(16).padStart(2, '0')}` : String.fromCodePoint(code)
    throw new Fault(`invalid character '${shown === "'" || shown === '\\' ? `\\${shown}` : shown}' ${where}`)
  }
}

/**
 * Skips a value. Open objects and lists are kept in an array, because a text may nest deeper than the call stack
 * allows.
 */
function skipValue(scan: Scan): void {
  const open: ('}' | ']')[] = []
  do {
    while (opens(scan, open));
  } while (hasNext(scan, open))
}

/** Skips a scalar, an empty object or an empty list, or moves to the first value in one and returns true. */
function opens(scan: Scan, open: ('}' | ']')[]): boolean {
  scan.skip(space)
  const end = scan.take('{') ? '}' : scan.take('[') ? ']' : undefined
  if (end === undefined) {
    skipScalar(scan)
    return false
  }
  open.push(end)
  scan.skip(space)
  if (scan.next === end) return false
  if (end === '}') skipKey(scan)
  return true
}

/** After a value, closes what ends here. Returns whether another value follows. */
function hasNext(scan: Scan, open: ('}' | ']')[]): boolean {
  for (let end = open.at(-1); end !== undefined; end = open.at(-1)) {
    scan.skip(space)
    if (scan.take(',')) {
      if (end === '}') skipKey(scan)
      return true
    }
    if (!scan.take(end)) scan.refuse(end === '}' ? 'after object key:value pair' : 'after array element')
    open.pop()
  }
  return false
}

function skipKey(scan: Scan): void {
  scan.skip(space)
  if (scan.next !== '"') scan.refuse('looking for beginning of object key string')
  skipString(scan)
  scan.skip(space)
  if (!scan.take(':')) scan.refuse('after object key')
}

function skipScalar(scan: Scan): void {
  const literal = literals.find((one) => one.startsWith(scan.next) && scan.next !== '')
  if (scan.next === '"') skipString(scan)
  else if (literal !== undefined) {
    for (const letter of literal) if (!scan.take(letter)) scan.refuse(`in literal ${literal} (expecting '${letter}')`)
  } else if (/[-\d]/.test(scan.next)) skipNumber(scan)
  else scan.refuse('looking for beginning of value')
}

function skipNumber(scan: Scan): void {
  scan.take('-')
  if (!scan.take('0') && !scan.skip(/\d/)) scan.refuse('in numeric literal')
  if (scan.take('.') && !scan.skip(/\d/)) scan.refuse('after decimal point in numeric literal')
  if (scan.take('e') || scan.take('E')) {
    if (!scan.take('+')) scan.take('-')
    if (!scan.skip(/\d/)) scan.refuse('in exponent of numeric literal')
  }
}

function skipString(scan: Scan): void {
  scan.take('"')
  for (;;) {
    scan.skip(/[^"\\\p{Cc}]|[\x7f-\x9f]/u)
    if (scan.take('"')) return
    if (!scan.take('\\')) scan.refuse('in string literal')
    if (scan.take('u')) {
      for (let digit = 0; digit < 4; digit++) {
        if (!/^[\da-f]$/i.test(scan.next)) scan.refuse('in \\u hexadecimal character escape')
        scan.take(scan.next)
      }
    } else if (/^["\\/bfnrt]$/.test(scan.next)) scan.take(scan.next)
    else scan.refuse('in string escape code')
  }
}
