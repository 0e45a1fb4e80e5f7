import { createHash } from 'node:crypto'
import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'
import { unlessAborted } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { invalid, notFound } from '#base/errors.js'
import { GrpcFrameReader, grpcFrame } from '#base/grpc-frame.js'
import type { Bucket, KeyValueStore } from '#base/key-value.js'
import type { Logger } from '#base/log.js'
import type { Statement } from './backend.js'
import { traceOf, traceType, type Span } from './build-spans.js'
import { digestOf } from '#sys/digest.js'
import type { Export } from './exporter.js'
import { buildkit } from './gen/buildkit.js'
import { statusOf } from './grpc.js'

/** As in BuildKit. Pinned builds do not count. */
const buildsMax = 50
const pinnedMax = 200
/** The most progress that is kept of a build. What follows is dropped. */
const logBytesMax = 2 * 1024 * 1024
const refLengthMax = 256

/** A build as the client requested it. */
export interface BuildDescription {
  ref: string
  frontend: string
  attributes: Readonly<Record<string, string>>
  exports: readonly Export[]
}

interface BuildRecord extends BuildDescription {
  startedMs: number
  endedMs?: number
  error?: { code: number; message: string }
  /** The answer to the client. */
  response: Readonly<Record<string, string>>
  steps: { total: number; completed: number; cached: number }
  /** Absent if no trace was recorded. */
  spans?: readonly Span[]
  statements: readonly Statement[]
  pinned: boolean
}

/** The end of a build, for its record. */
export interface BuildResult {
  response: Record<string, string>
  statements: readonly Statement[]
}

/** The parts of a running build that its record needs. */
export interface RecordedJob {
  readonly progress: { readonly counts: BuildRecord['steps']; readonly spans: readonly Span[] }
  /** Gets every message of the progress. */
  record: ((message: Buffer) => void) | undefined
  /** The request that the client has sent to a frontend since the build began. */
  readonly request: Pick<BuildDescription, 'frontend' | 'attributes'> | undefined
}

/** The recent builds of this host with their logs: BuildKit's build history (`docker buildx history`). */
export class BuildHistory {
  private readonly records: Bucket<BuildRecord>
  private readonly logs: Bucket<Uint8Array>
  private readonly ended = new Map<string, BuildRecord>()
  private readonly running = new Map<string, { record: BuildRecord; job: RecordedJob }>()
  /** The traces that clients were told of. Their data is made on demand. */
  private readonly traces = new WeakMap<BuildRecord, buildkit.control.IDescriptor>()
  private readonly listeners = new Set<() => void>()

