import { statfsSync, type StatsFs } from 'node:fs'
import { internal } from '#base/errors.js'
import { quoteEntryName } from '#base/tar/reader.js'

/** The share of the free space and of the free inodes that is left to containers and the daemon's own state. */
export const reservedShare = 0.1
const reservedBytesMax = 5 * 1024 ** 3
/** Others write to the disk too, so its free space is read again after this much. */
const checkEveryBytes = 16 * 1024 * 1024
/** The space that a file takes besides its content: an inode, an entry in its directory, the rest of its last block. */
export const entryBytes = 4096

/**
 * Keeps an archive from filling a disk. The ratio of compression is no measure for that: real layers have gigabytes of
 * zeros. The reserve is a share of what is free at the start, so that a small image still fits on a crowded disk.
 */
export class DiskReserve {
  private readonly reservedBytes: number
  private readonly reservedInodes: number
  /** Whether only the blocks that the file system keeps for root were left at the start. */
  private readonly usesRootBlocks: boolean
  /** How many bytes may be written before the next check. */
  private allowedBytes = 0

  constructor(private readonly folder: string | Buffer) {
    const disk = statfsSync(folder)
    this.usesRootBlocks = disk.bavail === 0
    this.reservedBytes = reserveFrom(this.freeBytesOf(disk))
    this.reservedInodes = Math.floor(disk.ffree * reservedShare)
  }

  /** Call it before a file is created, with its size if that is known. Throws `internal` if it does not fit. */
  admitFile(name: string, bytes: number): void {
    this.require(name, bytes + entryBytes)
    this.allowedBytes -= entryBytes
  }

  /** Call it before each write. Throws `internal` if it does not fit. */
  admitBytes(name: string, bytes: number): void {
    this.require(name, bytes)
    this.allowedBytes -= bytes
  }

  private require(name: string, bytes: number): void {
    if (bytes <= this.allowedBytes) return
    const disk = statfsSync(this.folder)
    const { files, ffree } = disk
    const freeBytes = this.freeBytesOf(disk)
    // File systems that make inodes on demand report none.
    const inodes = files === 0 ? Infinity : ffree - this.reservedInodes
    if (inodes <= 0)
      throw noSpace(`${quoteEntryName(name)} needs an inode, and the disk's last ${ffree} are kept for containers`)
    if (bytes > freeBytes - this.reservedBytes)
      throw noSpace(
        `${quoteEntryName(name)} needs ${bytes} more bytes, and the disk has ${freeBytes} free, of which ${this.reservedBytes} are kept for containers`,
      )
    this.allowedBytes = Math.min(checkEveryBytes, freeBytes - this.reservedBytes, inodes * entryBytes)
  }

  private freeBytesOf({ blocks, bfree, bavail, bsize }: StatsFs): number {
    // File systems without a size, such as ramfs, report no blocks.
    return blocks === 0 ? Infinity : (this.usesRootBlocks ? bfree : bavail) * bsize
  }
}

/** Whether a `DiskReserve` that begins with these figures admits so much. */
export function fitsBesideReserve(size: { bytes: number; inodes: number }, disk: StatsFs): boolean {
  const freeBytes = disk.bavail * disk.bsize
  const hasInodes = disk.files === 0 || size.inodes < disk.ffree * (1 - reservedShare)
  return hasInodes && size.bytes <= freeBytes - reserveFrom(freeBytes)
}

/** The bytes that an archive or a copy leaves of those that are free at its start. */
export const reserveFrom = (freeBytes: number): number =>
  Math.min(reservedBytesMax, Math.floor(freeBytes * reservedShare))

function noSpace(cause: string): Error {
  return internal(`no space left on device: ${cause}: free space with "skep system prune", or enlarge the disk`)
}

/** The chunks of a file of unknown size, each after it was admitted. */
export async function* withinReserve(
  chunks: AsyncIterable<Uint8Array>,
  reserve: DiskReserve,
  name: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  for await (const chunk of chunks) {
    reserve.admitBytes(name, chunk.length)
    yield chunk
  }
}
