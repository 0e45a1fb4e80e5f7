import { existsSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { namesIn } from '#sys/files.js'
import { databaseFiles } from './advisory-files.js'
import { grype } from './scanners/grype.js'
import type { Scanner, ScannerName } from './scanners/scanner.js'
import { trivy } from './scanners/trivy.js'

export const scanners: Readonly<Record<ScannerName, Scanner>> = { grype, trivy }

/** The database that the setting `vulnerability-database` names at the moment. */
export interface Database {
  path: string
  /** Changes whenever its files do. */
  source: string
  /** Absent for advisories in the OSV format, which skepd reads itself. */
  scanner?: { name: ScannerName; files: string[] }
}

/** Tells the kind of a database by the names of its files. Throws `invalid` if it has none. */
export function findDatabase(path: string): Database {
  if (existsSync(path) && !hasExportsOfOsv(path))
    for (const name of ['grype', 'trivy'] as const) {
      const files = scanners[name].databaseFiles(resolve(path))
      if (files.length > 0) return { path, source: JSON.stringify(files.map(versionOf)), scanner: { name, files } }
    }
  return { path, source: JSON.stringify(databaseFiles(path)) }
}

const hasExportsOfOsv = (path: string): boolean =>
  statSync(path).isDirectory() && namesIn(path).some((name) => /\.zip$/i.test(name))

function versionOf(file: string): unknown {
  const { size, mtimeMs, ino } = statSync(file)
  return [file, size, mtimeMs, ino]
}
