import { createWriteStream } from 'node:fs'
import { mkdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { TimeLimit, type Clock } from '#base/clock.js'
import { internal, invalid, messageOf, unavailable } from '#base/errors.js'
import { writeFileAtomic } from '#sys/atomic-file.js'
import { exec } from '#sys/exec.js'
import { readIfPresent } from '#sys/files.js'
import { removeTree } from '#sys/remove-tree.js'
import { syncFileSystem } from '../kernel/files.js'
import { findProgram } from '../runtime/programs.js'
import { scanners, type Database } from './database.js'
import type { RunScanner, ScannerName, ScanPaths } from './scanners/scanner.js'

/** For the import of a new database and the scan together. */
const minutesMax = 20
const memoryBytesMax = 8 * 1024 ** 3
/** For each file that the program writes: its database, and the unpacked layers. */
const fileBytesMax = 32 * 1024 ** 3
/** Several thousand vulnerabilities take 50 MB. */
const reportBytesMax = 256 * 1024 ** 2
const warningsMax = 10
const messageLengthMax = 1000

export interface ScannerRunDeps {
  clock: Clock
  /** For the scanner's copy of its database, and its temporary files. One scan at a time may use it. */
  folder: string
  /** Has the PATH in which the program is searched. */
  environment: NodeJS.ProcessEnv
}

/** A finished scan. Disposing of it removes its files. */
export interface ScannerRun extends AsyncDisposable {
  paths: ScanPaths
  warnings: string[]
  /** The warnings that say that packages were not checked. */
  unchecked: string[]
}

/**
 * Runs a scanner on an image's archive, after importing its database if that is new. Throws `unavailable` if the program
 * is missing or takes too long, `invalid` for a database that it refuses, and `internal` for a failed scan.
 */
export async function runScanner(
  { clock, folder, environment }: ScannerRunDeps,
  { path, source, scanner: { name, files } }: Required<Database>,
  archive: (signal: AbortSignal) => AsyncIterable<Uint8Array>,
  onImport: () => void,
  outer: AbortSignal,
): Promise<ScannerRun> {
  const command = await commandOf(name, path, environment)
  const timeoutError = (): Error =>
    unavailable(`${name} did not finish within ${minutesMax} minutes with the database ${path}`)
  using limit = new TimeLimit(clock, minutesMax * 60_000, timeoutError, outer)
  const { signal } = limit
  const work = join(folder, 'work')
  const paths = { cache: join(folder, 'scanner'), image: join(work, 'image.tar'), report: join(work, 'report.json') }
  const run = runner(command, work, signal)
  const rethrowAs = (kind: typeof invalid, what: string) => (thrown: unknown) => {
    signal.throwIfAborted()
    throw kind(`${what}: ${messageOf(thrown)}`, thrown)
  }
  try {
    await emptyFolder(work)
    const sourceFile = join(paths.cache, 'source')
    if (readIfPresent(sourceFile) !== source) {
      onImport()
      await emptyFolder(paths.cache)
      await scanners[name]
        .importDatabase(files, paths.cache, run, signal)
        .catch(rethrowAs(invalid, `the vulnerability database ${path} cannot be read as one of ${name}`))
      await syncFileSystem(paths.cache)
      await writeFileAtomic(sourceFile, source)
    }
    const scan = async (): Promise<string[]> => {
      await pipeline(archive(signal), createWriteStream(paths.image))
      const warnings = await scanners[name].scan(paths, run)
      if ((await stat(paths.report)).size > reportBytesMax)
        throw new Error(`its report has over ${reportBytesMax} bytes`)
      return [...new Set(warnings)].map((text) => text.slice(0, messageLengthMax))
    }
    const warnings = await scan().catch(rethrowAs(internal, `${name} cannot scan the image with the database ${path}`))
    const unchecked = warnings.filter((text) => scanners[name].uncheckedWarning.test(text)).slice(0, warningsMax)
    return { paths, warnings: warnings.slice(0, warningsMax), unchecked, [Symbol.asyncDispose]: () => removeTree(work) }
  } catch (thrown) {
    await removeTree(work)
    throw thrown
  }
}

/** A crash may have left files in it. */
async function emptyFolder(path: string): Promise<void> {
  await removeTree(path)
  await mkdir(path, { recursive: true, mode: 0o700 })
}

/** The program gets a network namespace without interfaces, so that no setting or release of it can reach a server. */
async function commandOf(name: ScannerName, database: string, environment: NodeJS.ProcessEnv): Promise<string[]> {
  const find = async (program: string, remedy: string): Promise<string> => {
    const found = await findProgram(program, environment)
    if (found !== undefined) return found
    throw unavailable(`the vulnerability database ${database} needs the program ${program}: ${remedy}`)
  }
  const remedy = 'install the package util-linux'
  return [
    ...[await find('prlimit', remedy), `--data=${memoryBytesMax}`, `--fsize=${fileBytesMax}`, '--core=0'],
    ...[await find('unshare', remedy), '--net'],
    await find(name, "install it in /usr/local/bin, or elsewhere in the daemon's PATH"),
  ]
}

/** The program finds no settings of the host's users, which could hide vulnerabilities. */
function runner([program = '', ...first]: readonly string[], work: string, signal: AbortSignal): RunScanner {
  const baseEnv = { HOME: work, TMPDIR: work, XDG_CONFIG_DIRS: work, NO_COLOR: '1' }
  return async (args, env) => {
    const ended = await exec(program, [...first, ...args], { cwd: work, env: { ...baseEnv, ...env }, signal })
    if (ended.code === 0) return ended.stderr
    // The cause follows the log. After a crash, Go's runtime adds its stacks.
    const at = Math.max(0, ended.stderr.search(/\b(ERROR|FATAL)\b|^(panic|fatal error):/m))
    const [said = ''] = ended.stderr.slice(at).split(/\n\n|\ngoroutine /, 1)
    const text = said.replace(/^(ERROR|FATAL)|\s+/g, ' ').trim()
    throw new Error(text.slice(0, messageLengthMax) || `it ended with ${ended.signal ?? `exit code ${ended.code}`}`)
  }
}
