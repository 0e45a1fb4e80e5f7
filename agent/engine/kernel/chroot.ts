import { closeSync, constants, fstatSync, openSync, readFileSync } from 'node:fs'
import { openPathOnly } from './files.js'
import { MountNamespace } from './mount-namespace.js'

/**
 * Whether this process has another root than its mount namespace, as in a plain chroot(2). OCI runtimes enter the
 * mount namespace of a container for `exec`, which leaves the chroot. Throws `SystemCallError` without the
 * rights to find out.
 */
export function isInChroot(): boolean {
  const openRoot = (): number => openSync('/', openPathOnly | constants.O_DIRECTORY)
  using namespace = MountNamespace.current()
  // Entering it, even again, leads to its root.
  return identifyFolder(namespace.run(openRoot)) !== identifyFolder(openRoot())
}

/** Where a directory is: the same one may be mounted twice. Closes the descriptor. */
function identifyFolder(fd: number): string {
  try {
    const [mount] = /^mnt_id:.*/m.exec(readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8')) ?? ['']
    return `${fstatSync(fd).ino} ${mount}`
  } finally {
    closeSync(fd)
  }
}
