import { rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'

interface Gap {
  fromMs: number
  toMs: number
  count: number
  /** The name of its file, once it has one. */
  savedAs?: string
}

/** Further losses widen the last gap. */
const gapsMax = 20
const joinedWithinMs = 3_600_000

/** The times whose entries could not be written. Each is the name of an empty file, which even a full disk takes. */
export class Gaps {
  private gaps: Gap[] = []

  constructor(private readonly folder: string) {}

  adopt(fileNames: readonly string[]): void {
    this.gaps = fileNames.toSorted().flatMap((savedAs) => {
      const found = /^gap-(\d{1,15})-(\d{1,15})-(\d+)$/.exec(savedAs)
      return found ? { fromMs: Number(found[1]), toMs: Number(found[2]), count: Number(found[3]), savedAs } : []
    })
  }

  add(timeMs: number): void {
    const last = this.gaps.at(-1)
    if (last && (timeMs - last.toMs < joinedWithinMs || this.gaps.length >= gapsMax)) {
      last.fromMs = Math.min(last.fromMs, timeMs)
      last.toMs = Math.max(last.toMs, timeMs)
      last.count++
    } else this.gaps.push({ fromMs: timeMs, toMs: timeMs, count: 1 })
  }

  async save(): Promise<void> {
    for (const gap of this.gaps) {
      const name = `gap-${gap.fromMs}-${gap.toMs}-${gap.count}`
      if (name === gap.savedAs) continue
      const path = join(this.folder, name)
      const create = (): Promise<void> => writeFile(path, '', { mode: 0o600 })
      await (gap.savedAs === undefined ? create() : rename(join(this.folder, gap.savedAs), path).catch(create))
      gap.savedAs = name
    }
  }

  describeSince(sinceMs: number): string[] {
    return this.gaps
      .filter(({ toMs }) => toMs >= sinceMs)
      .map(({ fromMs, toMs, count }) => {
        const [from, to] = [fromMs, toMs].map((ms) => new Date(ms).toISOString())
        return `${count === 1 ? `1 entry of ${from}` : `${count} entries from ${from} to ${to}`} could not be written`
      })
  }
}
