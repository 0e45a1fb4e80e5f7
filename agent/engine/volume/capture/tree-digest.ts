import { createHash } from 'node:crypto'
import { readlinkSync } from 'node:fs'
import { getXattr, listXattrs } from '../../kernel/xattr.js'
import { BlockReader, emptyBaseline } from './blocks.js'
import { HeldTree } from './held-tree.js'
import { walkTree } from './listing.js'

/** The other attributes may differ between hosts, as the labels of SELinux do. */
const comparedXattrs = /^(user\.|system\.posix_acl_|security\.capability$)/

/**
 * Hashes the names, modes, owners, link counts, extended attributes and contents in a tree that nobody changes. The hash
 * is the same on every file system, whether zeros are holes or not. Throws `ListingError`.
 */
export async function digestTree(folder: string, signal: AbortSignal): Promise<string> {
  using tree = new HeldTree(folder)
  const reader = new BlockReader(signal)
  const digest = createHash('sha256')
  for await (const { path, full, stat } of walkTree(folder, signal)) {
    const detail = stat.isSymbolicLink() ? readlinkSync(full, 'latin1') : stat.isFile() ? stat.size : stat.rdev
    const names = stat.isDirectory() ? 1 : stat.nlink
    digest.update(JSON.stringify([path, stat.mode, stat.uid, stat.gid, names, detail].map(String)))
    for (const name of listXattrs(full).sort())
      if (comparedXattrs.test(name)) digest.update(JSON.stringify([name, getXattr(full, name)?.toString('base64')]))
    if (!stat.isFile()) continue
    using file = tree.open(path)
    for await (const blocks of reader.compare(file.fd, 0, Number(stat.size), emptyBaseline))
      if (blocks.kind === 'write') digest.update(`${blocks.offset}+${blocks.length}:`).update(blocks.data)
  }
  return digest.digest('hex')
}
