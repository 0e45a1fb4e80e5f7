/** Examines the data on this machine that is about to be copied into a volume. */
import { createHash } from 'node:crypto'
import {
  accessSync,
  constants,
  existsSync,
  lstatSync,
  opendirSync,
  readlinkSync,
  statSync,
  type BigIntStats,
} from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { errnoOf, invalid, messageOf } from '#base/errors.js'
import { TimeSlice } from '#base/time-slice.js'
import { withSlashes } from '#sys/portable-files.js'
import { findBinder, findFileUsers } from './open-files.js'
import { isWithin, type BoundPath } from './project-path.js'

export interface LocalData {
  files: number
  bytes: number
  /** When a file or a directory was last written. */
  changedMs: number
  /** Differs after any write, rename or removal. */
  fingerprint: bigint
  /** A link that leads out of the data, whose target is not copied. */
  leavingLink?: string
}

type Source = Pick<BoundPath, 'real' | 'written'>

const levelsMax = 200

/** Walks through all of it, in constant memory. Throws `invalid` with the remedy if it is in use, or cannot be read. */
export async function surveyData(source: Source): Promise<LocalData> {
  const { real, written } = source
  const binder = findBinder(real)
  if (binder) throw inUse(source, `a container with ${binder} has mounted it`)
  const userOf = findFileUsers()
  const data: LocalData = { files: 0, bytes: 0, changedMs: 0, fingerprint: 0n }
  const slice = new TimeSlice()
  const show = (path: string): string => (path === real ? written : `${written}/${withSlashes(relative(real, path))}`)
  let current = real

  const checkFile = (path: string, stat: BigIntStats): void => {
    accessSync(path, constants.R_OK)
    const user = userOf(stat)
    if (user) throw inUse(source, `${user} has ${show(path)} open`)
    const database = findOpenDatabase(path, stat, path === real)
    if (database) throw inUse(source, `${show(path)} shows that ${database} runs, or was not shut down`)
    data.files++
    data.bytes += Number(stat.size)
  }

  const visit = async (path: string, level: number): Promise<void> => {
    current = path
    const stat = lstatSync(path, { bigint: true })
    if (stat.isSocket()) return
    // The order of a directory's entries does not count.
    const state = createHash('sha256').update([path, stat.ino, stat.size, stat.mtimeNs, stat.ctimeNs].join('\0'))
    data.fingerprint ^= state.digest().readBigUInt64BE()
    data.changedMs = Math.max(data.changedMs, Number(stat.mtimeMs))
    if (stat.isFile()) checkFile(path, stat)
    else if (stat.isSymbolicLink() && !isWithin(resolve(dirname(path), readlinkSync(path)), real))
      data.leavingLink ??= show(path)
    await slice.pause()
    if (!stat.isDirectory()) return
    if (level === levelsMax)
      throw invalid(`${written} cannot be copied: it has more than ${levelsMax} levels of directories`)
    const folder = opendirSync(path)
    try {
      for (let entry = folder.readSync(); entry; entry = folder.readSync())
        await visit(join(path, entry.name), level + 1)
    } finally {
      folder.closeSync()
    }
  }

  await visit(real, 0).catch((thrown: unknown) => {
    throw explainReading(source, show(current), thrown)
  })
  return data
}

export function changedMeanwhile(source: Source): Error {
  return inUse(source, 'it has changed while it was read')
}

function inUse({ written }: Source, evidence: string): Error {
  return invalid(
    `${written} is in use, so a copy of it could be damaged: ${evidence}. Stop what uses it, as with "docker compose stop", and deploy again. After a crash, start and stop it once`,
  )
}

function explainReading(source: Source, shown: string, thrown: unknown): unknown {
  const code = errnoOf(thrown)
  if (code === undefined) return thrown
  // Node.js puts this character in place of bytes that are no UTF-8.
  if (code === 'ENOENT' && shown.includes('\uFFFD'))
    return invalid(`${source.written} cannot be copied: the name of ${shown} is not UTF-8. Rename it`)
  if (code === 'ENOENT') return changedMeanwhile(source)
  const reason =
    code === 'EACCES' || code === 'EPERM'
      ? `you may not read ${shown}. Deploy once as root, which keeps the owners, or make it readable for yourself`
      : `${shown}: ${messageOf(thrown)}`
  return invalid(`${source.written} cannot be copied: ${reason}`, thrown)
}

/**
 * The database that removes or empties this file when it shuts down. That also shows a server in a virtual machine, as on macOS.
 * See "Database File Layout" of PostgreSQL, "Temporary Tablespaces" of MySQL, "Recover a Standalone after an Unexpected
 * Shutdown" of MongoDB, and "Write-Ahead Logging" of SQLite. A file that is copied `alone` would lack its log.
 */
function findOpenDatabase(path: string, { size }: BigIntStats, isAlone: boolean): string | undefined {
  const name = basename(path)
  if (name === 'postmaster.pid') return 'PostgreSQL'
  if (name === 'ibtmp1' && existsSync(join(dirname(path), 'ibdata1'))) return 'MySQL or MariaDB'
  if (name === 'mongod.lock' && size > 0n) return 'MongoDB'
  return isAlone && statSync(`${path}-wal`, { throwIfNoEntry: false })?.size ? 'SQLite' : undefined
}
