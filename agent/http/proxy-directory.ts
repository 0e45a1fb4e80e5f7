import { chownSync, mkdirSync, rmSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import { internal, messageOf } from '#base/errors.js'
import { isMounted, mount, MountFlag, unmountAll } from '#engine/kernel/mount.js'
import { accessLogBytesMax, accessLogDirectory } from './access-log.js'
import { proxyUid } from './proxy-user.js'

/** TMPFS_MAGIC of statfs(2). */
const tmpfsType = 0x01021994
/** MS_NOSYMFOLLOW of mount(2), which kernels before 5.10 ignore. The proxy cannot lead the daemon to other sockets. */
const noSymlinks = 256

export const proxyDirectoryOf = (execRoot: string): string => join(execRoot, 'http')

/**
 * Mounts a tmpfs for the proxy's files, so that keys never reach a disk. The proxy can read the files, which get its
 * group, but write only in `run`. Can be repeated. Throws `internal`.
 */
export function mountProxyDirectory(directory: string): void {
  mountTmpfs(directory, `mode=2750,gid=${proxyUid},size=1g`)
  if (statfsSync(directory).type !== tmpfsType)
    throw internal(`${directory} is not a tmpfs, and keys of certificates must not reach a disk: unmount it`)
  // A full log must leave room for the configuration.
  mountTmpfs(join(directory, accessLogDirectory), `mode=700,size=${accessLogBytesMax}`)
  const sockets = join(directory, 'run')
  mkdirSync(sockets, { recursive: true, mode: 0o700 })
  chownSync(sockets, proxyUid, proxyUid)
}

export function removeProxyDirectory(directory: string): void {
  unmountAll(join(directory, accessLogDirectory))
  unmountAll(directory)
  rmSync(directory, { recursive: true, force: true })
}

function mountTmpfs(directory: string, data: string): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 })
  if (!isMounted(directory)) {
    try {
      mount({
        source: 'tmpfs',
        target: directory,
        type: 'tmpfs',
        flags: MountFlag.noSuid | MountFlag.noDev | MountFlag.noExec | noSymlinks,
        data,
      })
    } catch (thrown) {
      throw internal(`cannot mount a tmpfs for the HTTP proxy on ${directory}: ${messageOf(thrown)}`, thrown)
    }
  }
}
