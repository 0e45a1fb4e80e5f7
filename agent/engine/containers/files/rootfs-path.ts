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
  try {
    using resolved = resolveBelow(root, path)
    return resolved.leaf === undefined ? '' : readFile(osPath(resolved.leaf))
  } catch (thrown) {
    // An image may contain a FIFO with this name, which would block on opening.
    if (kindOf(thrown) === 'notFound' || ['ENOENT', 'ENOTDIR', 'ELOOP', 'ENXIO'].includes(errnoOf(thrown) ?? ''))
      return ''
    throw thrown
  }
}

function readFile(path: string | Buffer): string {
  const fd = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK)
  try {
    const info = fstatSync(fd)
    if (!info.isFile()) return ''
    const buffer = Buffer.alloc(Math.min(info.size, fileBytesMax))
    const read = readSync(fd, buffer, 0, buffer.length, 0)
    return buffer.toString('utf8', 0, read)
  } finally {
    closeSync(fd)
  }
}
