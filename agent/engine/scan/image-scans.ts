import { join } from 'node:path'
import type { Worker } from 'node:worker_threads'
import { rfc3339, type Clock } from '#base/clock.js'
import { internal, StatusError, unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Bucket } from '#base/key-value.js'
import { RecentEntries } from '#base/recent-entries.js'
import { Semaphore } from '#base/semaphore.js'
import { onAbort } from '#base/abort.js'
import { parseSeverity, vulnerabilityLimitLabel, type ImageScan, type Severity } from '#model/engine-api/image-scan.js'
import { holdImage } from '../build/copy/copy-source.js'
import type { PackageList } from '../packages/package-list.js'
import { errorOf } from '../file-threads/failure.js'
import { formatPlatform } from '../image/descriptor.js'
import type { ImageRecord } from '../image/image-record.js'
import type { ImageStore } from '../image/image-store.js'
import { saveImageAs } from '../image/image-save.js'
import { databaseAdvice } from './advisory-files.js'
import { findDatabase, type Database } from './database.js'
import { runScanner } from './scanner-run.js'
import { rank } from './severity.js'
import { startScan, type FromScan, type ScanResult, type ScanWork } from './thread.js'

/** The number of vulnerabilities by severity. */
export type SeverityCounts = Partial<Record<Severity, number>>

/** The stored result of a scan. */
export interface ScanSummary {
  /** The files of the database that it was made with. */
  source: string
  counts: SeverityCounts
  /** The parts of the image that could not be checked. */
  unchecked: string[]
}

export interface ScanOptions {
  platform?: string
  onProgress?: OnProgress
}

/** Called with a line of progress, while a new database is read. */
type OnProgress = (status: string) => void

type Findings = ScanResult & Pick<ImageScan, 'Unchecked' | 'Scanner' | 'Warnings'>

interface ImageScansDeps {
  store: ImageStore
  ids: IdSource
  clock: Clock
  bucket: Bucket<ScanSummary>
  /** For the index or copy of the database. */
  folder: string
  /** The file or directory of the database, or undefined. */
  database?: string
  /** Containers of images with a vulnerability of this severity or a higher one are refused. */
  limit?: Severity
  /** Under a limit, accepts images that could not be checked completely. */
  allowUnchecked?: boolean
  /** Has the PATH in which scanners are searched. */
  environment?: NodeJS.ProcessEnv
  /** Starts the thread of a scan. */
  start?: (work: ScanWork) => Worker
}

const summariesMax = 10_000

/** Lists the packages in images, and their known vulnerabilities. */
export class ImageScans {
  private readonly summaries: RecentEntries<ScanSummary>
  /** Each scan uses a CPU for seconds. */
  private readonly atOnce = new Semaphore(1)

  constructor(private readonly deps: ImageScansDeps) {
    this.summaries = new RecentEntries(deps.bucket, summariesMax)
  }

  /** Throws `notFound` for the image. */
  async packages(ref: string, platform: string | undefined, signal: AbortSignal): Promise<PackageList> {
    const image = this.deps.store.find(ref, platform)
    return (await this.atOnce.run(() => this.runScan(image, {}, () => undefined, signal), signal)).list
  }

  /**
   * Throws `notFound` for the image, `unavailable` without a database or its scanner, and `invalid` for an unreadable
   * database.
   */
  async scan(ref: string, { platform, onProgress }: ScanOptions, signal: AbortSignal): Promise<ImageScan> {
    const image = this.deps.store.find(ref, platform)
    return await this.atOnce.run(() => this.scanImage(image, onProgress, signal), signal)
  }

  /** The result of an image's latest scan. Undefined if it was not scanned. */
  countsOf(imageId: string): SeverityCounts | undefined {
    return this.summaries.get(imageId)?.counts
  }

  /** The parts of an image that its latest scan could not check. */
  uncheckedOf(imageId: string): string[] {
    return this.summaries.get(imageId)?.unchecked ?? []
  }

  /**
   * Scans an image unless it was scanned with the same database. Throws `forbidden` if it is above the host's limit, or
   * the one in a container's labels, or if it could not be checked completely.
   */
  async requireWithinLimit(
    ref: string,
    platform: string | undefined,
    signal: AbortSignal,
    labels?: Readonly<Record<string, string>>,
    severeRemedy = `"skep image scan ${ref}" lists them`,
  ): Promise<void> {
    const limit = lowestLimit(this.deps.limit, labels?.[vulnerabilityLimitLabel])
    if (!limit) return
    const image = this.deps.store.find(ref, platform)
    const isCurrent = (): boolean => this.summaries.get(image.id)?.source === this.database().source
    if (!isCurrent())
      await this.atOnce.run(async () => {
        // The tasks of a service come together, and need only one scan.
        if (!isCurrent()) await this.scanImage(image, undefined, signal)
      }, signal)
    const counts = this.countsOf(image.id) ?? {}
    const severe = (Object.keys(counts) as Severity[]).filter((severity) => rank(severity) >= rank(limit.severity))
    const refusal = (cause: string, remedy: string): StatusError =>
      new StatusError(
        'forbidden',
        `image ${ref} was refused: ${cause}, and ${limit.setting} is ${limit.severity}. ${remedy}`,
      )
    const found = severe.map((severity) => `${counts[severity]} ${severity}`).join(', ')
    if (severe.length > 0) throw refusal(`it has vulnerabilities (${found})`, severeRemedy)
    const unchecked = this.uncheckedOf(image.id)
    if (unchecked.length > 0 && !this.deps.allowUnchecked)
      throw refusal(
        `it could not be checked for vulnerabilities (${unchecked.join('; ')})`,
        'Use a database that covers it, or set "vulnerability-allow-unchecked" in the daemon\'s configuration',
      )
  }

