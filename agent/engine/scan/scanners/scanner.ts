import type { ImageScan, Vulnerability } from '#model/engine-api/image-scan.js'

export type ScannerName = 'grype' | 'trivy'

/** Runs the scanner's program, and returns its standard error. Throws with that text if it fails. */
export type RunScanner = (args: readonly string[], env?: Record<string, string>) => Promise<string>

/** The paths of one scan. */
export interface ScanPaths {
  /** The directory with the scanner's own copy of its database. */
  cache: string
  /** An archive as of `docker save`. */
  image: string
  /** The file for the result. */
  report: string
}

/** The result of a scanner, in our terms. */
export interface ScannerReport {
  Database: ImageScan['Database']
  Vulnerabilities: Vulnerability[]
}

/** A program of others that finds vulnerabilities in images. */
export interface Scanner {
  /**
   * Its files in the file or directory that the administrator has named. None if that is not a database of this
   * scanner.
   */
  databaseFiles(path: string): string[]
  /** Fills the empty directory `cache` from these files, which stay unchanged. */
  importDatabase(files: readonly string[], cache: string, run: RunScanner, signal: AbortSignal): Promise<void>
  /** Writes the report, and returns the warnings. Throws if the image or the database cannot be read. */
  scan(paths: ScanPaths, run: RunScanner): Promise<string[]>
  /** Matches the warnings that say that packages were not checked. */
  uncheckedWarning: RegExp
  /** Blocks for a large report. Throws if it has another format. */
  readReport(paths: ScanPaths): ScannerReport
}
