import { plainLine } from '#base/plain-line.js'
import type { Context } from '../context.js'
import { splitIntoRows } from '../terminal-text.js'
import { isDryRun, progressMode, type ProgressMode } from './root-flags.js'

/** The progress of one container, network, volume or image. */
interface Row {
  text: string
  startedMs: number
  endedMs?: number
  failed: boolean
}

const ends = new Set([
  'Created',
  'Started',
  'Running',
  'Healthy',
  'Exited',
  'Stopped',
  'Killed',
  'Removed',
  'Pulled',
  'Built',
  'Restarted',
  'Recreated',
  'Scaled',
  'Paused',
  'Unpaused',
  'Skipped',
  'published',
])

const dryRunMark = ' DRY-RUN MODE - '

/**
 * Shows what a command does, in docker compose's words. On a terminal each thing has a line that changes in place;
 * elsewhere each change is a line.
 */
export class Report {
  private readonly rows = new Map<string, Row>()
  private readonly mode: ProgressMode
  private readonly mark: string
  private drawn = 0

  constructor(
    private readonly context: Context,
    private readonly title: string,
  ) {
    this.mode = progressMode(context)
    this.mark = isDryRun(context) ? dryRunMark : ''
  }

  /** `what` is a thing with its kind, such as `Container shop-web-1`. */
  show(
    what: string,
    text: string,
    { failed = false, details = '' }: { failed?: boolean; details?: string } = {},
  ): void {
    const { stderr, clock } = this.context
    const nowMs = clock.monotonicMs()
    const row = this.rows.get(what)
    const ended = failed || ends.has(text)
    const shown = details === '' ? text : `${text} ${details}`
    this.rows.set(what, { text: shown, startedMs: row?.startedMs ?? nowMs, failed, ...(ended && { endedMs: nowMs }) })
    if (this.mode === 'tty') this.draw(nowMs)
    else if (this.mode === 'plain') stderr.write(`${this.mark} ${what} ${text} ${details}\n`)
    else if (this.mode === 'json') {
      const status = failed ? 'Error' : ended ? 'Done' : 'Working'
      const line = { ...(this.mark !== '' && { 'dry-run': true }), id: what, status, text, ...(details && { details }) }
      stderr.write(`${JSON.stringify(line)}\n`)
    }
  }

  /** Later lines come below those that are drawn. */
  release(): void {
    this.rows.clear()
    this.drawn = 0
  }

  private draw(nowMs: number): void {
    const { stderr: out } = this.context
    const columns = out.columns ?? 80
    // More lines than the terminal has cannot be overwritten: the oldest that have ended are left out.
    const room = Math.max(1, (out.rows ?? 24) - 2)
    const all = [...this.rows]
    const shown = all.length <= room ? all : all.slice(-room)
    const width = Math.max(...shown.map(([what]) => what.length))
    const done = all.filter(([, row]) => row.endedMs !== undefined).length
    const lines = shown.flatMap(([what, row]) => {
      const mark = row.failed ? '\x1b[31m✘\x1b[0m' : row.endedMs === undefined ? '\x1b[33m⠿\x1b[0m' : '\x1b[32m✔\x1b[0m'
      const seconds = `${(((row.endedMs ?? nowMs) - row.startedMs) / 1000).toFixed(1)}s`
      const whole = plainLine(`${this.mark}${what.padEnd(width)}  ${row.text.replaceAll('\n', ' ')}`)
      const [text = '', ...rest] = splitIntoRows(whole, Math.max(10, columns - seconds.length - 6))
      const first = ` ${mark} ${text.padEnd(Math.max(text.length, columns - seconds.length - 4))}${seconds}`
      // A state is replaced soon, but an error stays, and its cause is at its end.
      return [first, ...(row.failed ? rest.map((line) => `   ${line}`) : [])]
    })
    const up = this.drawn > 0 ? `\x1b[${this.drawn}A` : ''
    out.write(
      `${up}${[`[+] ${this.title} ${done}/${all.length}`, ...lines].map((line) => `\r\x1b[2K${line}\n`).join('')}`,
    )
    this.drawn = lines.length + 1
  }
}
