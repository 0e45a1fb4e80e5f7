/* The files that a container has written outside its volumes. An update or a move to another node leaves them behind. */
import { humanSize } from '#base/byte-size.js'
import { joinWords } from '#base/words.js'
import { backupSettings } from '../settings/backup-settings.js'
import { scheduleOff } from './backup-labels.js'

export interface OwnFiles {
  containerId: string
  count: number
  bytes: number
  /** The directory in the container that has most of them. */
  directory: string
  /** The node has stopped counting, so there are more. */
  isPartial: boolean
  /** The paths of the first few SQLite databases among them. Their loss matters, however small they are. */
  databases: string[]
}

/** One question names so many containers. */
export const ownFilesContainersMax = 20
/** How long a node counts for one question. A plan waits for it. */
export const ownFilesSearchMaxMs = 150

/** From so many files, or so many bytes, the loss is worth a warning. */
const many = { count: 50, bytes: 1_000_000 }

/** The amount, by whichever measure is higher. From 1 on it is many. */
export function weighFiles({ count, bytes }: Pick<OwnFiles, 'count' | 'bytes'>): number {
  return Math.max(count / many.count, bytes / many.bytes)
}

export const isWorthWarning = (files: OwnFiles): boolean => weighFiles(files) >= 1 || files.databases.length > 0

/** `120 files (3.4MB)` */
export function describeAmount({ count, bytes, isPartial, databases: [database] }: OwnFiles): string {
  const amount = `${isPartial ? 'at least ' : ''}${count} ${count === 1 ? 'file' : 'files'} (${humanSize(bytes, 3)})`
  return database === undefined ? amount : `${amount}, with the database ${database},`
}

export function adviseOnOwnFiles({ directory }: OwnFiles): string {
  return directory === '/'
    ? 'To keep such files, write them to a volume'
    : `To keep such files, mount a volume at ${directory}`
}

/** `task` is the task's name. SQLite may have the newest commits only in a second file: https://www.sqlite.org/wal.html */
export function adviseOnDatabase(task: string, path: string): string {
  const save = `While nothing writes to it, save it with "skep cp ${joinWords([`${task}:${path}`])} .", and its -wal file if it has one.`
  const move = 'Give the program a volume for it, and replace the new database there while the service is stopped.'
  const optOut = `${backupSettings.paths.label}=${JSON.stringify({ [path]: scheduleOff })}`
  return `${save} ${move} If it is only a cache, give the service the label ${optOut}.`
}
