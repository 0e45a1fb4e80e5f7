import { plainLine } from '#base/plain-line.js'
import type { OutputStream } from '../context.js'
import { escapeInLines, fitToColumns } from '../terminal-text.js'

/** The content of one line of progress. */
export interface Progress {
  /**
   * The name of the line. A new text for the same name replaces the old one. Without a name, the text is printed once.
   */
  id?: string
  text: string
  /** A bar after the text. */
  bar?: { current: number; total: number; counts?: string }
  /** A text without a name that is of use only while the command waits. */
  transient?: 'hint' | 'log'
  /** The command no longer waits for it, so brief progress may leave the line out. */
  isDone?: boolean
  /** The text says how the user can end the wait, so brief progress prints it early, and once. */
  hasRemedy?: boolean
}

/** On a narrower terminal, no bar is drawn. */
const barColumnsMin = 110

/**
 * Lines that are overwritten in place on a terminal, in the order in which they first appeared. Elsewhere, each new
 * text is a new line, and lines with bars are left out, as in Docker.
 */
export class ProgressLines {
  private readonly ids: string[] = []
  private readonly last = new Map<string, string>()
  private readonly outdated = new Set<string>()

  /** Without a stream, nothing is drawn. */
  constructor(private readonly out: OutputStream | undefined) {}

  /** No more news of these lines follow. Shows the last states of those that have left the screen. */
  end(): void {
    for (const id of this.outdated) this.out?.write(`${this.last.get(id) ?? ''}\n`)
    this.outdated.clear()
    this.ids.length = 0
    this.last.clear()
  }

  /** Takes the progress off the screen, if these lines can do that. */
  fold(): void {}

  /** Call it when each line has the state of this moment. */
  endRound(): void {}

  show({ id, text, bar, transient }: Progress): void {
    if (!this.out) return
    if (id === undefined) {
      // The wait goes on after such a text, and only a terminal has to draw its states again.
      if (this.out.isTTY || !transient) this.end()
      this.out.write(`${escapeInLines(text)}\n`)
      return
    }
    if (!this.out.isTTY) {
      // Skip a state that was already shown.
      if ((bar && bar.current > 0) || this.last.get(id) === text) return
      this.last.set(id, text)
      this.out.write(escapeInLines(`${id}: ${text}\n`))
      return
    }
    const { columns = 80, rows = 24 } = this.out
    // A line that continues on the next one would break the count of lines.
    const line = fitToColumns(plainLine(`${id}: ${text} ${bar ? drawnBar(bar, columns) : ''}`), columns - 1)
    if (this.last.get(id) === line) return
    this.last.set(id, line)
    let at = this.ids.indexOf(id)
    let before = ''
    if (at < 0) {
      at = this.ids.push(id) - 1
      before = '\n'
    }
    const up = this.ids.length - at
    // The line has left the screen at its top.
    if (up >= rows) {
      this.outdated.add(id)
      return
    }
    this.out.write(`${before}\x1b[${up}A\x1b[2K\r${line}\r\x1b[${up}B`)
  }
}

/** Draws `[=====>     ]` with 50 characters, and the counts. */
export function drawnBar({ current, total, counts }: NonNullable<Progress['bar']>, columns: number): string {
  if (total <= 0) return ''
  const filled = Math.min(50, Math.floor(Math.floor((current / total) * 100) / 2))
  const box = columns > barColumnsMin ? `[${'='.repeat(filled)}>${' '.repeat(50 - filled)}] ` : ''
  return `${box}${counts ?? ''}`
}
