/* Counts the files that containers have written outside their volumes, for warnings. */
import { lstatSync, opendirSync, readSync } from 'node:fs'
import type { Clock } from '#base/clock.js'
import { isSqlite } from '#base/sqlite-header.js'
import { TimeSlice } from '#base/time-slice.js'
import { mountPoints } from './mount-points.js'
import { ChangingTree } from '../../snapshot/changing-tree.js'
import { osPath, textOf, type ByteString } from '../../snapshot/paths.js'
import { HeldTree } from '../../volume/capture/held-tree.js'
import {
  isWorthWarning,
  ownFilesContainersMax,
  ownFilesSearchMaxMs,
  weighFiles,
  type OwnFiles,
} from '#model/data/own-files.js'

export interface OwnFilesDeps {
  /** The directory of a container's writable layer. Undefined if the container is gone. */
  findUpper(containerId: string): string | undefined
  clock: Pick<Clock, 'monotonicMs'>
}

/**
 * Programs expect to lose what is in these. A warning about them would come with every deployment, and hide the next.
 * Package managers, and the NSS library in `.pki`, keep databases that they make anew.
 */
const scratch =
  /^(tmp|run|var\/(tmp|run|cache|log|lib\/(rpm|dnf))|usr\/lib\/sysimage)$|(^|\/)(__pycache__|\.cache|\.pki)$/
const entriesMax = 20_000
const databasesMax = 5
const directoryLengthMax = 200
/** The share of the files that a subdirectory needs to be named in place of its parent. */
const mainShare = 0.75
/** An SQLite file consists of whole pages, whose size is a multiple of this: https://www.sqlite.org/fileformat.html */
const pageBytesMin = 512

/** A directory, with the sums of all that is below it. */
interface Tally {
  path: ByteString
  count: number
  bytes: number
  parent?: Tally
  children: Tally[]
}

interface Counted {
  root: Tally
  isPartial: boolean
  databases: ByteString[]
}

/** Answers `questions.ownFiles`, with the containers that have many, or a database. Each gets a share of the time that is left. */
export async function findOwnFiles(deps: OwnFilesDeps, containerIds: readonly string[]): Promise<OwnFiles[]> {
  const ids = containerIds.slice(0, ownFilesContainersMax)
  const endMs = deps.clock.monotonicMs() + ownFilesSearchMaxMs
  const found: OwnFiles[] = []
  for (const [at, containerId] of ids.entries()) {
    const nowMs = deps.clock.monotonicMs()
    const untilMs = nowMs + (endMs - nowMs) / (ids.length - at)
    const upper = deps.findUpper(containerId)
    // The container may be removed at any moment.
    const counted = upper && (await countFiles(upper, () => deps.clock.monotonicMs() > untilMs).catch(() => undefined))
    if (!counted) continue
    const { root, isPartial, databases } = counted
    found.push({
      containerId,
      count: root.count,
      bytes: root.bytes,
      directory: showPath(findMainDirectory(root).path),
      isPartial,
      databases: databases.map(showPath),
    })
  }
  return found.filter(isWorthWarning)
}

const showPath = (path: ByteString): string => `/${textOf(path).slice(0, directoryLengthMax)}`

async function countFiles(upper: string, isLate: () => boolean): Promise<Counted> {
  using tree = new ChangingTree(upper)
  using files = new HeldTree(upper)
  const slice = new TimeSlice()
  const root: Tally = { path: '', count: 0, bytes: 0, children: [] }
  const counted: Counted = { root, isPartial: false, databases: [] }
  const todo = [root]
  let entries = 0
  for (const parent of todo) {
    const folder = tree.folder(parent.path)
    if (folder === undefined) continue
    for (const name of readNames(folder)) {
      // On a busy host, the time may be over before anything is known.
      if (++entries > entriesMax || (entries % 200 === 0 && isLate())) return { ...counted, isPartial: true }
      const path = parent.path === '' ? name : `${parent.path}/${name}`
      const stat = lstatSync(osPath(`${folder}/${name}`), { throwIfNoEntry: false })
      if (stat?.isDirectory() && !scratch.test(path)) {
        const child = { path, count: 0, bytes: 0, parent, children: [] }
        parent.children.push(child)
        todo.push(child)
      } else if (stat?.isFile() && !mountPoints.has(`/${path}`)) {
        addFile(parent, stat.size)
        if (counted.databases.length < databasesMax && isDatabase(files, path, stat.size)) counted.databases.push(path)
      }
      const pause = slice.pause()
      if (pause) await pause
    }
  }
  return counted
}

function isDatabase(tree: HeldTree, path: ByteString, bytes: number): boolean {
  if (bytes === 0 || bytes % pageBytesMin !== 0) return false
  const head = Buffer.alloc(pageBytesMin)
  try {
    // The container may have put a link, a pipe or a device in the file's place.
    using file = tree.open(`/${path}`)
    readSync(file.fd, head, 0, head.length, 0)
  } catch {
    return false
  }
  return isSqlite(head)
}

/** One by one, because a directory may have millions. */
function* readNames(folder: ByteString): Generator<ByteString> {
  const directory = opendirSync(osPath(folder), { encoding: 'latin1' })
  try {
    for (let entry = directory.readSync(); entry; entry = directory.readSync()) yield entry.name
  } finally {
    directory.closeSync()
  }
}

function addFile(directory: Tally, bytes: number): void {
  for (let at: Tally | undefined = directory; at; at = at.parent) {
    at.count++
    at.bytes += bytes
  }
}

/** No volume can be mounted at the root, so its largest subdirectory counts already if it has many files by itself. */
function findMainDirectory(directory: Tally): Tally {
  const [largest] = directory.children.toSorted((a, b) => weighFiles(b) - weighFiles(a))
  const enough = Math.min(mainShare * weighFiles(directory), directory.parent ? Infinity : 0.5)
  if (!largest || weighFiles(largest) < enough || largest.path.length > directoryLengthMax) return directory
  return findMainDirectory(largest)
}
