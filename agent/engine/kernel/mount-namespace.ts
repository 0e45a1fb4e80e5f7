import { closeSync, constants, openSync, realpathSync, statSync } from 'node:fs'
import { syscall } from './ffi.js'
import { openPathOnly } from './files.js'
import { attachTree, cloneTree } from './mapped-mount.js'
import { listMounts, mount, MountFlag, unmount } from './mount.js'

/**
 * Mount namespaces (mount_namespaces(7)). As with network namespaces, only the calling thread enters one, and leaves it
 * again without an await in between.
 */

const unshare = syscall<[number]>('int unshare(int flags)')
const setns = syscall<[number, number]>('int setns(int fd, int nstype)')
const chdir = syscall<[string]>('int chdir(const char *path)')
const fchdir = syscall<[number]>('int fchdir(int fd)')
const chroot = syscall<[string]>('int chroot(const char *path)')
const pivotRoot = syscall<[string, string]>('int pivot_root(const char *root, const char *old)')

/** CLONE_FS and CLONE_NEWNS of sched.h. */
const rootAndWorkingFolder = 0x200
const mountNamespace = 0x20000
const ownNamespace = '/proc/thread-self/ns/mnt'
/** Where a new root is put together. Any directory that always exists would do. */
const buildingSite = '/proc'

/** An open mount namespace, which exists at least as long as this object. */
export class MountNamespace implements Disposable {
  private constructor(private readonly fd: number) {}

  /** The current namespace of the calling thread. */
  static current(): MountNamespace {
    return new MountNamespace(openSync(ownNamespace, 'r'))
  }

  /**
   * A new namespace with only the mounts on the way to these paths, of which some may be missing. It shares no changes
   * of mounts with the current one. Throws `SystemCallError` if the kernel refuses: before Linux 5.2, in a user
   * namespace, and if the root is the initial RAM file system.
   */
  static createForPaths(paths: readonly string[]): MountNamespace {
    const files = new Map(paths.map((path) => [path, fileAt(path)]))
    const wanted = [...files].flatMap(([path, file]) => (file === undefined ? [] : [path, realpathSync(path)]))
    const targets = [...new Set(['/', ...listMounts().map(({ target }) => target)])]
      .filter((target) => target === '/' || wanted.some((path) => `${path}/`.startsWith(`${target}/`)))
      .sort((a, b) => a.length - b.length)
    return runAndRestore(() => {
      unshare(mountNamespace)
      // First of all, or the host would lose the mounts that are removed here.
      makePrivate('/')
      using trees = new Trees(targets, false)
      for (const [target, tree] of trees.byPath) attachTree(tree, `${buildingSite}${target}`)
      // As pivot_root(2) describes it: the old root ends up on top of the new one.
      chdir(buildingSite)
      pivotRoot('.', '.')
      unmount('.')
      for (const [path, file] of files) if (fileAt(path) !== file) throw new Error(`${path} would be another file`)
      return MountNamespace.current()
    })
  }

  /**
   * A copy of this namespace, in which these paths are what they are in the current one, with the mounts below them.
   * They must exist in both. Throws `SystemCallError`.
   */
  copyWith(paths: readonly string[]): MountNamespace {
    using trees = new Trees(paths, true)
    return this.run(() => {
      unshare(mountNamespace)
      for (const [path, tree] of trees.byPath) {
        attachTree(tree, path)
        makePrivate(path)
      }
      return MountNamespace.current()
    })
  }

  /** Runs `act` at the root of the namespace. It must be synchronous. */
  run<T>(act: () => T): T {
    return runAndRestore(() => {
      setns(this.fd, mountNamespace)
      return act()
    })
  }

  [Symbol.dispose](): void {
    closeSync(this.fd)
  }
}

/** Copies of mounts that are not attached anywhere yet. */
class Trees implements Disposable {
  readonly byPath = new Map<string, number>()

  constructor(paths: readonly string[], recursive: boolean) {
    try {
      for (const path of new Set(paths)) this.byPath.set(path, cloneTree(path, recursive))
    } catch (thrown) {
      this[Symbol.dispose]()
      throw thrown
    }
  }

  [Symbol.dispose](): void {
    for (const tree of this.byPath.values()) closeSync(tree)
  }
}

function makePrivate(target: string): void {
  mount({ source: 'none', target, flags: MountFlag.private | MountFlag.recursive })
}

/** The identity of a file, or undefined if there is none. */
function fileAt(path: string): string | undefined {
  const found = statSync(path, { bigint: true, throwIfNoEntry: false })
  return found && `${found.dev}:${found.ino}`
}

/** Runs `act`, and then gives this thread its namespace, root and working directory again. */
function runAndRestore<T>(act: () => T): T {
  const opened: number[] = []
  const open = (path: string, how: number): number => {
    const fd = openSync(path, how)
    opened.push(fd)
    return fd
  }
  try {
    const root = open('/', openPathOnly | constants.O_DIRECTORY)
    const folder = open('.', openPathOnly | constants.O_DIRECTORY)
    const home = open(ownNamespace, constants.O_RDONLY)
    // For this thread alone: the kernel lets nobody into a mount namespace who shares root and working directory with
    // others.
    unshare(rootAndWorkingFolder)
    const restoreNamespace = (): void => {
      setns(home, mountNamespace)
      fchdir(root)
      chroot('.')
      fchdir(folder)
    }
    // A process without the rights to come back must not leave.
    restoreNamespace()
    try {
      return act()
    } finally {
      orAbort(restoreNamespace)
    }
  } finally {
    for (const fd of opened) closeSync(fd)
  }
}

function orAbort(restoreNamespace: () => void): void {
  try {
    restoreNamespace()
  } catch (thrown) {
    // All later mounts would be made in the wrong namespace. Containers keep running without the daemon.
    process.stderr.write(`cannot leave a mount namespace: ${String(thrown)}\n`)
    process.abort()
  }
}
