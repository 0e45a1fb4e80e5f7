import {
  accessSync,
  constants,
  readFileSync,
  readlinkSync,
  realpathSync,
  statfsSync,
  statSync,
  type StatsFs,
} from 'node:fs'
import { basename } from 'node:path'
import { errnoOf } from '#base/errors.js'
import { listMounts, type MountInfo } from './mount.js'

/**
 * The file systems that keep their files on a disk of one host, by their numbers in statfs(2) and linux/magic.h. Shares,
 * cluster file systems and FUSE are not among them, and neither are those in memory.
 */
const diskFileSystems: Record<string, number> = {
  ext4: 0xef53,
  xfs: 0x58465342,
  btrfs: 0x9123683e,
  zfs: 0x2fc12fc1,
  f2fs: 0xf2f52010,
  bcachefs: 0xca451a4e,
  jfs: 0x3153464a,
  reiserfs: 0x52654973,
  nilfs: 0x3434,
  overlay: 0x794c7630,
  ecryptfs: 0xf15f,
  vfat: 0x4d44,
  exfat: 0x2011bab0,
  ntfs3: 0x7366746e,
}

/** Blocks for as long as the path's file server does not answer. */
export function isDirectoryOnOwnDisk(path: string): boolean {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) return false
  return Object.values(diskFileSystems).includes(statfsSync(path).type >>> 0)
}

/** A mounted file system. Its device is the same for all its mounts and, unlike that of stat(2), for all subvolumes of btrfs. */
export interface Disk {
  device: string
  mountPoint: string
}

/** A later mount hides the earlier ones at and below its target. */
function mountOf(path: string, mounts: readonly MountInfo[]): MountInfo | undefined {
  const above = mounts.filter(({ target }) => target === '/' || `${path}/`.startsWith(`${target}/`))
  const parentIds = new Set(above.filter(({ id, parentId }) => id !== parentId).map(({ parentId }) => parentId))
  return above.findLast(({ id }) => !parentIds.has(id))
}

/** The file system of a path without links. */
export function diskOf(path: string, mounts: readonly MountInfo[]): Disk | undefined {
  const mount = mountOf(path, mounts)
  return mount && { device: mount.device, mountPoint: mount.target }
}

/** These turn read-only after an error, while their mounts keep the option `rw`. */
const readOnlyAfterErrors = ['ext4', 'btrfs', 'f2fs']

/** Undefined for one that is meant to be read-only. squashfs, and the root of a host with composefs, always have 0 bytes free. */
export function writableDiskOf(path: string, mounts: readonly MountInfo[]): Disk | undefined {
  const mount = mountOf(path, mounts)
  const isReadOnlyKind = mount?.superOptions.includes('ro') && !readOnlyAfterErrors.includes(mount.type)
  return mount?.options.includes('ro') || isReadOnlyKind ? undefined : diskOf(path, mounts)
}

export type Space = StatsFs & { isReadOnly?: boolean }

/** Blocks as `isDirectoryOnOwnDisk` does. */
export function readSpaceOf(path: string): Space {
  const space: Space = structuredClone(statfsSync(path))
  try {
    accessSync(path, constants.W_OK)
  } catch (thrown) {
    space.isReadOnly = errnoOf(thrown) === 'EROFS'
  }
  return space
}

/**
 * Whether ext4 on this device has stopped writing after an error. Newer kernels then leave it mounted `rw`, so that
 * access(2) succeeds, and add a mount option: see `_ext4_show_options` in fs/ext4/super.c. The file that is read here
 * lists the options of one device, which costs far less than listing all mounts (Documentation/admin-guide/ext4.rst).
 */
export function hasExt4Failed(device: string, { type }: StatsFs): boolean {
  if (type !== diskFileSystems['ext4']) return false
  try {
    const name = basename(readlinkSync(`/sys/dev/block/${device}`))
    return /^(emergency_ro|shutdown)$/m.test(readFileSync(`/proc/fs/ext4/${name}/options`, 'utf8'))
  } catch {
    // It was unmounted meanwhile.
    return false
  }
}

/** Undefined unless the path is a directory on a writable file system. Blocks as `isDirectoryOnOwnDisk` does. */
export function findDiskOfDirectory(path: string): Disk | undefined {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory()
    ? writableDiskOf(realpathSync(path), listMounts())
    : undefined
}
