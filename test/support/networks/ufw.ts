import { execFileSync } from 'node:child_process'
import { cpSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import { skipWithout } from '../skip.js'
import type { NetworkHost } from './network-host.js'

/** Returns a function that runs the real ufw on the host, with a configuration of its own. */
export function ufwOn(test: Mocha.Context, host: NetworkHost): (...words: string[]) => void {
  if (!existsSync('/usr/sbin/ufw')) skipWithout(test, 'ufw', 'install it')
  const config = join(host.folder, 'ufw')
  cpSync('/etc/ufw', config, { recursive: true })
  const script = 'mount --bind "$0" /etc/ufw && exec /usr/sbin/ufw "$@"'
  return (...words) =>
    void execFileSync('nsenter', [`--net=${host.host}`, 'unshare', '--mount', 'sh', '-c', script, config, ...words])
}
