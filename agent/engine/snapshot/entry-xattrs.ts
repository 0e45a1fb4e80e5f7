import { errnoOf } from '#base/errors.js'
import { TarError, type TarEntry } from '#base/tar/header.js'
import { getXattr, listXattrs, overlayXattrPrefix, setXattr } from '../kernel/xattr.js'
import { osPath, type ByteString } from './paths.js'
import { quoteEntryName } from '#base/tar/reader.js'

const isOverlayMark = (name: string): boolean =>
  name.startsWith(overlayXattrPrefix) || name.startsWith('user.fuseoverlayfs.')

/** Sets the attributes of an entry on its file. Throws `TarError` for an attribute that no file can have. */
export function setXattrs(path: string | Buffer, { name: file, xattrs }: TarEntry, keepsOverlayMarks = false): void {
  if (xattrs.size === 0) return
  for (const [name, value] of xattrs) {
    // An archive must not set overlayfs' attributes (redirects, metadata-only copies).
    if (isOverlayMark(name) && !keepsOverlayMarks) continue
    try {
      setXattr(path, name, value)
    } catch (thrown) {
      const code = errnoOf(thrown)
      // Labels of another host's security module have no meaning here, but capabilities do.
      if ((code === 'ENOTSUP' || code === 'EPERM') && name !== 'security.capability') continue
      if (code === 'EINVAL' || code === 'ERANGE' || code === 'E2BIG')
        throw new TarError(
          `${quoteEntryName(file)}: ${quoteEntryName(name)} is not an extended attribute that it can have`,
        )
      throw thrown
    }
  }
}

/** Whether archives of layers contain this attribute: capabilities and users' attributes. Others belong to this host. */
export function isPacked(name: string): boolean {
  return name === 'security.capability' || (name.startsWith('user.') && !isOverlayMark(name))
}

/** The attributes of a file that archives of layers contain. */
export function packedXattrs(path: ByteString): Map<string, Buffer> {
  const found = new Map<string, Buffer>()
  for (const name of listXattrs(osPath(path))) {
    const value = isPacked(name) ? getXattr(osPath(path), name) : undefined
    if (value) found.set(name, value)
  }
  return found
}

/** Copies all attributes except overlayfs'. */
export function copyXattrs(from: ByteString, to: string | Buffer): void {
  for (const name of listXattrs(osPath(from))) {
    const value = isOverlayMark(name) ? undefined : getXattr(osPath(from), name)
    if (value) setXattr(to, name, value)
  }
}
