import { humanSize } from './byte-size.js'

/** The total is 0 if it is unknown. */
export interface ByteCounts {
  doneBytes: number
  totalBytes: number
}

/** The rate is that of the last minute, because unchanged data passes much faster than new data. */
const windowMs = 60_000
/** A shorter time says little about the rate. */
const measuredMinMs = 3_000

/** `1.2GB of 5GB`. Empty before the first byte. */
export function describeBytes({ doneBytes, totalBytes }: ByteCounts): string {
  if (doneBytes <= 0) return ''
  if (totalBytes <= 0) return humanSize(doneBytes, 3)
  return `${humanSize(Math.min(doneBytes, totalBytes), 3)} of ${humanSize(totalBytes, 3)}`
}

/** Estimates the time that one transfer has left, from the counts that it is shown. */
export class TransferMeter {
  /** Each count with the time at which it was first seen. */
  private samples: { atMs: number; doneBytes: number }[] = []

  /** `1.2GB of 5GB, about 3 minutes left`. It names no time while it knows no rate, or the transfer stands still. */
  describe(counts: ByteCounts, nowMs: number): string {
    const leftMs = this.estimateLeftMs(counts, nowMs)
    return describeBytes(counts) + (leftMs === undefined ? '' : `, about ${roundTime(leftMs)} left`)
  }

  private estimateLeftMs({ doneBytes, totalBytes }: ByteCounts, nowMs: number): number | undefined {
    const lastBytes = this.samples.at(-1)?.doneBytes ?? 0
    // A count that falls belongs to another attempt.
    this.samples = doneBytes < lastBytes ? [] : this.samples.filter(({ atMs }) => nowMs - atMs <= windowMs)
    // The time before the first byte went into other work, such as opening the repository.
    if (doneBytes > 0 && doneBytes !== lastBytes) this.samples.push({ atMs: nowMs, doneBytes })
    const [first] = this.samples
    if (!first || first.doneBytes === doneBytes || doneBytes >= totalBytes) return undefined
    const measuredMs = nowMs - first.atMs
    return measuredMs < measuredMinMs
      ? undefined
      : ((totalBytes - doneBytes) * measuredMs) / (doneBytes - first.doneBytes)
  }
}

/** Coarse, so that the figure neither flickers nor promises much. */
function roundTime(ms: number): string {
  const seconds = ms / 1000
  if (seconds <= 90) return `${5 * Math.ceil(seconds / 5)} s`
  return seconds <= 2 * 3600 ? `${Math.ceil(seconds / 60)} minutes` : `${Math.round(seconds / 3600)} hours`
}
