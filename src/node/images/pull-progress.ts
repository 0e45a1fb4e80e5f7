import { humanSize } from '#base/byte-size.js'
import type { Clock } from '#base/clock.js'
import type { Progress } from '#engine/image/progress.js'

/** Each new status of a task is a write to the Raft log, so short pulls report nothing. */
const firstAfterMs = 2_000
const periodMs = 5_000

/** Turns the lines of a pull into a sentence for the status of a task, now and then. */
export function summarizeProgress(clock: Pick<Clock, 'monotonicMs'>, report: (text: string) => void): Progress {
  const layers = new Map<string, { bytes: number; isDone: boolean }>()
  let dueMs = clock.monotonicMs() + firstAfterMs
  return ({ id, status, progressDetail }) => {
    if (id === undefined || !progressDetail) return
    const layer = layers.get(id) ?? { bytes: 0, isDone: false }
    layers.set(id, layer)
    if (status === 'Downloading') layer.bytes = progressDetail.current ?? 0
    layer.isDone ||= status === 'Pull complete' || status === 'Already exists'
    if (clock.monotonicMs() < dueMs) return
    dueMs = clock.monotonicMs() + periodMs
    const all = [...layers.values()]
    const done = all.filter(({ isDone }) => isDone).length
    const bytes = all.reduce((sum, one) => sum + one.bytes, 0)
    report(`pulling the image: ${done} of ${all.length} layers, ${humanSize(bytes)} received`)
  }
}
