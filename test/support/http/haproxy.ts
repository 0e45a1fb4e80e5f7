import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { copyForAllUsers } from '../../lab/public-copy.js'

/** The HAProxys of later Debian releases, which `scripts/setup.sh --long` unpacks. */
export const otherHaproxys = ['haproxy-3.0', 'haproxy-newest']

export const haproxyDirectory = (name: string): string => join(import.meta.dirname, '../../../.cache', name)

/** Whether the name is that of an HAProxy that is not unpacked. */
export const isMissingHaproxy = (name: string): boolean =>
  otherHaproxys.includes(name) && !existsSync(join(haproxyDirectory(name), 'bin/haproxy'))

/**
 * Copies an unpacked HAProxy into a lab's folder, because the proxy's user may not be able to enter the repository.
 * Returns the directory for PATH.
 */
export function copyHaproxy(name: string, folder: string): string {
  return join(copyForAllUsers(haproxyDirectory(name), join(folder, name)), 'bin')
}