  constructor(
    db: KeyValueStore,
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {
    this.records = db.bucket('build-history')
    this.logs = db.bucket('build-history-logs')
    const found = this.records.list().sort((a, b) => a.value.startedMs - b.value.startedMs)
    for (const { value } of found) this.ended.set(value.ref, value)
  }

  /** Runs a build, and keeps its record and its log, also if it fails. */
  async run(
    job: RecordedJob,
    description: BuildDescription,
    build: () => Promise<BuildResult>,
  ): Promise<Record<string, string>> {
    const { ref } = description
    const log: Buffer[] = []
    let bytes = 0
    job.record = (message) => {
      bytes += message.length
      if (bytes <= logBytesMax) log.push(grpcFrame(message))
    }
    const none = { total: 0, completed: 0, cached: 0 }
    const record = { startedMs: this.clock.nowMs(), response: {}, steps: none, statements: [], pinned: false }
    const begun: BuildRecord = { ...description, ...record }
    this.running.set(ref, { record: begun, job })
    this.notifyListeners()
    const end = async (result: Partial<BuildRecord>): Promise<void> => {
      job.record = undefined
      const endedMs = this.clock.nowMs()
      try {
        const steps = { ...job.progress.counts }
        const spans = [...job.progress.spans]
        await this.keep({ ...begun, ...job.request, ...result, endedMs, steps, spans }, Buffer.concat(log))
      } catch (err) {
        // The build itself has its result.
        this.logger.error('cannot save the record of a build', { build: ref, err })
      }
    }
    try {
      const result = await build()
      await end(result)
      return result.response
    } catch (thrown) {
      await end({ error: statusOf(thrown) })
      throw thrown
    } finally {
      this.running.delete(ref)
      this.notifyListeners()
    }
  }

  /**
   * The builds as encoded events: the current builds, and unless `earlyExit`, each later change until the signal. A
   * build that runs is reported as started, and later as complete.
   */
  async *events(
    { ref, activeOnly, earlyExit }: Pick<buildkit.control.BuildHistoryRequest, 'ref' | 'activeOnly' | 'earlyExit'>,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const { BuildHistoryEvent } = buildkit.control
    const { Type } = BuildHistoryEvent
    const sentRecords = new Map<string, BuildRecord>()
    for (;;) {
      let wake = (): void => undefined
      const changed = new Promise<void>((resolve) => (wake = resolve))
      if (!earlyExit) this.listeners.add(wake)
      const present = new Map([
        ...[...this.ended.values()].map((record) => [record.ref, record] as const),
        ...[...this.running.values()].map(({ record }) => [record.ref, record] as const),
      ])
      for (const [key, record] of present) {
        if ((ref !== '' && ref !== key) || sentRecords.get(key) === record) continue
        const isOver = record.endedMs !== undefined
        if (isOver && activeOnly && !sentRecords.has(key)) continue
        sentRecords.set(key, record)
        const type = isOver ? Type.COMPLETE : Type.STARTED
        yield BuildHistoryEvent.encode({ type, record: this.toHistoryRecord(record) }).finish()
      }
      for (const key of sentRecords.keys()) {
        if (present.has(key)) continue
        sentRecords.delete(key)
        yield BuildHistoryEvent.encode({ type: Type.DELETED, record: { ref: key } }).finish()
      }
      if (earlyExit) return
      try {
        await unlessAborted(changed, signal)
      } finally {
        this.listeners.delete(wake)
      }
    }
  }

  /** The progress of a build that is over. Undefined if there is no such build. */
  async log(ref: string): Promise<Buffer[] | undefined> {
    const packed = this.ended.has(ref) ? this.logs.get(keyOf(ref)) : undefined
    return packed && new GrpcFrameReader(logBytesMax).push(await promisify(gunzip)(packed))
  }

  /** Removes a build, or keeps it however many follow. Throws `notFound`, and `invalid` for one too many. */
  async update(ref: string, { pinned, remove }: { pinned: boolean; remove: boolean }): Promise<void> {
    const record = this.ended.get(ref)
    if (!record) throw notFound(`failed to get ref ${ref.slice(0, refLengthMax)}: no build of this name is known`)
    if (remove) await this.forget(ref)
    else if (record.pinned !== pinned) {
      if (pinned && [...this.ended.values()].filter((one) => one.pinned).length >= pinnedMax)
        throw invalid(`at most ${pinnedMax} builds are pinned: remove one first`)
      const changed = { ...record, pinned }
      await this.records.put(keyOf(ref), changed)
      this.ended.set(ref, changed)
    }
    this.notifyListeners()
  }

  /** A statement about a build, or its trace, by its digest. */
  blob(digest: string): Uint8Array | undefined {
    const traced = [...this.ended.values()].find((record) => this.traces.get(record)?.digest === digest)
    if (traced) return traceData(traced)
    for (const { statements } of this.ended.values())
      for (const { data } of statements) if (digestOf(data) === digest) return data
    return undefined
  }

  private async keep(record: BuildRecord, log: Buffer): Promise<void> {
    const { ref } = record
    // The log first: a log without a record is never read, and replaced with the next build of this name.
    await this.logs.put(keyOf(ref), await promisify(gzip)(log))
    await this.records.put(keyOf(ref), record)
    this.ended.delete(ref)
    this.ended.set(ref, record)
    const others = [...this.ended.values()].filter(({ pinned }) => !pinned)
    for (const oldest of others.slice(0, Math.max(0, others.length - buildsMax))) await this.forget(oldest.ref)
  }

  private async forget(ref: string): Promise<void> {
    this.ended.delete(ref)
    await this.records.delete(keyOf(ref))
    await this.logs.delete(keyOf(ref))
  }

  private notifyListeners(): void {
    for (const listener of this.listeners) listener()
    this.listeners.clear()
  }

  private toHistoryRecord(record: BuildRecord): buildkit.control.IBuildHistoryRecord {
    const { ref, frontend, attributes, exports, startedMs, endedMs, error, response, statements, pinned } = record
    const steps = this.running.get(ref)?.job.progress.counts ?? record.steps
    const results = new Map<string, buildkit.control.IDescriptor[]>()
    for (const { platform, type, data } of statements) {
      const mediaType = 'application/vnd.in-toto+json'
      const annotations = { 'in-toto.io/predicate-type': type }
      const descriptor = { mediaType, digest: digestOf(data), size: data.length, annotations }
      results.set(platform, [...(results.get(platform) ?? []), descriptor])
    }
    const [only, ...more] = results.values()
    return {
      ref,
      frontend,
      frontendAttrs: { ...attributes },
      exporters: exports.map(({ type, attributes: attrs }) => ({ type, attrs: { ...attrs } })),
      ...(error && { error }),
      createdAt: timestamp(startedMs),
      ...(endedMs !== undefined && { completedAt: timestamp(endedMs) }),
      exporterResponse: { ...response },
      ...(only && more.length === 0 && { result: { attestations: only } }),
      ...(more.length > 0 && {
        results: Object.fromEntries([...results].map(([platform, attestations]) => [platform, { attestations }])),
      }),
      ...(endedMs !== undefined && { trace: this.traceDescriptor(record) }),
      pinned,
      cachedSteps: steps.cached,
      totalSteps: steps.total,
      completedSteps: steps.completed,
    }
  }

  private traceDescriptor(record: BuildRecord): buildkit.control.IDescriptor {
    const known = this.traces.get(record)
    if (known) return known
    const data = traceData(record)
    const descriptor = { mediaType: traceType, digest: digestOf(data), size: data.length }
    this.traces.set(record, descriptor)
    return descriptor
  }
}

function traceData({ ref, startedMs, endedMs = startedMs, error, spans = [] }: BuildRecord): Buffer {
  return traceOf(ref, { name: 'build', startedMs, completedMs: endedMs, ...(error && { error: error.message }) }, spans)
}

/** Keys of the store are shorter than a client's reference may be. */
function keyOf(ref: string): string {
  return createHash('sha256').update(ref).digest('hex')
}

export function timestamp(ms: number): buildkit.control.ITimestamp {
  return { seconds: Math.floor(ms / 1000), nanos: Math.floor(ms % 1000) * 1e6 }
}
