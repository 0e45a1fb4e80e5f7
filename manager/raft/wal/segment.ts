import { errnoOf, StatusError } from '#base/errors.js'
import { nextTurn } from '#base/time-slice.js'
import type { Disk, DiskFile } from './disk.js'
import type { Sealer } from './encryption.js'
import { decodeRecord, repairRecord, wasSynced, type FileRecord } from './record.js'

/** One file of the log: `<sequence>-<first index>.wal`, both 16 hexadecimal digits. */
export interface SegmentName {
  readonly file: string
  readonly sequence: number
  /** Entries below this index are not in this segment or later ones, except as replacements. */
  readonly firstIndex: number
}

/** Reading pauses for other work after this much. */
const yieldBytes = 8 * 1024 * 1024

const hex16 = (value: number): string => value.toString(16).padStart(16, '0')
const pattern = /^([0-9a-f]{16})-([0-9a-f]{16})\.wal$/

export function segmentName(sequence: number, firstIndex: number): SegmentName {
  return { file: `${hex16(sequence)}-${hex16(firstIndex)}.wal`, sequence, firstIndex }
}

/** The segments in a directory, in order. Throws `internal` when one between the first and the last is missing. */
export async function listSegments(disk: Disk, folder: string): Promise<SegmentName[]> {
  const found: SegmentName[] = []
  for (const name of await disk.list(folder)) {
    const match = pattern.exec(name)
    if (match)
      found.push({
        file: name,
        sequence: parseInt(match[1] as string, 16),
        firstIndex: parseInt(match[2] as string, 16),
      })
  }
  found.sort((a, b) => a.sequence - b.sequence)
  found.forEach((segment, i) => {
    const before = found[i - 1]
    if (before && before.sequence + 1 !== segment.sequence) {
      throw damageError(`${folder}: the segments between ${before.file} and ${segment.file} are missing`)
    }
  })
  return found
}

/** The remedy if a log cannot be read. */
const damageRemedy =
  'restore the Raft directory from a backup, or remove this manager from the swarm with "skep node demote" and "skep node rm", and let it join again'

export const damageError = (what: string, cause?: unknown): StatusError =>
  new StatusError('internal', `the Raft log is damaged: ${what}: ${damageRemedy}`, { cause })

/** A segment as it was read. */
export interface SegmentContent {
  /** The part with intact records. */
  readonly data: Buffer
  /** The file's length, which includes a torn end and zeros. */
  readonly size: number
  /** More than zeros follows the intact records. */
  readonly isTorn: boolean
  /** How much of it was certainly synced when it was written. */
  readonly synced: number
  /** The first record in which a flipped bit was repaired, in `data` only. */
  readonly repairedFrom: number | undefined
}

/**
 * Reads a segment's records into `visit`. Only the end of the last segment may be torn, by a crash during an unsynced
 * write. A single flipped bit is repaired. Any other damage is an error with the file and offset.
 */
export async function readSegment(
  disk: Disk,
  folder: string,
  file: string,
  last: boolean,
  sealer: Sealer | undefined,
  visit: (record: FileRecord, position: number) => void,
): Promise<SegmentContent> {
  const handle = await disk.open(`${folder}/${file}`, 'read')
  let data: Buffer
  try {
    const bytes = await handle.read(0, await handle.size())
    data = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  } finally {
    await handle.close()
  }
  let position = 0
  let sinceYield = 0
  let synced = 0
  let repairedFrom: number | undefined
  const badRecord = (): StatusError =>
    damageError(`bad record in ${folder}/${file} at offset ${position} of ${data.length}`)
  while (position < data.length) {
    let record = decodeRecord(data, position, file, sealer)
    if (!record) {
      record = repairRecord(data, position, file, sealer, badRecord)
      if (record) repairedFrom ??= position
    }
    if (!record) {
      if (!last || wasSynced(data, position)) throw badRecord()
      break
    }
    synced = Math.max(synced, record.synced)
    visit(record, position)
    sinceYield += record.end - position
    position = record.end
    if (sinceYield > yieldBytes) {
      sinceYield = 0
      await nextTurn()
    }
  }
  // A crash may cut only the zeros that end a record. The next one still starts behind them.
  const intact = position <= data.length ? data.subarray(0, position) : Buffer.concat([data], position)
  return {
    data: intact,
    size: data.length,
    isTorn: data.subarray(position).some((byte) => byte !== 0),
    synced,
    repairedFrom,
  }
}

/**
 * Makes a segment durable as it was read. Syncing is not enough: after a failed sync, Linux treats the pages as written
 * (fsync(2)), so what was read from them may not be on disk, and another sync succeeds without writing anything. So the
 * segment gets a new file, and with it another place on the disk. If there is no room for that, everything from
 * `uncertainFrom` on is written over itself, so that a manager still starts on a full disk.
 */
export async function rewriteSegment(
  disk: Disk,
  path: string,
  content: SegmentContent,
  uncertainFrom: number,
): Promise<void> {
  const { data, size } = content
  const copyPath = `${path}.new`
  try {
    await syncAfter(await disk.open(copyPath, 'create'), (copy) => copy.write(0, data))
    await disk.rename(copyPath, path)
    return
  } catch (thrown) {
    await disk.remove(copyPath)
    if (errnoOf(thrown) !== 'ENOSPC' && errnoOf(thrown) !== 'EDQUOT') throw thrown
  }
  await syncAfter(await disk.open(path, 'write'), async (file) => {
    if (size > data.length) await file.truncate(data.length)
    await file.write(uncertainFrom, data.subarray(uncertainFrom))
  })
}

/** Changes a file, syncs it and closes it. */
async function syncAfter(file: DiskFile, change: (file: DiskFile) => Promise<void>): Promise<void> {
  try {
    await change(file)
    await file.sync()
  } finally {
    await file.close()
  }
}
