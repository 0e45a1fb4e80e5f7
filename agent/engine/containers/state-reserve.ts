import { closeSync, fstatSync, openSync } from 'node:fs'
import { errnoOf } from '#base/errors.js'
import { allocateRange } from '../kernel/files.js'

/** How far the file is allocated ahead of the data. On a full disk, this records the ends of containers. */
const aheadBytes = 2 * 1024 * 1024
/** Only deletions may use the last part, so that users can still make room. */
const deletionBytes = 512 * 1024

/**
 * Disk space of the state database that is allocated before lmdb writes to it. A check of the free space would not do,
 * because another program may fill the disk between the check and the write. lmdb fails all writes of a transaction
 * together, so without this one large record would take every deletion with it.
 */
export class StateReserve implements Disposable {
  private readonly fd: number
  private isClosed = false
  /** The most that the writes under way can add. */
  private claimedBytes = 0
  /** How many bytes writes may still claim before the file has to be measured again. Measuring is slow. */
  private spareBytes = 0

  /** `usedBytes` is where the committed data ends in the file. */
  constructor(
    path: string,
    private readonly usedBytes: () => number,
  ) {
    this.fd = openSync(path, 'r+')
    // From the start, because a copy of the file may have holes.
    this.allocate(0, usedBytes() + aheadBytes)
  }

  /** Sets space aside for a write until the result is disposed. Undefined if there is none. */
  claim(bytes: number, kind: 'put' | 'delete'): Disposable | undefined {
    this.spareBytes -= bytes
    if (this.spareBytes < 0 && !this.makeRoom(bytes, kind)) return undefined
    this.claimedBytes += bytes
    return { [Symbol.dispose]: () => void (this.claimedBytes -= bytes) }
  }

  [Symbol.dispose](): void {
    if (!this.isClosed) closeSync(this.fd)
    this.isClosed = true
  }

  /** Measures the file, and extends it if the data comes near its end. False if the write does not fit. */
  private makeRoom(bytes: number, kind: 'put' | 'delete'): boolean {
    const endBytes = this.usedBytes() + this.claimedBytes + bytes
    const { size } = fstatSync(this.fd)
    this.spareBytes = size - aheadBytes / 2 - endBytes
    if (this.spareBytes >= 0 || this.allocate(size, endBytes + aheadBytes)) return true
    return endBytes + (kind === 'put' ? deletionBytes : 0) <= size
  }

  /** False if the disk or the quota is full. A file system that cannot allocate ahead leaves the answer to the write. */
  private allocate(fromBytes: number, toBytes: number): boolean {
    try {
      allocateRange(this.fd, fromBytes, toBytes - fromBytes)
      return true
    } catch (thrown) {
      return errnoOf(thrown) !== 'ENOSPC' && errnoOf(thrown) !== 'EDQUOT'
    }
  }
}
