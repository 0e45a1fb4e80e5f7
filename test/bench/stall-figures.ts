import type { LoopStall } from './measured-engine.js'
import type { Figure } from './report.js'
import { rounded } from './statistics.js'

/** The figures of the longest stalls of skepd's event loop. None if nothing was measured. */
export function stallFigures(bench: string, subject: string, stalls: readonly LoopStall[]): Figure[] {
  const [longest] = [...stalls].sort((a, b) => b.wallMs - a.wallMs)
  if (!longest) return []
  const figure = (name: string, ms: number): Figure => ({ bench, subject, figure: name, unit: 'ms', skep: rounded(ms) })
  return [
    figure('longest stall of the event loop', longest.wallMs),
    figure('CPU time within that stall', longest.wallRanMs),
    figure('longest stall, without waiting for a CPU', Math.max(...stalls.map(({ ownMs }) => ownMs))),
    figure('longest run of the event loop', Math.max(...stalls.map(({ ranMs }) => ranMs))),
  ]
}
