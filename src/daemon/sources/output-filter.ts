/** Makes the output of a checkout fit to be stored and shown: plain lines of bounded length, without stored values. */
import { plainLine } from '#base/plain-line.js'
import type { CheckoutRequest } from '#manager/sources/git-host.js'
import { listSecrets, type Secret } from './secrets.js'

const lineLengthMax = 2_000
/** A message is stored with the stack. */
const messageLengthMax = 8_000
/** The step's number and the time, with which the builder begins a line. */
const framePattern = /^(#\d+ )(?:\d+\.\d+ )?/
/** Beside these, a number is a part of a longer one, or is the builder's or skep's own. */
const beforeNumber = /(\d[./:]|exit code:? |\(line |Dockerfile:)$/
const afterNumber = /^([./:]\d| \|( |$)| warnings? found| tasks?\b)/

export class OutputFilter {
  private readonly secrets: Secret[]
  private readonly secretLengthMax: number
  /** Finds what stays visible: the stack's name, and a grant that a message asks the reader to copy. */
  private readonly neededPattern: RegExp
  /** The end of each step's last line, if that was long. The builder breaks an endless line anywhere, also in a value. */
  private readonly lineEnds = new Map<string, string>()

  /** Paths are shown without `root`, the directory of the checkout. */
  constructor(
    private readonly request: Pick<CheckoutRequest, 'stack' | 'settings'>,
    private readonly root: string,
  ) {
    this.secrets = listSecrets(request.settings)
    const stack = request.stack.replace(/\W/g, '\\$&')
    this.neededPattern = new RegExp(`skep stack grant ${stack}(?: --[a-z-]+ [^\\s"]+)+|${stack}`, 'g')
    this.secretLengthMax = this.secrets.reduce((longest, { text }) => Math.max(longest, text.length), 0)
  }

  /** Takes whole lines, and ends each with a newline. */
  cleanLines(text: string): string {
    const lines = text.replace(/\n$/, '').split('\n').map(plainLine)
    const all = lines.join('\n')
    const mayBeBroken = this.lineEnds.size > 0 || lines.some(({ length }) => length > lineLengthMax)
    const present = mayBeBroken ? this.secrets : this.secrets.filter((secret) => all.includes(secret.text))
    return lines.map((line) => `${this.cleanLine(line, present).replaceAll(`${this.root}/`, '')}\n`).join('')
  }

  cleanMessage(text: string): string {
    const clean = this.cleanLines(text).trimEnd()
    const half = messageLengthMax / 2
    return clean.length > messageLengthMax ? `${clean.slice(0, half)}\n…\n${clean.slice(-half)}` : clean
  }

  private cleanLine(line: string, secrets: readonly Secret[]): string {
    const [frame = '', step = ''] = framePattern.exec(line) ?? []
    const before = this.lineEnds.get(step) ?? ''
    if (line.length > lineLengthMax) this.lineEnds.set(step, line.slice(-this.secretLengthMax - 1))
    else this.lineEnds.delete(step)
    const body = line.slice(frame.length, frame.length + lineLengthMax + this.secretLengthMax + 1)
    const needed = secrets.length === 0 ? [] : [...body.matchAll(this.neededPattern)]
    const spans = secrets
      .flatMap((secret) => [
        ...this.findSpans(body, secret, 0),
        ...(before === '' ? [] : this.findSpans(before + body, secret, before.length)),
      ])
      .filter(({ start, end }) => end > 0 && start < lineLengthMax)
      .filter(({ start, end }) => !needed.some(({ index, 0: text }) => index <= start && end <= index + text.length))
      .sort((a, b) => a.start - b.start || b.end - a.end)
    let [clean, at] = [frame, 0]
    for (const { start, end, shown } of spans) {
      if (end <= at) continue
      clean += body.slice(at, Math.max(at, start)) + shown
      at = end
    }
    return clean + body.slice(at, lineLengthMax) + (body.length > Math.max(at, lineLengthMax) ? '…' : '')
  }

  /** Positions count from `origin`. */
  private findSpans(line: string, { text, shown, isWord }: Secret, origin: number) {
    const spans: { start: number; end: number; shown: string }[] = []
    for (let at = line.indexOf(text); at >= 0; at = line.indexOf(text, at + text.length))
      if (!isWord || this.standsAlone(line.slice(0, at), text, line.slice(at + text.length)))
        spans.push({ start: at - origin, end: at - origin + text.length, shown })
    return spans
  }

  /** False for `1` in `x1`, `[1/3]` or `1.5`, for `-` in `---`, and for `web` in the image name `STACK-web`. */
  private standsAlone(before: string, word: string, after: string): boolean {
    const [left, right] = [before.slice(-2), after.slice(0, 2)]
    if (/[\p{L}\p{N}_]$/u.test(left) || /^[\p{L}\p{N}_]/u.test(right)) return false
    if (/^\d+$/.test(word) && (beforeNumber.test(before.slice(-12)) || afterNumber.test(after))) return false
    return (
      !left.endsWith(word.slice(0, 1)) &&
      !right.startsWith(word.slice(-1)) &&
      !before.endsWith(`${this.request.stack}-`)
    )
  }
}
