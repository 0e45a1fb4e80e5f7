import { plainLine } from '#base/plain-line.js'
import type { Clock } from '#base/clock.js'
import type { OutputStream } from '../../context.js'
import type { FailedStep } from '../build-error.js'
import { BuildSteps, keptLinesMax, type BuildStep } from './build-steps.js'
import { failureText, findFailedStep, timedLine, transferState, type BuildDisplay } from './display.js'
import type { SolveStatus, Transfer } from './solve-status.js'

/** After so long, other steps get their turn. */
const turnMs = 5000
/** News are gathered for so long, so that the output does not jump between short steps. */
const batchDelayMs = 100
/** A transfer is reported again after so long, or so much of it. */
const transferMs = 5000
const transferPart = 0.05
/** Lines of a failed step's output that are repeated at the end. */
const failedLinesMax = 10
/** A brief display leaves out the steps that end silently in less than this. */
const briefStepMs = 1000

interface Printed {
  index: number
  lines: number
  transfers: Map<string, Transfer>
  /** Whether the step's result is printed. */
  ended: boolean
}

/** The format of `docker buildx build --progress plain`: lines with the numbers of their steps, one step at a time. */
export class PlainDisplay implements BuildDisplay {
  private readonly steps = new BuildSteps()
  private readonly printed = new Map<BuildStep, Printed>()
  /** Steps with something to print. */
  private readonly waiting = new Set<BuildStep>()
  private readonly firstSeenMs = new Map<BuildStep, number>()
  private current: BuildStep | undefined
  private turnStartedMs = 0
  private refreshedMs = -Infinity

  /** With `isBrief`, a build that finds everything in the cache prints nothing. */
  constructor(
    private readonly out: OutputStream,
    private readonly clock: Clock,
    private readonly isBrief = false,
  ) {}

  update(status: SolveStatus): void {
    for (const step of this.steps.update(status)) {
      this.waiting.add(step)
      if (!this.firstSeenMs.has(step)) this.firstSeenMs.set(step, this.clock.monotonicMs())
      // A burst of output cannot wait for its turn, because the step keeps only its last lines.
      if (step.linesCount - (this.printed.get(step)?.lines ?? 0) > keptLinesMax) this.print(step)
    }
    if (this.clock.monotonicMs() - this.refreshedMs >= batchDelayMs) this.refresh()
  }

  refresh(): void {
    this.refreshedMs = this.clock.monotonicMs()
    if (this.current && this.waiting.has(this.current)) this.print(this.current)
    for (const step of this.waiting) if (step.completed) this.print(step)
    const [next] = this.waiting
    if (!next) return
    if (!this.current || this.clock.monotonicMs() - this.turnStartedMs > turnMs) this.print(next)
  }

  end(): void {
    for (const step of this.waiting) this.print(step)
    this.out.write(failureText(this.steps.started, failedLinesMax))
  }

  failedStep(): FailedStep | undefined {
    return findFailedStep(this.steps.started)
  }

  private isLeftOut(step: BuildStep): boolean {
    if (!this.isBrief || this.printed.has(step) || step.failed || step.linesCount + step.warnings.length > 0)
      return false
    const tookMs = step.completed ? step.durationMs(0) : this.clock.monotonicMs() - (this.firstSeenMs.get(step) ?? 0)
    return tookMs < briefStepMs
  }

  private print(step: BuildStep): void {
    if (this.isLeftOut(step)) {
      if (step.completed) this.waiting.delete(step)
      return
    }
    this.waiting.delete(step)
    const printed = this.printed.get(step) ?? {
      index: this.printed.size + 1,
      lines: 0,
      transfers: new Map(),
      ended: false,
    }
    const { index } = printed
    const text: string[] = []
    if (this.current !== step) {
      if (this.current) text.push(`#${this.printed.get(this.current)?.index ?? 0} ...`)
      if (this.printed.size > 0) text.push('')
      text.push(`#${index} ${plainLine(step.vertex.name.replaceAll('\n', ' '))}`)
      this.turnStartedMs = this.clock.monotonicMs()
    }
    this.printed.set(step, printed)
    this.current = step
    for (const transfer of step.transfers.values()) {
      if (!isDue(transfer, printed.transfers.get(transfer.id))) continue
      printed.transfers.set(transfer.id, transfer)
      text.push(`#${index} ${transferText(transfer)}`)
    }
    const newLines = step.linesCount - printed.lines
    printed.lines = step.linesCount
    if (newLines > 0) for (const line of step.lines.slice(-newLines)) text.push(`#${index} ${timedLine(step, line)}`)
    for (const warning of step.warnings.splice(0)) text.push(`#${index} WARN: ${plainLine(warning)}`)
    if (step.completed) {
      this.current = undefined
      if (!printed.ended) text.push(`#${index} ${resultOf(step)}`)
      printed.ended = true
    }
    if (text.length > 0) this.out.write(`${text.join('\n')}\n`)
  }
}

function isDue(transfer: Transfer, last: Transfer | undefined): boolean {
  if (!last) return true
  if (last.completedMs !== undefined) return false
  if (transfer.completedMs !== undefined || transfer.timeMs - last.timeMs >= transferMs) return true
  return transfer.total > 0 && (transfer.current - last.current) / transfer.total >= transferPart
}

function transferText(transfer: Transfer): string {
  const { id, startedMs, completedMs, timeMs } = transfer
  const seconds = startedMs === undefined ? 0 : ((completedMs ?? timeMs) - startedMs) / 1000
  return [
    plainLine(id),
    transferState(transfer),
    seconds > 0.01 ? `${seconds.toFixed(1)}s` : '',
    completedMs === undefined ? '' : 'done',
  ]
    .filter((part) => part !== '')
    .join(' ')
}

function resultOf(step: BuildStep): string {
  if (step.canceled) return 'CANCELED'
  if (step.failed) return `ERROR: ${plainLine(step.vertex.error.replaceAll('\n', ' '))}`
  return step.vertex.cached ? 'CACHED' : `DONE ${(step.durationMs(0) / 1000).toFixed(1)}s`
}
