import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs'
import { errnoOf, kindOf } from '#base/errors.js'
import { resolveBelow } from '../../snapshot/held-folder.js'
import { osPath } from '../../snapshot/paths.js'

const fileBytesMax = 4 * 1024 * 1024

/**
 * The text of a file in a container's file system. Empty if there is no such regular file. The container may run: its
 * links cannot lead outside.
 */
export function readInRoot(root: string, path: string): string {
  return readBytesInRoot(root, path).toString()
}

/** As `readInRoot`, without decoding the file. */
export function readBytesInRoot(root: string, path: string): Buffer {
  try {
    using resolved = resolveBelow(root, path)
    return resolved.leaf === undefined ? Buffer.alloc(0) : readFile(osPath(resolved.leaf))
  } catch (thrown) {
    // An image may contain a FIFO with this name, which would block on opening.
    if (kindOf(thrown) === 'notFound' || ['ENOENT', 'ENOTDIR', 'ELOOP', 'ENXIO'].includes(errnoOf(thrown) ?? ''))
      return Buffer.alloc(0)
    throw thrown
  }
}

function readFile(path: string | Buffer): Buffer {
  const fd = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK)
  try {
    const info = fstatSync(fd)
    if (!info.isFile()) return Buffer.alloc(0)
    const buffer = Buffer.alloc(Math.min(info.size, fileBytesMax))
    const read = readSync(fd, buffer, 0, buffer.length, 0)
    return buffer.subarray(0, read)
  } finally {
    closeSync(fd)
  }
}
