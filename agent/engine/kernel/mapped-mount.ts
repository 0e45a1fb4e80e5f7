import { closeSync } from 'node:fs'
import { syscall, withDetail } from './ffi.js'

/** System call numbers, the same on every architecture. */
const openTreeNumber = 428
const moveMountNumber = 429
const mountSetattrNumber = 442

const openTree = syscall<[number, number, string, number]>(
  'long syscall(long number, int folder, const char *path, unsigned int flags)',
  'open_tree',
)
const moveMount = syscall<[number, number, string, number, string, number]>(
  'long syscall(long number, int from, const char *source, int to, const char *target, unsigned int flags)',
  'move_mount',
)
const mountSetattr = syscall<[number, number, string, number, Uint8Array, number]>(
  'long syscall(long number, int folder, const char *path, unsigned int flags, void *attributes, size_t bytes)',
  'mount_setattr',
)

/** From `linux/mount.h` and `linux/fcntl.h`. */
const currentFolder = -100
const cloning = 1
const closeOnExec = 0o2000000
const recursively = 0x8000
const emptyPath = 0x1000
const moveFromEmptyPath = 4
const idMapAttribute = 0x0010_0000n
const privateMount = 1n << 18n

/**
 * Bind-mounts `source` at `target` with the owners of its files as a user namespace has them: a file of user 0 belongs
 * to the namespace's root there, and what that root creates belongs to user 0 on the disk (mount_setattr(2), "ID-mapped
 * mounts"). Mounts below `source` come along with their own owners. Throws `SystemCallError`: `EINVAL` if the file system
 * cannot do that, `ENOSYS` before Linux 5.12.
 */
export function mountMapped(source: string, target: string, namespace: number): void {
  const tree = cloneTree(source, true)
  try {
    // struct mount_attr: flags to set and to clear, the propagation, the user namespace.
    const attributes = new BigUint64Array([idMapAttribute, 0n, privateMount, BigInt(namespace)])
    const bytes = new Uint8Array(attributes.buffer)
    withDetail(source, () => mountSetattr(mountSetattrNumber, tree, '', emptyPath, bytes, bytes.length))
    attachTree(tree, target)
  } finally {
    closeSync(tree)
  }
}

/** Opens a bind mount of `source` that is not attached anywhere yet (open_tree(2)). The caller closes it. */
export function cloneTree(source: string, recursive: boolean): number {
  const flags = cloning | closeOnExec | (recursive ? recursively : 0)
  return withDetail(source, () => openTree(openTreeNumber, currentFolder, source, flags))
}

/** Mounts the result of `cloneTree`, also in another mount namespace. */
export function attachTree(tree: number, target: string): void {
  withDetail(target, () => moveMount(moveMountNumber, tree, '', currentFolder, target, moveFromEmptyPath))
}
