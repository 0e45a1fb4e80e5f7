import { Writable } from 'node:stream'
import { plainLine } from '#base/plain-line.js'
import type { OutputStream } from '../context.js'
import { escapeInLines, fitToColumns, splitIntoRows } from '../terminal-text.js'
import { ProgressLines, type Progress } from './lines.js'

const logLinesMax = 6

/**
 * Progress that stays at the bottom of a terminal while a command waits, and then leaves no trace. Texts that are not
 * transient are printed above it, and stay.
 */
export class FoldingLines extends ProgressLines {
  private readonly states = new Map<string, Progress>()
  private readonly hints: string[] = []
  private log: string[] = []
  private drawn: string[] = []
  private isEnded = false

  constructor(private readonly terminal: OutputStream) {
    super(undefined)
  }

  override show(progress: Progress): void {
    const { id, text, transient } = progress
    if (id !== undefined) this.states.set(id, progress)
    else if (transient === 'hint') this.hints.push(text)
    else if (transient === 'log') this.log = [...this.log, text].slice(-logLinesMax)
    else return this.writeAbove(this.terminal, `${escapeInLines(text)}\n`)
    this.draw(this.layOut())
  }

  /** Whatever else reaches the terminal meanwhile has to come through such a stream, or it would be erased. */
  above(stream: OutputStream): OutputStream {
    return new Writable({
      decodeStrings: false,
      write: (chunk: Buffer | string, _encoding, done) => {
        this.writeAbove(stream, chunk)
        done()
      },
    })
  }

  /** Leaves the last state on the screen. */
  override end(): void {
    this.isEnded = true
    this.drawn = []
  }

  override fold(): void {
    this.draw([])
    this.end()
  }

  private writeAbove(stream: OutputStream, chunk: Buffer | string): void {
    this.draw([])
    stream.write(chunk)
    this.draw(this.layOut())
  }

  /** A row that leaves the screen at its top could not be erased. So the log gives way first, and then what is done. */
  private layOut(): string[] {
    const [width, room] = [(this.terminal.columns || 80) - 1, (this.terminal.rows || 24) - 1]
    const cut = (text: string): string => fitToColumns(plainLine(text.replaceAll('\n', ' ')), width)
    const hints = this.hints.flatMap((text) => splitIntoRows(plainLine(text), width))
    const all = [...this.states.values()]
    const states = all.length + hints.length > room ? all.filter(({ isDone }) => !isDone) : all
    const rows = [...states.map(({ id, text }) => cut(`${id}: ${text}`)), ...hints].slice(0, room)
    return [...rows, ...this.log.slice(Math.max(0, rows.length + this.log.length - room)).map(cut)]
  }

  private draw(rows: string[]): void {
    const { drawn } = this
    if (this.isEnded || (rows.length === drawn.length && rows.every((row, at) => row === drawn[at]))) return
    const up = drawn.length > 0 ? `\x1b[${drawn.length}A` : ''
    this.terminal.write(`${up}\r${rows.map((row) => `${row}\x1b[K\n`).join('')}\x1b[J`)
    this.drawn = rows
  }
}
