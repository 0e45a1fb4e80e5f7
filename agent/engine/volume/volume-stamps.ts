import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { errnoOf } from '#base/errors.js'
import type { Bucket } from '#base/key-value.js'
import { parseStamp, setbackOf, withSetback, type CopyStamp, type HeldStamp } from '#model/data/volume-stamp.js'
import { writeFileAtomic } from '#sys/atomic-file.js'
import type { VolumeContents, VolumeContentsDeps } from './volume-contents.js'
import type { VolumeRecord } from './volume-record.js'

interface VolumeStampsDeps extends Pick<VolumeContentsDeps, 'recordOf' | 'change' | 'folderOf' | 'clock'> {
  contents: Pick<VolumeContents, 'hasVanished'>
  hostId: string
  /** Has the highest stamp of this host, in case that its clock is set back. */
  saved: Bucket<number>
}

/** The first and the last stamp of a time in which one daemon has stamped the volume. */
type Span = [fromMs: number, toMs: number]

/** Beside `_data`, so that it goes back with the volume's disk. */
export const stampsFile = 'stamps'
const spansMax = 100
/** A wall clock that jumps by more was set, or the machine was resumed from a snapshot of its memory. */
const clockJumpMinMs = 1_000
/** The clocks of hosts may differ by this much. */
const clockSkewMaxMs = 10 * 60_000

/**
 * Notices when a plain volume has gone back in time. See `CopyStamp`.
 *
 * A volume keeps its stamps as spans, and each daemon begins a new one. Say that a volume has [10, 20] in a snapshot, goes
 * on to [10, 50], and then returns from the snapshot. Its next stamps give [10, 20] [60, 70], so the copy with the stamp
 * 50 is still seen to be from another history. A counter would have caught up with it.
 */
export class VolumeStamps {
  private readonly host: string
  private highestMs: number
  /** By volume: the end of the span that this daemon has begun, and the wall clock's offset then. */
  private readonly open = new Map<string, { toMs: number; offsetMs: number }>()

  constructor(private readonly deps: VolumeStampsDeps) {
    this.host = createHash('sha256').update(deps.hostId).digest('hex').slice(0, 12)
    this.highestMs = deps.saved.get('highest') ?? 0
  }

  /** For a volume that comes to this host now. It owes nothing to earlier stamps. */
  begin(): NonNullable<VolumeRecord['stamps']> {
    return { floorMs: Math.max(Math.floor(this.deps.clock.nowMs()), this.highestMs) }
  }

  /** Stamps the volumes for a copy of them. Undefined if their disk refuses, because the copy matters most then. */
  async issue(names: readonly string[]): Promise<string | undefined> {
    const { recordOf, clock, saved } = this.deps
    const earlier = names.map((name) => recordOf(name)?.stamps).map((one) => one?.lastMs ?? one?.floorMs ?? 0)
    const ms = Math.max(Math.floor(clock.nowMs()), Math.max(this.highestMs, ...earlier) + 1)
    this.highestMs = ms
    try {
      await saved.put('highest', ms)
      for (const name of names) await this.add(name, ms)
    } catch {
      return undefined
    }
    return `${this.host}-${ms}`
  }

  /** Whether nothing can have replaced the volume's disk since its last stamp. */
  isUnbroken(name: string): boolean {
    const open = this.open.get(name)
    return open !== undefined && Math.abs(open.offsetMs - this.readOffsetMs()) < clockJumpMinMs
  }

  /** Undefined unless the volume has come here from another host, so long after its creation that clocks show it. */
  findArrival(name: string): HeldStamp | undefined {
    const { createdMs = 0, stamps } = this.deps.recordOf(name) ?? {}
    if (!stamps || stamps.floorMs <= createdMs + clockSkewMaxMs) return undefined
    return { volume: name, createdMs, stamp: `${this.host}-${stamps.floorMs}` }
  }

  /** As `check`, for what another node holds of a volume with this identity. */
  async compare({ volume, createdMs, stamp, standbyId }: HeldStamp): Promise<void> {
    if (this.deps.recordOf(volume)?.createdMs !== createdMs) return
    await this.check(volume, [stamp], standbyId === undefined ? [stamp] : [])
  }

  async checkAll(names: readonly string[], copies: readonly CopyStamp[] = []): Promise<void> {
    for (const name of names)
      await this.check(
        name,
        copies.flatMap(({ volume, stamp }) => (volume === name ? stamp : [])),
      )
  }

