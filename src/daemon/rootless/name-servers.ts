import { readFileSync, realpathSync, watch, writeFileSync, type FSWatcher } from 'node:fs'
import { dirname, join } from 'node:path'
import { errnoOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { bindMount, isMounted } from '#engine/kernel/mount.js'
import { inside } from './helpers.js'

const usualPath = '/etc/resolv.conf'

/**
 * Shows the daemon and its containers the name server of slirp4netns or pasta, which asks the host's. The host's name
 * servers are often only reachable from the host itself, such as systemd-resolved at 127.0.0.53.
 */
export class NameServers implements Disposable {
  private watcher: FSWatcher | undefined

  constructor(
    private readonly execRoot: string,
    private readonly log: Logger,
  ) {
    this.show()
  }

  [Symbol.dispose](): void {
    this.watcher?.close()
  }

  private show(): void {
    try {
      const path = realpathSync(usualPath)
      if (!isMounted(path)) {
        const own = join(this.execRoot, 'resolv.conf')
        writeFileSync(own, resolvConf(readFileSync(path, 'utf8')), { mode: 0o644 })
        bindMount(own, path)
      }
      this.watcher?.close()
      // Programs replace the file when the host changes its network. That also removes the mount on it.
      this.watcher = watch(dirname(path), { persistent: false }, (_, name) => {
        if (name === null || path.endsWith(`/${name}`)) this.show()
      })
    } catch (err) {
      if (errnoOf(err) === 'ENOENT') this.log.warn(`the host has no ${usualPath}: names may not be found`)
      else this.log.error("cannot use the host's name servers", { err })
    }
  }
}

/** The host's search domains and options, with another server. */
export function resolvConf(hosts: string): string {
  const kept = hosts.split('\n').filter((line) => /^\s*(search|domain|options)\s/.test(line))
  return [`nameserver ${inside.nameServer}`, ...kept, ''].join('\n')
}
