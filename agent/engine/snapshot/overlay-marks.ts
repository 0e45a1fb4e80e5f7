import { lstatSync, type BigIntStats } from 'node:fs'
import { isInUserNamespace } from '../kernel/own-users.js'
import { getXattr, listXattrs } from '../kernel/xattr.js'
import { osPath, type ByteString } from './paths.js'
import { opaqueMark, opaqueXattr, whiteoutPrefix } from './tree-writer.js'

/** Whether an entry of an upper directory marks a name as deleted. */
export function isWhiteout(stat: BigIntStats): boolean {
  return stat.isCharacterDevice() && stat.rdev === 0n
}

/**
 * Without root, layers can also have the marks of archives as files: fuse-overlayfs writes and reads these. Returns the
 * name that such a file marks as deleted. For an opaque directory the name is `.wh..opq`, which no layer has.
 */
export function markedByFile(name: ByteString): ByteString | undefined {
  return name.startsWith(whiteoutPrefix) && isInUserNamespace() ? name.slice(whiteoutPrefix.length) : undefined
}

/** Whether a file in the directory marks the name as deleted. */
export function hasWhiteoutFile(folder: ByteString, name: ByteString): boolean {
  return hasMark(`${folder}/${whiteoutPrefix}${name}`)
}

/** Whether a directory hides the directories below it, by either kind of mark. */
export function hidesLower(path: ByteString): boolean {
  return isOpaque(path) || hasMark(`${path}/${opaqueMark}`)
}

function hasMark(path: ByteString): boolean {
  try {
    return isInUserNamespace() && lstatSync(osPath(path), { throwIfNoEntry: false }) !== undefined
  } catch {
    // The name is too long to have a mark, or the directory has become a file.
    return false
  }
}

/** Whether a directory has the attribute with which overlayfs hides the directories below it. */
export function isOpaque(path: ByteString): boolean {
  // Asking for an attribute that is not there is an error, which takes much longer than the list.
  return listXattrs(osPath(path)).includes(opaqueXattr) && getXattr(osPath(path), opaqueXattr)?.toString() === 'y'
}
