import { errnoOf } from '#base/errors.js'
import { syscall, withDetail } from './ffi.js'
import { isInUserNamespace } from './own-users.js'

/** Extended attributes. Symbolic links are not followed. A path is a string, or bytes if it is not valid UTF-8. */
export type RawPath = string | Uint8Array

/** The kernel's largest value (`XATTR_SIZE_MAX`). */
const xattrBytesMax = 65_536

/**
 * Attributes of overlayfs, such as its marks for opaque directories and redirects. In a user namespace, it uses others
 * (its option `userxattr`).
 */
export const overlayXattrPrefix = isInUserNamespace() ? 'user.overlay.' : 'trusted.overlay.'

const setCall = syscall<[Uint8Array, string, Uint8Array, number, number]>(
  'int lsetxattr(const void *path, const char *name, const void *value, size_t size, int flags)',
)
const getCall = syscall<[Uint8Array, string, Uint8Array, number]>(
  'ssize_t lgetxattr(const void *path, const char *name, void *value, size_t size)',
)
const removeCall = syscall<[Uint8Array, string]>('int lremovexattr(const void *path, const char *name)')
const listCall = syscall<[Uint8Array, Uint8Array, number]>(
  'ssize_t llistxattr(const void *path, void *list, size_t size)',
)

/** Converts a path for C: bytes with a zero at the end. Throws `RangeError` for a path with a zero inside. */
export function cPath(path: RawPath): Uint8Array {
  // A small `Uint8Array` of its own would have to be moved out of V8's heap for the call. Buffers share a pool.
  const terminated = typeof path === 'string' ? Buffer.from(`${path}\0`) : Buffer.concat([path], path.length + 1)
  if (terminated.indexOf(0) < terminated.length - 1) throw new RangeError('a path cannot contain a zero byte')
  return terminated
}

/** A path for messages. */
export function printablePath(path: RawPath): string {
  return typeof path === 'string' ? path : Buffer.from(path).toString('utf8')
}

/** Sets an attribute. Throws `SystemCallError` (`ENOTSUP` if the file system has none). */
export function setXattr(path: RawPath, name: string, value: Uint8Array | string): void {
  const bytes = typeof value === 'string' ? Buffer.from(value) : value
  // An empty buffer must not be passed as the null pointer, so an empty value uses a buffer of one byte.
  const given = bytes.length === 0 ? new Uint8Array(1) : bytes
  withDetail(`${name} of ${printablePath(path)}`, () => setCall(cPath(path), name, given, bytes.length, 0))
}

/** Throws `SystemCallError`. */
export function removeXattr(path: RawPath, name: string): void {
  withDetail(`${name} of ${printablePath(path)}`, () => removeCall(cPath(path), name))
}

let scratch: Uint8Array | undefined

/** The value of an attribute. Undefined if the file does not have it. */
export function getXattr(path: RawPath, name: string): Buffer | undefined {
  scratch ??= new Uint8Array(xattrBytesMax)
  const buffer = scratch
  try {
    const size = withDetail(`${name} of ${printablePath(path)}`, () =>
      getCall(cPath(path), name, buffer, buffer.length),
    )
    return Buffer.from(buffer.subarray(0, size))
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENODATA' || errnoOf(thrown) === 'ENOTSUP') return undefined
    throw thrown
  }
}

/** The names of a file's attributes. Empty if the file system has none. */
export function listXattrs(path: RawPath): string[] {
  scratch ??= new Uint8Array(xattrBytesMax)
  const buffer = scratch
  try {
    const size = withDetail(printablePath(path), () => listCall(cPath(path), buffer, buffer.length))
    if (size === 0) return []
    return Buffer.from(buffer.subarray(0, size)).toString('utf8').split('\0').filter(Boolean)
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOTSUP') return []
    throw thrown
  }
}
