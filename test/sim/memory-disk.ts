import type { Disk, DiskFile } from '#manager/raft/wal/disk.js'
import { totalBytes } from '#manager/raft/wal/byte-parts.js'
import type { Rng } from '#base/rng.js'

interface Inode {
  /** The content that a reader gets now. */
  live: Uint8Array
  /** The content that is left after a crash, at least. */
  durable: Uint8Array
  /**
   * Pages that a failed sync left in memory only. Linux treats them as written, so later syncs skip them until they are
   * written to again.
   */
  lost: Set<number>
}

const sectorBytes = 512
/** Smaller than Linux's, so that short files have several. */
const pageBytes = 512
const newInode = (content: Uint8Array): Inode => ({ live: content, durable: content, lost: new Set() })

/**
 * A file system in memory that is as unreliable as allowed: a crash loses data that was not synced, completely or
 * sector by sector, and also names in directories that were not synced. After a failed sync it behaves like Linux.
 */
export class MemoryDisk implements Disk {
  private names = new Map<string, Inode>()
  private durableNames = new Map<string, Inode>()
  /** Called before each operation that changes something. It may wait, or throw to make the operation fail. */
  before: (operation: 'write' | 'sync' | 'name', path: string) => Promise<void> | void = () => undefined
  syncCount = 0

  async makeFolder(): Promise<void> {}

  async list(folder: string): Promise<string[]> {
    return [...this.names.keys()]
      .filter((path) => path.startsWith(`${folder}/`))
      .map((path) => path.slice(folder.length + 1))
      .sort()
  }

  async open(path: string, mode: 'read' | 'write' | 'create'): Promise<DiskFile> {
    if (mode === 'create') {
      await this.before('name', path)
      this.names.set(path, newInode(new Uint8Array(0)))
    }
    const inode = this.names.get(path)
    if (!inode) throw Object.assign(new Error(`no such file: ${path}`), { code: 'ENOENT' })
    return this.fileOf(inode, path)
  }

  private fileOf(inode: Inode, path: string): DiskFile {
    const file: DiskFile = {
      size: async () => inode.live.length,
      read: async (position, length) => inode.live.slice(position, position + length),
      write: async (position, ...parts) => {
        const data = Buffer.concat(parts)
        await this.before('write', path)
        const grown = new Uint8Array(Math.max(inode.live.length, position + data.length))
        grown.set(inode.live)
        grown.set(data, position)
        inode.live = grown
        for (let page = Math.floor(position / pageBytes); page * pageBytes < position + data.length; page++)
          inode.lost.delete(page)
      },
      truncate: async (length) => {
        await this.before('write', path)
        inode.live = inode.live.slice(0, length)
      },
      sync: async () => {
        const { live } = inode
        try {
          await this.before('sync', path)
        } catch (thrown) {
          losePages(inode)
          throw thrown
        }
        this.syncCount++
        inode.durable = withoutLost(inode, live)
      },
      // As O_DSYNC: only the pages that are written to reach the disk.
      writeSynced: async (position, ...parts) => {
        await file.write(position, ...parts)
        const { live } = inode
        const end = position + totalBytes(parts)
        const first = Math.floor(position / pageBytes)
        try {
          await this.before('sync', path)
        } catch (thrown) {
          losePages(inode)
          throw thrown
        }
        this.syncCount++
        const durable = new Uint8Array(Math.max(inode.durable.length, end))
        durable.set(inode.durable)
        durable.set(live.subarray(first * pageBytes, end), first * pageBytes)
        inode.durable = durable
      },
      close: async () => undefined,
    }
    return file
  }

  async rename(from: string, to: string): Promise<void> {
    await this.before('name', to)
    const inode = this.names.get(from)
    if (!inode) throw new Error(`no such file: ${from}`)
    this.names.delete(from)
    this.names.set(to, inode)
    this.durableNames = new Map(this.names)
  }

  async remove(path: string): Promise<void> {
    await this.before('name', path)
    this.names.delete(path)
  }

  /** Removes all files in a directory in one durable step, as renaming the directory does. */
  removeFolder(folder: string): void {
    for (const names of [this.names, this.durableNames])
      for (const path of names.keys()) if (path.startsWith(`${folder}/`)) names.delete(path)
  }

  async syncFolder(): Promise<void> {
    await this.before('name', '')
    this.durableNames = new Map(this.names)
  }

  /** Simulates a power failure. Each sector that was not synced is lost or not, at random. */
  crash(rng: Rng): void {
    const kept = new Map(this.durableNames)
    for (const [path, inode] of this.names) if (!kept.has(path) && rng.below(2) === 0) kept.set(path, inode)
    for (const path of this.durableNames.keys()) if (!this.names.has(path) && rng.below(2) === 0) kept.delete(path)
    for (const inode of new Set(kept.values())) {
      // The length may have grown or not. Sectors after the synced part contain the new data or zeros.
      const span = inode.live.length - inode.durable.length
      const length =
        span > 0
          ? inode.durable.length + rng.below(span + 1)
          : rng.below(2) === 0
            ? inode.live.length
            : inode.durable.length
      const after = new Uint8Array(length)
      after.set(inode.durable.subarray(0, length))
      for (let at = 0; at < length; at += sectorBytes) {
        const end = Math.min(at + sectorBytes, length)
        const isLost = inode.lost.has(Math.floor(at / pageBytes))
        if (rng.below(4) !== 0 && !isLost) after.set(inode.live.subarray(at, Math.min(end, inode.live.length)), at)
      }
      inode.live = after
      inode.durable = after
      inode.lost.clear()
    }
    this.names = kept
    this.durableNames = new Map(kept)
    this.before = () => undefined
  }

  /** Reads the files from the disk again, as Linux may at any time if it needs the memory. */
  dropCaches(): void {
    for (const inode of this.names.values()) {
      inode.live = withoutLost(inode, inode.live)
      inode.lost.clear()
    }
  }

  /** Flips one bit, as on a failing disk. */
  damage(path: string, position: number, mask = 1): void {
    const inode = this.names.get(path)
    if (!inode) throw new Error(`no such file: ${path}`)
    inode.live = inode.live.slice()
    inode.live[position] = (inode.live[position] as number) ^ mask
  }

  truncate(path: string, length: number): void {
    const inode = this.names.get(path)
    if (!inode) throw new Error(`no such file: ${path}`)
    inode.live = inode.live.slice(0, length)
  }

  sizeOf(path: string): number {
    return this.names.get(path)?.live.length ?? 0
  }

  /** Copies the files to another disk. */
  clone(): MemoryDisk {
    const copy = new MemoryDisk()
    for (const [path, inode] of this.names) copy.names.set(path, newInode(inode.live.slice()))
    copy.durableNames = new Map(copy.names)
    return copy
  }
}

/** A sync failed: whatever is not on disk stays in memory, as if it were. */
function losePages({ live, durable, lost }: Inode): void {
  for (let at = 0; at < live.length; at += pageBytes) {
    const end = Math.min(at + pageBytes, live.length)
    if (Buffer.compare(live.subarray(at, end), durable.subarray(at, end)) !== 0) lost.add(at / pageBytes)
  }
}

/** `live` as the disk has it after a successful sync. Lost pages have their old content, or zeros. */
function withoutLost({ durable, lost }: Inode, live: Uint8Array): Uint8Array {
  if (lost.size === 0) return live
  const content = live.slice()
  for (const page of lost) {
    const at = page * pageBytes
    content.fill(0, at, at + pageBytes)
    content.set(durable.subarray(at, Math.min(at + pageBytes, live.length)), Math.min(at, live.length))
  }
  return content
}
