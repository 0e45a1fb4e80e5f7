import { closeSync, fstatSync, mkdirSync, openSync, rmSync, statfsSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { errnoOf } from '#base/errors.js'
import { namesIn } from '#sys/files.js'
import { syscall, SystemCallError, withDetail } from './ffi.js'
import { loopbackUp } from './link.js'

/**
 * Network namespaces that a bind mount on a file keeps alive, as for `ip netns`, but without starting programs. `setns`
 * changes only the calling thread. A namespace is entered and left again without an await in between, so no other
 * JavaScript runs in it. Do not start worker threads inside, because they would inherit the namespace.
 */

const setns = syscall<[number, number]>('int setns(int fd, int nstype)')
const unshare = syscall<[number]>('int unshare(int flags)')
const mount = syscall<[string, string, string | null, number, null]>(
  'int mount(const char *source, const char *target, const char *type, unsigned long flags, const void *data)',
)
const umount2 = syscall<[string, number]>('int umount2(const char *target, int flags)')

const cloneNewnet = 0x40000000
const mountBind = 0x1000
const detach = 2
const noFollow = 8
/** `f_type` of the file system that namespace files live on (linux/magic.h). */
const nsfsMagic = 0x6e736673
const ownNamespace = '/proc/thread-self/ns/net'

/** An open network namespace, which exists at least as long as this object. */
export class Netns implements Disposable {
  private closed = false
  private constructor(
    /** The descriptor, for IFLA_NET_NS_FD. */
    readonly fd: number,
    readonly path: string,
  ) {}

  /** Opens a namespace by its file. Throws the file system's error (`ENOENT`) if there is none. */
  static open(path: string): Netns {
    return new Netns(openSync(path, 'r'), path)
  }

  /** The current namespace of the calling thread. */
  static current(): Netns {
    return Netns.open(ownNamespace)
  }

  /**
   * Runs `act` inside the namespace. It must be synchronous, because the rest of an async function would run outside.
   */
  run<T>(act: () => T): T {
    return inNetns(this, act)
  }

  close(): void {
    // Closing it twice could close another file's descriptor.
    if (this.closed) return
    this.closed = true
    closeSync(this.fd)
  }

  [Symbol.dispose](): void {
    this.close()
  }
}

/** Runs `act` in a namespace, given as an object or file, and always returns to the old one. */
export function inNetns<T>(netns: Netns | string, act: () => T): T {
  if (typeof netns === 'string') {
    using opened = Netns.open(netns)
    return inNetns(opened, act)
  }
  const home = openSync(ownNamespace, 'r')
  try {
    withDetail(netns.path, () => setns(netns.fd, cloneNewnet))
    try {
      const result = act()
      if (result instanceof Promise) throw new TypeError('work inside a network namespace must be synchronous')
      return result
    } finally {
      restoreNetns(home)
    }
  } finally {
    closeSync(home)
  }
}

/**
 * Creates a namespace with `lo` up, kept alive by the file at `path` (mode 0444; its directory is created). An existing
 * one stays as it is. With `made`, the file of a new namespace, keeps that one.
 */
export function createNetns(path: string, made?: string): void {
  if (isNetns(path)) return
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 })
  writeFileSync(path, '', { mode: 0o444 })
  if (made !== undefined) {
    keepNetns(path, made)
    return
  }
  const home = openSync(ownNamespace, 'r')
  try {
    unshare(cloneNewnet)
    try {
      loopbackUp()
      withDetail(path, () => mount(ownNamespace, path, null, mountBind, null))
    } finally {
      restoreNetns(home)
    }
  } catch (thrown) {
    rmSync(path, { force: true })
    throw thrown
  } finally {
    closeSync(home)
  }
}

function keepNetns(path: string, made: string): void {
  try {
    inNetns(made, loopbackUp)
    withDetail(path, () => mount(made, path, null, mountBind, null))
  } catch (thrown) {
    rmSync(path, { force: true })
    throw thrown
  }
}

/**
 * Removes the mount and file of a namespace. The kernel destroys it with its devices when nothing else uses it. A
 * missing one is ignored.
 */
export function deleteNetns(path: string): void {
  // After an interrupted run, there may be several mounts on the file.
  for (;;) {
    try {
      umount2(path, detach | noFollow)
    } catch (thrown) {
      const code = errnoOf(thrown)
      if (code === 'EINVAL' || code === 'ENOENT') break
      throw thrown instanceof SystemCallError ? new SystemCallError(thrown.syscall, thrown.errno, path) : thrown
    }
  }
  rmSync(path, { force: true })
}

/** Whether a namespace is mounted on the file. */
export function isNetns(path: string): boolean {
  try {
    return statfsSync(path).type === nsfsMagic
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT') return false
    throw thrown
  }
}

/** The names of files in a directory of namespaces, including those whose namespace is gone. */
export function listNetns(folder: string): string[] {
  return namesIn(folder).sort()
}

/** The identity of a namespace. Two objects for one namespace return the same text. */
export function netnsIdentity(netns: Netns): string {
  const { dev, ino } = fstatSync(netns.fd, { bigint: true })
  return `${dev}:${ino}`
}

function restoreNetns(home: number): void {
  try {
    setns(home, cloneNewnet)
  } catch (thrown) {
    // Continuing in a container's namespace would change the wrong one. Containers keep running without the daemon.
    process.stderr.write(`cannot leave a network namespace: ${String(thrown)}\n`)
    process.abort()
  }
}
