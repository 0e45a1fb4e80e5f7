import { mkdir, open, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { AuditBackend, AuditSeries } from '#api/audit/backend.js'
import type { Clock, Timer } from '#base/clock.js'
import { errnoOf, messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { AuditEntry, AuditLine, AuditQuery } from '#model/access/audit-json.js'
import { matchesStack } from '#model/access/user.js'
import { writeFileAtomic } from '#sys/atomic-file.js'
import { Gaps } from './gaps.js'
import { appendLines, encodeEntries, readEntries, Segments } from './segments.js'

interface AuditLogDeps {
  folder: string
  clock: Clock
  log: Logger
  segmentBytes?: number
}

const allSeries: readonly AuditSeries[] = ['changes', 'refusals']
/** The entries of one series that may wait for a slow disk. */
const waitingMax = 10_000
/** A segment exceeds its size by at most this many entries. */
const writtenAtOnce = 100
const syncAfterMs = 1_000
const warnOfLossForMs = 24 * 3_600_000
const probeAfterMs = 10_000
/** More than a block, so that a full disk cannot take it. Readers skip blank lines. */
const probeLine = `${' '.repeat(4_096)}\n`

/**
 * The audit log of one host. Ended requests go to the segments of their series. A journal has the requests that are under
 * way, so that the next daemon can record those that a crash has interrupted. No request waits for the disk, or fails
 * with it: a full disk must not refuse the command that frees it.
 */
export class AuditLog implements AuditBackend, AsyncDisposable {
  private readonly segments: Record<AuditSeries, Segments>
  private readonly gaps: Gaps
  private readonly journalPath: string
  private readonly segmentBytes: number
  /** The requests that have begun and are not in a segment yet, by id. */
  private readonly running = new Map<string, AuditEntry>()
  private readonly waiting: Record<AuditSeries, AuditEntry[]> = { changes: [], refusals: [] }
  private readonly unjournaled = new Map<string, AuditEntry>()
  private readonly unsynced = new Set<string>()
  /** The times of the entries that a failed sync would lose. */
  private readonly unsyncedTimesMs: number[] = []
  private readonly failures = new Map<AuditSeries, string>()
  /** The end of all writes so far. It never rejects. */
  private written = Promise.resolve()
  private synced = Promise.resolve()
  private isFlushQueued = false
  private isClosed = false
  private syncTimer: Timer | undefined
  private probeTimer: Timer | undefined

  private constructor(private readonly deps: AuditLogDeps) {
    const { folder, segmentBytes: bytes = 1024 * 1024 } = deps
    this.segments = {
      changes: new Segments(folder, 'changes', { count: 32, bytes }),
      refusals: new Segments(folder, 'refusals', { count: 8, bytes }),
    }
    this.gaps = new Gaps(folder)
    this.journalPath = join(folder, 'running.jsonl')
    this.segmentBytes = bytes
  }

  static async open(deps: AuditLogDeps): Promise<AuditLog> {
    const audit = new AuditLog(deps)
    await audit.recover().catch((thrown: unknown) => audit.noteFailure('changes', thrown))
    return audit
  }

  /** Why entries cannot be written at present. */
  get problem(): string | undefined {
    const [reason] = this.failures.values()
    return reason === undefined ? undefined : `the audit log cannot be written: ${reason}`
  }

  /** Says what was lost within the last day, because a disk may work again before anybody has seen `problem`. */
  get recentLoss(): string | undefined {
    const gaps = this.gaps.describeSince(this.deps.clock.nowMs() - warnOfLossForMs)
    return gaps.length === 0 ? undefined : `the audit log is incomplete: ${gaps.join('; ')}`
  }

  begin(entry: AuditEntry): void {
    this.running.set(entry.ID, entry)
    this.unjournaled.set(entry.ID, entry)
    void this.flush()
  }

  end(entry: AuditEntry, series: AuditSeries): void {
    if (this.waiting[series].length < waitingMax) this.waiting[series].push(entry)
    else {
      this.noteFailure(series, new Error('the disk is too slow'))
      this.noteLoss(entry, series)
      this.release(entry)
    }
    void this.flush()
  }

  async *read({ sinceMs = 0, user, stack }: AuditQuery): AsyncGenerator<AuditLine[]> {
    const isWanted = (entry: AuditEntry): boolean =>
      Date.parse(entry.Time) >= sinceMs &&
      (user === undefined || entry.User === user) &&
      (stack === undefined || (entry.Stack !== '' && matchesStack(stack, entry.Stack)))
    await this.flush()
    const running = new Map(this.running)
    for (const series of allSeries) {
      for await (const lines of readSeries(this.segments[series], series, sinceMs)) {
        for (const line of lines) if ('Entry' in line) running.delete(line.Entry.ID)
        yield lines.filter((line) => !('Entry' in line) || isWanted(line.Entry))
      }
    }
    yield [...running.values()].filter(isWanted).map((Entry) => ({ Entry }))
    yield this.gaps
      .describeSince(sinceMs)
      .concat(this.problem ?? [])
      .map((Missing) => ({ Missing }))
  }

  /** Requests that end later stay in the journal, and so count as interrupted. */
  async [Symbol.asyncDispose](): Promise<void> {
    const flushed = this.flush()
    this.isClosed = true
    await flushed
    this.syncTimer?.cancel()
    this.probeTimer?.cancel()
    await this.synced
    await this.sync()
  }

  private async recover(): Promise<void> {
    await mkdir(this.deps.folder, { recursive: true, mode: 0o700 })
    const names = await readdir(this.deps.folder)
    for (const part of [this.gaps, ...Object.values(this.segments)]) part.adopt(names)
    for (const entry of await readEntries(this.journalPath).catch(ignoreMissing)) {
      if (entry?.Result === 'running') this.running.set(entry.ID, entry)
      else if (entry) this.running.delete(entry.ID)
    }
    const newest = allSeries.flatMap((series) => this.segments[series].listPaths().slice(-1))
    // A crash can come between an entry and its end in the journal.
    for (const path of this.running.size > 0 ? newest : [])
      for (const entry of await readEntries(path)) if (entry) this.release(entry)
    // A line that a power cut has torn must not take the next one with it.
    for (const path of [...newest, this.journalPath])
      await appendLines(path, '\n').catch((thrown: unknown) => this.noteFailure('changes', thrown))
    for (const entry of this.running.values()) this.end({ ...entry, Result: 'interrupted' }, 'changes')
    await this.flush()
  }

  /** Resolves when all that is waiting now has been written or lost. */
  private flush(): Promise<void> {
    if (this.isFlushQueued || this.isClosed) return this.written
    this.isFlushQueued = true
    return (this.written = this.written.then(async () => {
      this.isFlushQueued = false
      for (const series of allSeries) await this.writeWaiting(series)
      // The segments are on the same disk, and report its faults.
      await this.writeJournal().catch((err: unknown) => this.deps.log.debug('cannot write the journal', { err }))
      await this.gaps.save().catch((err: unknown) => this.deps.log.debug('cannot mark a gap', { err }))
      if (this.unsynced.size > 0)
        this.syncTimer ??= this.deps.clock.setTimer(syncAfterMs, () => {
          this.syncTimer = undefined
          this.synced = this.synced.then(() => this.sync())
        })
    }))
  }

  private async writeWaiting(series: AuditSeries): Promise<void> {
    const waiting = this.waiting[series].splice(0)
    while (waiting.length > 0) {
      const entries = waiting.splice(0, writtenAtOnce)
      const isWritten = await this.append(series, encodeEntries(entries))
      for (const entry of entries) {
        if (isWritten) this.unsyncedTimesMs.push(Date.parse(entry.Time))
        else this.noteLoss(entry, series)
        this.release(entry)
      }
    }
  }

  private async append(series: AuditSeries, text: string): Promise<boolean> {
    try {
      this.unsynced.add(await this.segments[series].append(text))
      this.failures.delete(series)
      return true
    } catch (thrown) {
      this.noteFailure(series, thrown)
      return false
    }
  }

  /** Marks a request as ended in the journal. */
  private release(entry: AuditEntry): void {
    if (!this.running.delete(entry.ID)) return
    if (this.unjournaled.size <= waitingMax) this.unjournaled.set(entry.ID, entry)
    else this.unjournaled.delete(entry.ID)
  }

  private async writeJournal(): Promise<void> {
    if (this.unjournaled.size === 0) return
    const text = encodeEntries(this.unjournaled.values())
    this.unjournaled.clear()
    if ((await appendLines(this.journalPath, text)) > this.segmentBytes / 4)
      await writeFileAtomic(this.journalPath, encodeEntries(this.running.values()))
    this.unsynced.add(this.journalPath)
  }

  private async sync(): Promise<void> {
    if (this.unsynced.size === 0) return
    const paths = [...this.unsynced, this.deps.folder]
    this.unsynced.clear()
    const timesMs = this.unsyncedTimesMs.splice(0)
    for (const path of paths) {
      try {
        await syncData(path)
      } catch (thrown) {
        if (errnoOf(thrown) === 'ENOENT') continue
        this.noteFailure('changes', thrown)
        for (const timeMs of timesMs.splice(0)) this.gaps.add(timeMs)
      }
    }
  }

  private noteLoss(entry: AuditEntry, series: AuditSeries): void {
    this.gaps.add(Date.parse(entry.Time))
    // Anybody can cause refusals, which would flood the daemon's log.
    if (series === 'changes') this.deps.log.warn('a request is missing from the audit log', { ...entry })
  }

  private noteFailure(series: AuditSeries, err: unknown): void {
    if (this.failures.size === 0) this.deps.log.error('cannot write the audit log', { err })
    this.failures.set(series, messageOf(err))
    if (this.isClosed) return
    // The problem has to end with its cause, also on a host that gets no requests.
    this.probeTimer ??= this.deps.clock.setTimer(probeAfterMs, () => {
      this.probeTimer = undefined
      this.written = this.written.then(async () => {
        for (const failed of allSeries) if (this.failures.has(failed)) await this.append(failed, probeLine)
      })
      void this.flush()
    })
  }
}

/** The entries of each segment, with a line for what may be absent after `sinceMs`. */
async function* readSeries(segments: Segments, series: AuditSeries, sinceMs: number): AsyncGenerator<AuditLine[]> {
  let { isRotated } = segments
  /** What is lost was written before the next entry, whose time thus tells whether it matters. */
  const losses = new Set<string>()
  const listLosses = (): AuditLine[] => [...losses].map((Missing) => ({ Missing }))
  for (const path of segments.listPaths()) {
    const lines: AuditLine[] = []
    const entries = await readEntries(path).catch((thrown: unknown) => {
      if (segments.listPaths().includes(path)) losses.add(`a file cannot be read: ${messageOf(thrown)}`)
      else isRotated = true
      return []
    })
    for (const entry of entries) {
      if (entry) lines.push({ Entry: entry })
      else losses.add(`${path} has damaged lines`)
      if (entry?.EndedAt === undefined || (!isRotated && losses.size === 0)) continue
      if (Date.parse(entry.EndedAt) >= sinceMs) {
        if (isRotated) lines.push({ Rotated: `${series} before ${entry.EndedAt} are no longer kept` })
        lines.push(...listLosses())
      }
      isRotated = false
      losses.clear()
    }
    yield lines
  }
  yield listLosses()
}

function ignoreMissing(thrown: unknown): never[] {
  if (errnoOf(thrown) !== 'ENOENT') throw thrown
  return []
}

async function syncData(path: string): Promise<void> {
  await using file = await open(path, 'r')
  await file.datasync()
}
