import { createHash } from 'node:crypto'
import type { Bucket } from '#base/key-value.js'

export interface UsedDirectory {
  id: string
  /** When the first task got it. */
  sinceMs: number
  /** Where its file system was mounted, if the node could tell. */
  mountPoint?: string | undefined
}

/** By its path, the bound directory that this node's tasks have last got. */
export class UsedDirectories {
  private readonly records: Bucket<UsedDirectory>

  constructor(db: { bucket<T>(name: string): Bucket<T> }) {
    this.records = db.bucket('bound-directories')
  }

  get(path: string): UsedDirectory | undefined {
    return this.records.get(keyOf(path))
  }

  put(path: string, directory: UsedDirectory): Promise<void> {
    return this.records.put(keyOf(path), directory)
  }

  /** The next task starts on whatever is at the path. */
  forget(path: string): Promise<void> {
    return this.records.delete(keyOf(path))
  }
}

/** A path may be too long for a key. */
const keyOf = (path: string): string => createHash('sha256').update(path).digest('hex')
