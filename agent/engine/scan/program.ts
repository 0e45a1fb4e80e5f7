// The program of the thread that scans an image.
import { parentPort, workerData } from 'node:worker_threads'
import { internal, invalid, messageOf } from '#base/errors.js'
import { ImageFiles } from '../build/output/image-files.js'
import { findPackages } from '../packages/package-list.js'
import { failureOf } from '../file-threads/failure.js'
import { findGaps } from './coverage.js'
import { scanners } from './database.js'
import { openIndex } from './index-writer.js'
import { findVulnerabilities } from './scan.js'
import { distinctFindings } from './scanners/findings.js'
import type { ScannerName, ScannerReport, ScanPaths } from './scanners/scanner.js'
import type { FromScan, ScanResult, ScanWork } from './thread.js'

const recordsShown = 1000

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

const sendToDaemon = (message: FromScan): void => parentPort?.postMessage(message)

function showProgress(read: number): void {
  if (read % recordsShown === 0) sendToDaemon({ kind: 'records', read })
}

scan((workerData as { work: ScanWork }).work, showProgress).then(
  (result) => sendToDaemon({ kind: 'done', result }),
  (thrown: unknown) => sendToDaemon({ kind: 'failed', failure: failureOf(thrown) }),
)
