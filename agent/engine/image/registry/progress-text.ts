import type { Clock } from '#base/clock.js'
import { humanSize } from '#base/byte-size.js'
import type { Progress } from '../progress.js'

const barWidth = 50
/** The shortest time between two lines for a layer, because nobody reads faster. */
const linePeriodMs = 100

/** The progress bar for old clients. New ones draw their own. Empty if nothing is known. */
export function progressBar(current: number, total: number): string {
  if (current <= 0 && total <= 0) return ''
  const now = humanSize(current)
  if (total <= 0) return now.padStart(8)
  const filled = Math.min(barWidth, Math.trunc(Math.trunc((current / total) * 100) / 2))
  const bar = `[${'='.repeat(filled)}>${' '.repeat(barWidth - filled)}] `
  return current > total ? `${bar}${now.padStart(8)}` : `${bar}${now.padStart(8)}/${humanSize(total)}`
}

/** Lines about one layer, as `docker pull` and `docker push` expect them. */
export class LayerProgress {
  private lastMs = -Infinity

  constructor(
    private readonly progress: Progress,
    private readonly clock: Clock,
    /** The layer's short id with 12 characters. */
    private readonly id: string,
    private readonly total: number,
  ) {}

  reportStatus(status: string): void {
    this.progress({ status, progressDetail: {}, id: this.id })
  }

  /** Reports the progress. Most calls print nothing. */
  at(status: string, current: number): void {
    const nowMs = this.clock.monotonicMs()
    if (nowMs - this.lastMs < linePeriodMs && current < this.total) return
    this.lastMs = nowMs
    this.progress({
      status,
      progressDetail: { current, total: this.total },
      progress: progressBar(current, this.total),
      id: this.id,
    })
  }
}
