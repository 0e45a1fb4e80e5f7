import { createHash } from 'node:crypto'
import { readlinkSync } from 'node:fs'
import { BlockReader, emptyBaseline } from './blocks.js'
import { HeldTree } from './held-tree.js'
import { walkTree } from './listing.js'

/**
 * A hash of the names, modes, owners and contents in a tree that nobody changes. It is the same on every file system,
 * whether zeros are holes or not. Throws `ListingError`.
 */
export async function digestTree(folder: string, signal: AbortSignal): Promise<string> {
  using tree = new HeldTree(folder)
  const reader = new BlockReader(signal)
  const digest = createHash('sha256')
  for await (const { path, full, stat } of walkTree(folder, signal)) {
    const detail = stat.isSymbolicLink() ? readlinkSync(full, 'latin1') : stat.isFile() ? stat.size : stat.rdev
    digest.update(JSON.stringify([path, stat.mode, stat.uid, stat.gid, detail].map(String)))
    if (!stat.isFile()) continue
    using file = tree.open(path)
    for await (const blocks of reader.compare(file.fd, 0, Number(stat.size), emptyBaseline))
      if (blocks.kind === 'write') digest.update(`${blocks.offset}+${blocks.length}:`).update(blocks.data)
  }
  return digest.digest('hex')
}
