import { plainLine } from '#base/plain-line.js'
import type { Clock } from '#base/clock.js'
import type { OutputStream } from '../../context.js'
import type { FailedStep } from '../build-error.js'
import { BuildSteps, type BuildStep } from './build-steps.js'
import { failureText, findFailedStep, transferState, type BuildDisplay } from './display.js'
import type { SolveStatus } from './solve-status.js'
import { fitToColumns, textWidth } from '../../terminal-text.js'

const escape = '\u001b['
const colours = { done: '34', canceled: '33', failed: '31', output: '2' } as const
const redrawMs = 100
const outputLinesDefault = 6
/** The least columns for the name of a step. */
const nameColumnsMin = 12

interface Row {
  text: string
  colour?: keyof typeof colours
}

/** Draws all steps on a terminal, and draws them again when something changes. */
export class TerminalDisplay implements BuildDisplay {
  private readonly steps = new BuildSteps()
  /** The widths of the lines that are on the screen. */
  private drawn: number[] = []
  private drawnAtMs = -Infinity
  private startedMs: number | undefined
  private readonly outputLines: number
  private readonly coloured: boolean

  /** With `isBrief`, a build that works leaves only its first line. */
  constructor(
    private readonly out: OutputStream,
    private readonly clock: Clock,
    environment: NodeJS.ProcessEnv,
    private readonly isBrief = false,
  ) {
    this.coloured = !environment['NO_COLOR']
    const lines = Number(environment['BUILDKIT_TTY_LOG_LINES'])
    this.outputLines = Number.isInteger(lines) && lines > 0 ? Math.min(lines, 100) : outputLinesDefault
  }

  update(status: SolveStatus): void {
    this.steps.update(status)
    this.startedMs ??= this.steps.started[0]?.vertex.startedMs
    if (this.clock.monotonicMs() - this.drawnAtMs >= redrawMs) this.refresh()
  }

  refresh(): void {
    const { rows = 24, columns = 80 } = this.out
    const lines = this.lines(columns)
    // Lines that left the screen at its top could not be replaced.
    this.draw(lines.length < rows ? lines : [...lines.slice(0, 1), ...lines.slice(2 - rows)], columns)
  }

  end(): void {
    const { columns = 80 } = this.out
    const shown = this.isBrief && this.hasSucceeded() ? [] : this.steps.started
    this.draw([this.header(columns, true), ...shown.flatMap((step) => this.stepRows(step, columns, 0))], columns)
    this.out.write(failureText(this.steps.started, Infinity))
  }

  failedStep(): FailedStep | undefined {
    return findFailedStep(this.steps.started)
  }

  private hasSucceeded(): boolean {
    const { started, completedCount } = this.steps
    return completedCount === started.length && !started.some(({ vertex }) => vertex.error !== '')
  }

  private draw(lines: readonly Row[], columns: number): void {
    // On a terminal that became narrower, lines have been wrapped.
    const above = this.drawn.reduce((sum, width) => sum + Math.max(1, Math.ceil(width / columns)), 0)
    const text = lines.map(({ text: line, colour }) =>
      colour && this.coloured ? `${escape}${colours[colour]}m${line}${escape}0m${escape}K\n` : `${line}${escape}K\n`,
    )
    // One write, with the cursor hidden, so that nothing flickers. The rest of the screen is cleared last: some terminals
    // keep a copy of a screen that is cleared from its top.
    this.out.write(`${escape}?25l${above > 0 ? `${escape}${above}A` : ''}\r${text.join('')}${escape}J${escape}?25h`)
    this.drawn = lines.map((line) => textWidth(line.text))
    this.drawnAtMs = this.clock.monotonicMs()
  }

  /** All steps, with output of those that run. Completed steps are left out if there is no room for them. */
  private lines(columns: number): Row[] {
    const { rows = 24 } = this.out
    const { started } = this.steps
    const running = started.filter(({ completed }) => !completed)
    const room = rows - 2
    const outputLines = Math.min(
      this.outputLines,
      running.length === 0 ? 0 : Math.max(0, Math.floor((room - running.length) / running.length) - 1),
    )
    const parts = started.map((step) => ({ step, rows: this.stepRows(step, columns, outputLines) }))
    let surplus = parts.reduce((sum, part) => sum + part.rows.length, 0) - room
    const shown = parts.filter((part) => {
      if (surplus <= 0 || !part.step.completed) return true
      surplus -= part.rows.length
      return false
    })
    return [this.header(columns, false), ...shown.flatMap((part) => part.rows)]
  }

  private header(columns: number, over: boolean): Row {
    const { started, completedCount } = this.steps
    const seconds = this.startedMs === undefined ? 0 : Math.max(0, this.clock.nowMs() - this.startedMs) / 1000
    const finished = over && this.hasSucceeded()
    const text = `[+] Building ${seconds.toFixed(1)}s (${completedCount}/${started.length})${finished ? ' FINISHED' : ''}`
    return { text: fitToColumns(text, columns - 1) }
  }

  private stepRows(step: BuildStep, columns: number, outputLines: number): Row[] {
    const { vertex, completed, canceled, failed } = step
    const state = canceled ? 'CANCELED ' : failed ? 'ERROR ' : vertex.cached ? 'CACHED ' : ''
    const colour = canceled ? 'canceled' : failed ? 'failed' : 'done'
    const nowMs = this.clock.nowMs()
    const rows = [
      row(
        `${state}${vertex.name.replaceAll('\n', ' ')}`,
        '',
        step.durationMs(nowMs),
        columns,
        completed ? colour : undefined,
      ),
    ]
    for (const transfer of step.transfers.values()) {
      const { id, startedMs = transfer.timeMs, completedMs } = transfer
      const ended = completedMs ?? vertex.completedMs
      const durationMs = (ended ?? nowMs) - startedMs
      rows.push(row(`=> ${id}`, transferState(transfer), durationMs, columns, ended === undefined ? undefined : 'done'))
    }
    if (!completed)
      for (const line of step.tail(outputLines))
        rows.push({ text: fitToColumns(` => => # ${plainLine(line)}`, columns - 1), colour: 'output' })
    return rows
  }
}

/** A line with its time at the right edge. The state of a transfer is left out if the terminal is too narrow. */
function row(name: string, state: string, durationMs: number, columns: number, colour: Row['colour']): Row {
  const time = `${(durationMs < 50 ? 0 : durationMs / 1000).toFixed(1)}s`
  // The last column stays free: some terminals start a new line there.
  const room = columns - 1 - ' => '.length - time.length - 1
  const left = room - (state === '' ? 0 : state.length + 1)
  const shown = left >= nameColumnsMin ? state : ''
  const text = fitToColumns(plainLine(name), Math.max(0, shown === '' ? room : left))
  const line = ` => ${text}${shown === '' ? '' : ` ${shown}`}`
  const gap = Math.max(1, columns - 1 - textWidth(line) - time.length)
  return { text: fitToColumns(`${line}${' '.repeat(gap)}${time}`, Math.max(1, columns - 1)), ...(colour && { colour }) }
}
