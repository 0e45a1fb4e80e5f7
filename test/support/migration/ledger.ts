/** The content of a fake volume: the first so many rows of its application. */
export interface FakeVolume {
  rows: number
  changedAtMs: number
}

/** Knows which rows the applications have acknowledged, in whichever swarm, and notes what would have harmed them. */
export class Ledger {
  /** The time of all hosts. Each write takes a millisecond, so that no two have the same time. */
  nowMs = 1_700_000_000_000
  readonly acknowledged = new Map<string, number>()
  readonly harms = new Set<string>()
  jobRuns = 0

  /** `data` names what the volume is a copy of. */
  write(data: string, volume: FakeVolume, writer: string): void {
    if (volume.rows !== (this.acknowledged.get(data) ?? 0)) this.harms.add(`${writer} has run without rows of ${data}`)
    this.acknowledged.set(data, ++volume.rows)
    volume.changedAtMs = ++this.nowMs
  }
}
