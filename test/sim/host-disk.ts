import type { Disk, DiskFile } from '#manager/raft/wal/disk.js'
import type { KeyFiles } from '#manager/trust/keys/data-key-file.js'

/** Whether a process still runs. */
export interface Life {
  dead: boolean
}

const never = <T>(): Promise<T> => new Promise<T>(() => undefined)

/** A process's view of a disk. Its operations have no effect after its death. */
export function mortalDisk(disk: Disk, life: Life): Disk {
  const alive = async <T>(work: () => Promise<T>): Promise<T> => {
    if (life.dead) return never()
    const done = await work()
    return life.dead ? never() : done
  }
  const mortalFile = (file: DiskFile): DiskFile => ({
    size: () => alive(() => file.size()),
    read: (position, length) => alive(() => file.read(position, length)),
    write: (position, ...parts) => alive(() => file.write(position, ...parts)),
    truncate: (length) => alive(() => file.truncate(length)),
    sync: () => alive(() => file.sync()),
    writeSynced: (position, ...parts) => alive(() => file.writeSynced(position, ...parts)),
    close: () => alive(() => file.close()),
  })
  return {
    makeFolder: (path) => alive(() => disk.makeFolder(path)),
    list: (folder) => alive(() => disk.list(folder)),
    open: (path, mode) => alive(async () => mortalFile(await disk.open(path, mode))),
    rename: (from, to) => alive(() => disk.rename(from, to)),
    remove: (path) => alive(() => disk.remove(path)),
    syncFolder: (folder) => alive(() => disk.syncFolder(folder)),
  }
}

/** Key files on such a disk, written in the same steps as by `writeFileAtomic`. */
export function keyFilesOn(disk: Disk): KeyFiles {
  return {
    read: async (path) => {
      const file = await disk.open(path, 'read')
      return Buffer.from(await file.read(0, await file.size())).toString()
    },
    write: async (path, text) => {
      const file = await disk.open(`${path}.tmp`, 'create')
      await file.write(0, Buffer.from(text))
      await file.sync()
      await disk.rename(`${path}.tmp`, path)
    },
    remove: (path) => disk.remove(path),
  }
}
