import { statSync } from 'node:fs'
import { open } from 'node:fs/promises'
import type { Bucket, KeyValueStore } from '#base/key-value.js'
import { errnoOf } from '#base/errors.js'
import { syncFolder } from '#sys/atomic-file.js'
import { syncFileSystem } from '../kernel/files.js'

/** Files that records may name, but that may not be on the disk yet. */
export interface WrittenFiles {
  folder: string
  /** The files in `folder`. By default, everything below it, of which there may be very much. */
  files?: readonly string[]
}

/** A bucket whose records name files. `put` waits until they are on the disk. */
export interface FileBucket<T> extends Bucket<T> {
  /** Stores the record with the next `put` of any bucket, or with `FileRecords.save`. */
  putLater(key: string, value: T): void
  /** Whether the record or its files may not be on the disk yet. */
  isPending(key: string): boolean
}

/** Above this number of files, syncing their whole file system is faster than syncing each file. */
const singleFilesMax = 32

/** Makes files durable. */
export interface FileSync {
  /** Everything on the file system of this directory. */
  fileSystem(folder: string): Promise<void>
  /** Single files of a directory. Missing ones are ignored. */
  files(folder: string, files: readonly string[]): Promise<void>
}

const diskSync: FileSync = {
  fileSystem: syncFileSystem,
  async files(folder, files) {
    await Promise.all(files.map(syncFile))
    await syncFolder(folder)
  },
}

interface Write {
  key: string
  make: () => Promise<void>
  /** The record was deleted since. */
  cancelled: boolean
}

/**
 * Records that name files, such as layers and blobs. Whoever writes files does not wait for the disk: this does it once
 * for many, before the first record becomes durable. So a crash leaves files without a record, which the next start
 * removes, but never a record without its files.
 */
export class FileRecords {
  private static readonly known = new WeakMap<KeyValueStore, FileRecords>()
  private readonly writers: (() => WrittenFiles | undefined)[] = []
  private readonly buckets = new Map<string, FileBucket<unknown>>()
  private unsynced: WrittenFiles[] = []
  private pending = new Map<string, Write>()
  /** The records that are being written. */
  private current: readonly Write[] = []
  private last: Promise<void> = Promise.resolve()
  private next: Promise<void> | undefined

  private constructor(
    private readonly store: KeyValueStore,
    private readonly disk: FileSync,
  ) {}

  /** There is one for each store, because a record of one part may name another part's files. */
  static of(store: KeyValueStore, disk = diskSync): FileRecords {
    const known = this.known.get(store) ?? new FileRecords(store, disk)
    this.known.set(store, known)
    return known
  }

  /** `written` returns the files since its last call, if there are any. */
  follow(written: () => WrittenFiles | undefined): void {
    this.writers.push(written)
  }

  bucket<T>(name: string): FileBucket<T> {
    const known = this.buckets.get(name)
    if (known) return known as FileBucket<T>
    const bucket = this.open<T>(name)
    this.buckets.set(name, bucket as FileBucket<unknown>)
    return bucket
  }

  /** Makes all records durable that were put until now, after their files. */
  save(): Promise<void> {
    if (!this.next) {
      // Everything that is put until it begins is written together.
      const next = this.last.then(() => {
        this.next = undefined
        return this.write()
      })
      this.next = next
      this.last = next.catch(() => undefined)
    }
    return this.next
  }

  private open<T>(name: string): FileBucket<T> {
    const bucket = this.store.bucket<T>(name)
    const add = (key: string, value: T): { write: Write; before: Write | undefined } => {
      const id = `${name}\0${key}`
      const before = this.pending.get(id)
      const write: Write = { key: id, make: () => bucket.put(key, value), cancelled: false }
      this.pending.set(id, write)
      return { write, before }
    }
    return {
      get: (key) => bucket.get(key),
      list: () => bucket.list(),
      isPending: (key) => {
        const id = `${name}\0${key}`
        return this.pending.has(id) || this.current.some((write) => write.key === id)
      },
      putLater: (key, value) => void add(key, value),
      put: async (key, value) => {
        const { write, before } = add(key, value)
        try {
          await this.save()
        } catch (thrown) {
          // The caller knows that it was not stored, so it must not be stored later.
          if (this.pending.get(write.key) === write) {
            this.pending.delete(write.key)
            if (before) this.pending.set(write.key, before)
          }
          throw thrown
        }
      },
      delete: (key) => {
        const id = `${name}\0${key}`
        this.pending.delete(id)
        for (const write of this.current) if (write.key === id) write.cancelled = true
        return bucket.delete(key)
      },
    }
  }

  private async write(): Promise<void> {
    const writes = [...this.pending.values()]
    this.pending = new Map()
    this.current = writes
    try {
      await this.sync()
      // In one turn of the event loop, which is one transaction.
      await Promise.all(writes.filter(({ cancelled }) => !cancelled).map(({ make }) => make()))
    } catch (thrown) {
      const newer = this.pending
      this.pending = new Map(writes.filter(({ cancelled }) => !cancelled).map((write) => [write.key, write]))
      for (const [key, write] of newer) this.pending.set(key, write)
      throw thrown
    } finally {
      this.current = []
    }
  }

  private async sync(): Promise<void> {
    this.unsynced.push(...this.writers.flatMap((written) => written() ?? []))
    const written = this.unsynced
    if (written.length === 0) return
    this.unsynced = []
    try {
      // One call for a whole file system includes the single files on it.
      const whole = new Map(
        written
          .filter(({ files }) => !files || files.length > singleFilesMax)
          .map(({ folder }) => [statSync(folder).dev, folder] as const),
      )
      await Promise.all([...whole.values()].map((folder) => this.disk.fileSystem(folder)))
      for (const { folder, files = [] } of written)
        if (!whole.has(statSync(folder).dev)) await this.disk.files(folder, files)
    } catch (thrown) {
      this.unsynced.push(...written)
      throw thrown
    }
  }
}

async function syncFile(path: string): Promise<void> {
  try {
    await using file = await open(path, 'r')
    await file.datasync()
  } catch (thrown) {
    // It was removed since.
    if (errnoOf(thrown) !== 'ENOENT') throw thrown
  }
}
