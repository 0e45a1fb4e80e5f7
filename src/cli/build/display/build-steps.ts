import { StringDecoder } from 'node:string_decoder'
import { completeLength } from '#base/plain-line.js'
import type { SolveStatus, Transfer, Vertex } from './solve-status.js'

/** A line of a step's output. */
export interface OutputLine {
  timeMs: number
  text: string
}

/** The most output of a step that is kept to show it if the step fails. */
export const keptLinesMax = 1000
/** A longer line is broken. */
const lineCharactersMax = 64 * 1024

/** A step of a build, with everything that is known about it. */
export class BuildStep {
  readonly transfers = new Map<string, Transfer>()
  /** The last complete lines. */
  readonly lines: OutputLine[] = []
  /** Warnings about the Dockerfile. */
  readonly warnings: string[] = []
  /** How many lines there were. */
  linesCount = 0
  /** The unfinished last line. */
  private open: OutputLine | undefined
  private readonly decoder = new StringDecoder('utf8')
  /** When parts of the step ran. */
  private readonly intervals = new Map<number, number | undefined>()

  constructor(public vertex: Vertex) {
    this.update(vertex)
  }

  update(vertex: Vertex): void {
    this.vertex = vertex
    if (vertex.startedMs !== undefined) this.intervals.set(vertex.startedMs, vertex.completedMs)
  }

  get completed(): boolean {
    return this.vertex.completedMs !== undefined
  }

  /** Stopped because of another step. */
  get canceled(): boolean {
    return this.vertex.error.endsWith('context canceled')
  }

  get failed(): boolean {
    return this.vertex.error !== '' && !this.canceled
  }

  /** How long the step ran until it ended, or until now. */
  durationMs(nowMs: number): number {
    let sum = 0
    for (const [startedMs, completedMs] of this.intervals) sum += Math.max(0, (completedMs ?? nowMs) - startedMs)
    return sum
  }

  addOutput(timeMs: number, data: Buffer): void {
    const lines = this.decoder.write(data).split('\n')
    for (const [n, line] of lines.entries()) {
      this.open ??= { timeMs, text: '' }
      this.open.text += line
      if (n < lines.length - 1) this.endLine()
      else if (this.open.text.length > lineCharactersMax) this.endLine()
    }
    if (this.open?.text === '') this.open = undefined
  }

  dropOldLines(): void {
    if (this.lines.length > 2 * keptLinesMax) this.lines.splice(0, this.lines.length - keptLinesMax)
  }

  /** The output has ended, so its last line is complete. */
  endOutput(): void {
    if (this.open) this.endLine()
  }

  /** The last lines, the unfinished one included. */
  tail(count: number): string[] {
    const lines = this.lines.slice(-count).map(({ text }) => text)
    if (this.open) lines.push(this.open.text.slice(0, completeLength(this.open.text)))
    return lines.slice(-count)
  }

  private endLine(): void {
    if (!this.open) return
    this.lines.push(this.open)
    this.linesCount++
    this.open = undefined
  }
}

/** The steps of a build in the order in which they started. */
export class BuildSteps {
  readonly started: BuildStep[] = []
  private readonly byDigest = new Map<string, BuildStep>()

  /** Adds news, and returns the steps that they are about. */
  update({ vertexes, statuses, logs, warnings }: SolveStatus): Set<BuildStep> {
    const changed = new Set<BuildStep>()
    for (const vertex of vertexes) {
      // Steps that have not started are not shown.
      if (vertex.startedMs === undefined) continue
      const present = this.byDigest.get(vertex.digest)
      const step = present ?? new BuildStep(vertex)
      if (present) present.update(vertex)
      else {
        this.byDigest.set(vertex.digest, step)
        this.started.push(step)
      }
      changed.add(step)
    }
    for (const transfer of statuses) {
      const step = this.byDigest.get(transfer.vertex)
      step?.transfers.set(transfer.id, transfer)
      if (step) changed.add(step)
    }
    for (const { vertex, short } of warnings) {
      const step = this.byDigest.get(vertex)
      step?.warnings.push(short)
      if (step) changed.add(step)
    }
    // Lines are dropped only now, after a display had the chance to print them.
    for (const { vertex } of logs) this.byDigest.get(vertex)?.dropOldLines()
    for (const { vertex, timeMs, data } of logs) {
      const step = this.byDigest.get(vertex)
      step?.addOutput(timeMs, data)
      if (step) changed.add(step)
    }
    for (const step of changed) if (step.completed) step.endOutput()
    return changed
  }

  get completedCount(): number {
    return this.started.filter(({ completed }) => completed).length
  }
}
