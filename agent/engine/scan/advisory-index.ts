import { createHash } from 'node:crypto'
import { closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs'
import type { Advisory } from './advisory.js'
import type { Rating } from './severity.js'

/**
 * The index of a database: the lines `key<TAB>JSON`, grouped by the hash of their key, then a table of these groups
 * sorted by hash, then a description as JSON and its length. It is made anew when the database or this number changes.
 */
export const indexFormat = 3
export const hashBytes = 6
/** A group in the table: its hash, its offset (6 bytes) and its length (4 bytes). */
export const groupBytes = 16
export const lengthBytes = 4

export interface IndexDescription {
  format: number
  /** The files that it was made from, with their sizes and times. */
  source: string
  advisories: number
  /** The keys of the ecosystems that it covers. */
  ecosystems: string[]
  /** When the newest advisory was changed. */
  modified: string
  tableOffset: number
  groups: number
}

const descriptionBytesMax = 1024 * 1024

export const packageKey = (ecosystem: string, name: string): string => `${ecosystem}/${name}`
/** No ecosystem has this name. */
export const ratingKey = (id: string): string => `rating/${id}`

export const hashOf = (key: string): Buffer => createHash('sha1').update(key).digest().subarray(0, hashBytes)

/** Finds the advisories for a package in an index file. */
export class AdvisoryIndex implements Disposable {
  private constructor(
    private readonly file: number,
    readonly description: IndexDescription,
    private readonly table: Buffer,
  ) {}

  /** Undefined if there is none at `path`, or a damaged one, or one of another format. */
  static open(path: string): AdvisoryIndex | undefined {
    if (!existsSync(path)) return undefined
    const file = openSync(path, 'r')
    try {
      const description = readDescription(file)
      if (description?.format === indexFormat) {
        const table = readAt(file, description.tableOffset, description.groups * groupBytes)
        return new AdvisoryIndex(file, description, table)
      }
    } catch {
      // A damaged one is made again.
    }
    closeSync(file)
    return undefined
  }

  advisories(ecosystem: string, name: string): Advisory[] {
    return this.find(packageKey(ecosystem, name)) as Advisory[]
  }

  ratings(id: string): Rating[] {
    return this.find(ratingKey(id)) as Rating[]
  }

  [Symbol.dispose](): void {
    closeSync(this.file)
  }

  private find(key: string): unknown[] {
    const wanted = hashOf(key)
    let [low, high] = [0, this.description.groups]
    while (low < high) {
      const middle = (low + high) >>> 1
      const at = middle * groupBytes
      const order = wanted.compare(this.table, at, at + hashBytes)
      if (order === 0) {
        const content = readAt(
          this.file,
          this.table.readUIntBE(at + hashBytes, hashBytes),
          this.table.readUInt32BE(at + 2 * hashBytes),
        )
        // Another key may have the same hash.
        const lines = content.toString().split('\n')
        return lines.filter((line) => line.startsWith(`${key}\t`)).map((line) => JSON.parse(line.slice(key.length + 1)))
      }
      if (order < 0) high = middle
      else low = middle + 1
    }
    return []
  }
}

function readDescription(file: number): IndexDescription | undefined {
  const { size } = fstatSync(file)
  const length = readAt(file, size - lengthBytes, lengthBytes).readUInt32BE()
  if (length > descriptionBytesMax) return undefined
  return JSON.parse(readAt(file, size - lengthBytes - length, length).toString()) as IndexDescription
}

function readAt(file: number, offset: number, length: number): Buffer {
  const data = Buffer.alloc(length)
  if (offset < 0 || readSync(file, data, 0, length, offset) !== length) throw new Error('the index is cut off')
  return data
}
