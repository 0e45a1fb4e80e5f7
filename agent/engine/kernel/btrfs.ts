import { closeSync, constants, lstatSync, openSync, statfsSync } from 'node:fs'
import { syscall } from './ffi.js'

const ioctl = syscall<[number, number, Uint8Array]>('int ioctl(int fd, unsigned long request, void *argument)')

/** BTRFS_SUPER_MAGIC of linux/magic.h. */
export const btrfsMagic = 0x9123_683e
/** The root of every subvolume has this inode number (btrfs-subvolume(8)). */
const subvolumeInode = 256

/** BTRFS_IOC_GET_SUBVOL_ROOTREF of linux/btrfs.h, the size of its argument, and the place of `num_items` in that. */
const listNestedRequest = 0xd000_943d
const argumentBytes = 4096
const nestedCountAt = 4088

/** BTRFS_IOC_GET_SUBVOL_INFO, and the place of `uuid` in its argument. */
const infoRequest = 0x81f8_943c
const uuidAt = 296

/** Returns the UUID of the subvolume that a directory is in, without dashes. */
export function readSubvolumeUuid(folder: string): string {
  const fd = openSync(folder, constants.O_RDONLY | constants.O_DIRECTORY)
  try {
    const argument = Buffer.alloc(argumentBytes)
    ioctl(fd, infoRequest, argument)
    return argument.toString('hex', uuidAt, uuidAt + 16)
  } finally {
    closeSync(fd)
  }
}

export function isOnBtrfs(path: string): boolean {
  return statfsSync(path).type === btrfsMagic
}

/** False for a missing path and for a link. */
export function isSubvolume(path: string): boolean {
  const found = lstatSync(path, { throwIfNoEntry: false })
  return found?.ino === subvolumeInode && found.isDirectory() && isOnBtrfs(path)
}

/** Whether a subvolume has another one anywhere in it. True also if the kernel does not say. */
export function mayHaveNestedSubvolume(subvolume: string): boolean {
  const fd = openSync(subvolume, constants.O_RDONLY | constants.O_DIRECTORY)
  try {
    const argument = new Uint8Array(argumentBytes)
    ioctl(fd, listNestedRequest, argument)
    return argument[nestedCountAt] !== 0
  } catch {
    return true
  } finally {
    closeSync(fd)
  }
}
