import { Worker, type WorkerOptions } from 'node:worker_threads'
import type { ImageScan } from '#model/engine-api/image-scan.js'
import type { Failure } from '../file-threads/failure.js'
import type { PackageList } from '../packages/package-list.js'
import type { ScannerName, ScanPaths } from './scanners/scanner.js'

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

/** Enough for the index of all databases of osv.dev. */
const heapMbMax = 1024

/** Starts the thread from a program's URL, either of its text or of its file. */
export const scanThreadOptions = (program: string, work: ScanWork): WorkerOptions => ({
  name: 'skep: scan',
  workerData: { program, work },
  resourceLimits: { maxOldGenerationSizeMb: heapMbMax },
})

/** Starts a thread for one scan. The build replaces `program.ts` by its text, as for the threads that work on files. */
export function startScan(work: ScanWork): Worker {
  const text = process.env.SKEP_SCAN_THREAD
  const options = scanThreadOptions(import.meta.url, work)
  return text === undefined
    ? new Worker(new URL('program.ts', import.meta.url), options)
    : new Worker(text, { ...options, eval: true })
}
