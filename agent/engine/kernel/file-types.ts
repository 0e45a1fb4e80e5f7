import { closeSync, openSync } from 'node:fs'
import { cFunction } from './ffi.js'

/** The number of getdents64(2). The C library has the function only since 2019. */
const callNumber: Partial<Record<NodeJS.Architecture, number>> = { x64: 217, arm64: 61 }
const readFolder = cFunction<[number, number, Uint8Array, number], number>(
  'long syscall(long number, int fd, void *entries, size_t size)',
)
/** Where an entry has its type, after its 8-byte inode, 8-byte offset and 2-byte length. */
const typeAt = 18

/**
 * Whether a directory's file system stores the types of files in its directories, as overlayfs needs it. An old xfs may
 * not.
 */
export function hasFileTypes(folder: string): boolean {
  const call = callNumber[process.arch]
  if (call === undefined) return true
  const fd = openSync(folder, 'r')
  try {
    const entries = new Uint8Array(1024)
    // The first entry is the directory itself or its parent: its type is known, or 0 if the file system stores none.
    return readFolder(call, fd, entries, entries.length) <= typeAt || entries[typeAt] !== 0
  } finally {
    closeSync(fd)
  }
}
