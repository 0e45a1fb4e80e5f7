import { isMainThread, parentPort, Worker, workerData, type WorkerOptions } from 'node:worker_threads'
import { internal, invalid, messageOf } from '#base/errors.js'
import type { ImageScan } from '#model/engine-api/image-scan.js'
import { ImageFiles } from '../build/output/image-files.js'
import { findPackages, type PackageList } from '../packages/package-list.js'
import { failureOf, type Failure } from '../file-threads/failure.js'
import { findGaps } from './coverage.js'
import { scanners } from './database.js'
import { openIndex } from './index-writer.js'
import { findVulnerabilities } from './scan.js'
import { distinctFindings } from './scanners/findings.js'
import type { ScannerName, ScannerReport, ScanPaths } from './scanners/scanner.js'

/** A request to list the packages of an image, and to look them up if there is a database. */
export interface ScanWork {
  /** The image's files. */
  root: string
  /** The database and its index. */
  database?: { path: string; index: string }
  /** In place of `database`: a scanner that has written its report. */
  scanned?: { name: ScannerName; paths: ScanPaths }
}

export interface ScanResult {
  list: PackageList
  found?: Pick<ImageScan, 'Database' | 'Vulnerabilities' | 'Uncovered' | 'Unchecked'>
}

export type FromScan =
  { kind: 'records'; read: number } | { kind: 'done'; result: ScanResult } | { kind: 'failed'; failure: Failure }

const role = 'skep: scan'
/** Enough for the index of all databases of osv.dev. */
const heapMbMax = 1024
const recordsShown = 1000

/** Starts the thread from a program's URL, either of its text or of its file. */
export const scanThreadOptions = (program: string, work: ScanWork): WorkerOptions => ({
  name: role,
  workerData: { role, program, work },
  resourceLimits: { maxOldGenerationSizeMb: heapMbMax },
})

/**
 * Starts a thread for one scan. This file is its program, which the build replaces by the program's text, as for the
 * threads that work on files.
 */
export function startScan(work: ScanWork): Worker {
  const text = process.env.SKEP_SCAN_THREAD
  const options = scanThreadOptions(import.meta.url, work)
  return text === undefined
    ? new Worker(new URL(import.meta.url), options)
    : new Worker(text, { ...options, eval: true })
}

async function scan({ root, database, scanned }: ScanWork, onProgress: (records: number) => void): Promise<ScanResult> {
  const held = { root, [Symbol.asyncDispose]: () => Promise.resolve() }
  await using files = new ImageFiles(held, new AbortController().signal)
  const list = await findPackages(files)
  if (scanned) return { list, found: readReport(scanned.name, scanned.paths) }
  if (!database) return { list }
  using index = await openIndex(database.path, database.index, onProgress)
  const { advisories, ecosystems, modified } = index.description
  if (advisories === 0) throw invalid(`the vulnerability database ${database.path} has no advisories in the OSV format`)
  const found = findVulnerabilities(list, index)
  return {
    list,
    found: {
      Database: { Advisories: advisories, ModifiedAt: modified },
      Vulnerabilities: found,
      ...findGaps(list, ecosystems, found),
    },
  }
}

function readReport(name: ScannerName, paths: ScanPaths): ScannerReport {
  try {
    const { Database: database, Vulnerabilities: found } = scanners[name].readReport(paths)
    return { Database: database, Vulnerabilities: distinctFindings(found) }
  } catch (thrown) {
    throw internal(`the report of ${name} cannot be read: ${messageOf(thrown)}`, thrown)
  }
}

const own = workerData as { role?: unknown; work?: ScanWork } | null
if (!isMainThread && own?.role === role && own.work) {
  const sendToDaemon = (message: FromScan): void => parentPort?.postMessage(message)
  const onProgress = (read: number): void => {
    if (read % recordsShown === 0) sendToDaemon({ kind: 'records', read })
  }
  scan(own.work, onProgress).then(
    (result) => sendToDaemon({ kind: 'done', result }),
    (thrown: unknown) => sendToDaemon({ kind: 'failed', failure: failureOf(thrown) }),
  )
}
