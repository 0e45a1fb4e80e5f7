import { statfsSync, statSync } from 'node:fs'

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