  /**
   * Compares the volume with the stamps of its copies. If it has gone back, it gets a label that keeps the newer backups,
   * and a new identity, so that a standby node keeps its copy aside. `ofSeries` has stamps that are surely of this very
   * volume, so that a later one of another host shows a move that this host has forgotten.
   */
  async check(name: string, stamps: readonly string[], ofSeries: readonly string[] = []): Promise<void> {
    const { recordOf, contents, clock } = this.deps
    if (stamps.length === 0 && recordOf(name)?.stamps?.lastMs === undefined) return
    if (await contents.hasVanished(name)) return
    await this.deps.change(name, async (record) => {
      if (!record || !recordOf(name)) return undefined
      const spans = await this.readSpans(name, record)
      const floorMs = record.stamps?.floorMs ?? record.createdMs
      const isLost = (ms: number): boolean => ms > floorMs && !spans.some(([from, to]) => from <= ms && ms <= to)
      const lost = [...this.timesOf(stamps, 'own'), record.stamps?.lastMs ?? 0].filter(isLost)
      if (!record.stamps) return lost.length > 0 ? this.markSetback(record, spans, lost) : undefined
      const { aheadMs: knownMs = 0 } = record.stamps
      const aheadMs = Math.max(knownMs, ...this.timesOf(stamps, 'others').filter((ms) => ms > clock.nowMs()))
      lost.push(...this.timesOf(ofSeries, 'others').filter((ms) => ms > Math.max(floorMs + clockSkewMaxMs, aheadMs)))
      if (lost.length > 0) return this.markSetback(record, spans, lost)
      return aheadMs > knownMs ? { ...record, stamps: { ...record.stamps, aheadMs } } : undefined
    })
  }

  private markSetback(record: VolumeRecord, spans: readonly Span[], lost: readonly number[]): VolumeRecord {
    const firstMs = Math.min(...lost)
    const kept = spans.flatMap(([, toMs]) => (toMs < firstMs ? toMs : []))
    const sinceMs = Math.max(record.stamps?.floorMs ?? record.createdMs, ...kept)
    const beforeMs = Math.min(sinceMs, setbackOf(record.labels)?.beforeMs ?? Infinity)
    const noticedMs = Math.max(this.begin().floorMs, record.createdMs, ...lost) + 1
    this.highestMs = noticedMs
    const labels = withSetback(record.labels, { beforeMs, noticedMs })
    // One more than before may be an identity that the volume has had in the lost time.
    return {
      ...record,
      labels,
      createdMs: noticedMs,
      stamps: { floorMs: noticedMs, aheadMs: record.stamps?.aheadMs ?? 0 },
    }
  }

  private add(name: string, ms: number): Promise<void> {
    return this.deps.change(name, async (record) => {
      if (!record || !this.deps.recordOf(name)) return undefined
      const spans = await this.readSpans(name, record)
      const last = spans.at(-1)
      // A backup and a standby copy may stamp their volumes at once, so stamps arrive in any order.
      if (last && this.isUnbroken(name) && last[1] === this.open.get(name)?.toMs)
        spans.splice(-1, 1, [Math.min(last[0], ms), Math.max(last[1], ms)])
      else spans.push([ms, ms])
      const [first, second] = spans
      if (first && second && spans.length > spansMax) spans.splice(0, 2, [first[0], second[1]])
      // The file is synced before anybody hears of the stamp, so a power cut cannot leave it behind a copy.
      await writeFileAtomic(this.pathOf(name), JSON.stringify(spans))
      this.open.set(name, { toMs: spans.at(-1)?.[1] ?? ms, offsetMs: this.readOffsetMs() })
      return {
        ...record,
        stamps: { floorMs: ms - 1, ...record.stamps, lastMs: Math.max(ms, record.stamps?.lastMs ?? 0) },
      }
    })
  }

  /** Without the file, as after a user has copied `_data` to a new disk, the record counts. */
  private async readSpans(name: string, { stamps }: VolumeRecord): Promise<Span[]> {
    try {
      const spans: unknown = JSON.parse(await readFile(this.pathOf(name), 'utf8'))
      if (Array.isArray(spans) && spans.every(isSpan)) return spans
    } catch (thrown) {
      if (errnoOf(thrown) !== 'ENOENT' && !(thrown instanceof SyntaxError)) throw thrown
    }
    return stamps?.lastMs === undefined ? [] : [[stamps.floorMs, stamps.lastMs]]
  }

  private timesOf(stamps: readonly string[], whose: 'own' | 'others'): number[] {
    const parsed = stamps.flatMap((stamp) => parseStamp(stamp) ?? [])
    return parsed.filter(({ host }) => (host === this.host) === (whose === 'own')).map(({ ms }) => ms)
  }

  private readOffsetMs(): number {
    return this.deps.clock.nowMs() - this.deps.clock.monotonicMs()
  }

  private pathOf(name: string): string {
    return join(dirname(this.deps.folderOf(name)), stampsFile)
  }
}

function isSpan(value: unknown): value is Span {
  return Array.isArray(value) && value.length === 2 && value.every(Number.isSafeInteger)
}