  private database(): Database {
    if (this.deps.database !== undefined) return findDatabase(this.deps.database)
    throw unavailable(
      `this host has no database of vulnerabilities: ${databaseAdvice}, and set "vulnerability-database" in the daemon's configuration to its path`,
    )
  }

  private async scanImage(
    image: ImageRecord,
    onProgress: OnProgress = () => undefined,
    signal: AbortSignal,
  ): Promise<ImageScan> {
    const { scanner, ...database } = this.database()
    const { list, found, ...more } = scanner
      ? await this.askScanner(image, { ...database, scanner }, onProgress, signal)
      : await this.lookUp(image, database, onProgress, signal)
    if (!found) throw internal('the scan has no result')
    const counts: SeverityCounts = {}
    for (const { Severity: severity } of found.Vulnerabilities) counts[severity] = (counts[severity] ?? 0) + 1
    const unchecked = found.Unchecked ?? more.Unchecked ?? []
    await this.summaries.put(image.id, { source: database.source, counts, unchecked })
    const { id = '', version = '' } = list.distribution ?? {}
    return {
      Id: image.id,
      Platform: formatPlatform(image.config),
      ScannedAt: rfc3339(this.deps.clock.nowMs()),
      Distribution: `${id} ${version}`.trim(),
      Packages: list.packages.length,
      ...more,
      ...found,
    }
  }

  private async lookUp(
    image: ImageRecord,
    { path }: Database,
    onProgress: OnProgress,
    signal: AbortSignal,
  ): Promise<Findings> {
    const work = { database: { path, index: join(this.deps.folder, 'advisories') } }
    return await this.runScan(image, work, onProgress, signal)
  }

  /** The image's packages are listed here too, because scanners pass over a list of packages that is damaged. */
  private async askScanner(
    image: ImageRecord,
    database: Required<Database>,
    onProgress: OnProgress,
    signal: AbortSignal,
  ): Promise<Findings> {
    const { store, clock, folder, environment = process.env } = this.deps
    const { name } = database.scanner
    await using run = await runScanner(
      { clock, folder, environment },
      database,
      (limit) => saveImageAs(store, image.id, [], true, limit),
      () => onProgress(`Importing the database of ${name}`),
      signal,
    )
    const result = await this.runScan(image, { scanned: { name, paths: run.paths } }, onProgress, signal)
    return {
      ...result,
      Scanner: name,
      ...(run.warnings.length > 0 && { Warnings: run.warnings }),
      ...(run.unchecked.length > 0 && { Unchecked: run.unchecked }),
    }
  }

  private async runScan(
    image: ImageRecord,
    work: Omit<ScanWork, 'root'>,
    onProgress: OnProgress,
    signal: AbortSignal,
  ): Promise<ScanResult> {
    const { store, ids, start = startScan } = this.deps
    await using held = await holdImage(image, { snapshots: store.snapshots, ids })
    return await runScan(() => start({ ...work, root: held.root }), onProgress, signal)
  }
}

function lowestLimit(ofHost?: Severity, label?: string): { severity: Severity; setting: string } | undefined {
  const setting = `the label ${vulnerabilityLimitLabel}`
  const asked = label === undefined ? undefined : parseSeverity(label, ` in ${setting}`)
  if (asked && (!ofHost || rank(asked) < rank(ofHost))) return { severity: asked, setting }
  return ofHost && { severity: ofHost, setting: 'vulnerability-limit' }
}

function runScan(start: () => Worker, onProgress: OnProgress, signal: AbortSignal): Promise<ScanResult> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted()
    const worker = start()
    const aborted = onAbort(signal, () => void worker.terminate())
    worker.on('message', (message: FromScan) => {
      if (message.kind === 'records') onProgress(`Reading advisories: ${message.read.toLocaleString('en')}`)
      else if (message.kind === 'done') resolve(message.result)
      else reject(errorOf(message.failure))
    })
    worker.on('error', (thrown: Error) => reject(internal(`the scan ended early: ${thrown.message}`, thrown)))
    worker.on('exit', () => {
      aborted[Symbol.dispose]()
      reject(signal.aborted ? (signal.reason as Error) : internal('the scan ended early'))
    })
  })
}
