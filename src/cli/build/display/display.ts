import { plainLine } from '#base/plain-line.js'
import type { FailedStep } from '../build-error.js'
import type { SolveStatus } from './solve-status.js'
import type { BuildStep } from './build-steps.js'

/** Shows the progress of a build. */
export interface BuildDisplay {
  update(status: SolveStatus): void
  /** Called several times a second. */
  refresh(): void
  /** The build has ended. Shows what is left, and the output of failed steps. */
  end(): void
  /** Only the displays for people and for logs have it. */
  failedStep?(): FailedStep | undefined
}

/** Bytes with two decimals, as BuildKit shows them: `2.35MB`, `110B`. */
function transferSize(bytes: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB']
  let size = bytes
  let unit = 0
  while (size >= 1000 && unit < units.length - 1) {
    size /= 1000
    unit++
  }
  return `${unit === 0 ? size : size.toFixed(2)}${units[unit] ?? ''}`
}

/** `2.35MB / 10.00MB`, or '' if nothing is known. */
export function transferState({ current, total }: { current: number; total: number }): string {
  if (total > 0) return `${transferSize(current)} / ${transferSize(total)}`
  return current > 0 ? transferSize(current) : ''
}

/** A line of output after the step's start, with three significant digits of the time. */
export function timedLine(step: BuildStep, { timeMs, text }: { timeMs: number; text: string }): string {
  const seconds = Math.max(0, timeMs - (step.vertex.startedMs ?? timeMs)) / 1000
  return `${seconds.toFixed(seconds < 10 ? 3 : seconds < 100 ? 2 : 1)} ${plainLine(text)}`
}

export function findFailedStep(steps: readonly BuildStep[]): FailedStep | undefined {
  const step = steps.find(({ failed }) => failed)
  return step && { name: step.vertex.name.replaceAll('\n', ' '), lines: step.lines.map(({ text }) => plainLine(text)) }
}

/** The output of failed steps. */
export function failureText(steps: readonly BuildStep[], linesMax: number): string {
  return steps
    .filter(({ failed }) => failed)
    .map((step) => {
      const lines = step.lines.slice(-linesMax).map((line) => `${timedLine(step, line)}\n`)
      return `------\n > ${plainLine(step.vertex.name.replaceAll('\n', ' '))}:\n${lines.join('')}------\n`
    })
    .join('')
}
