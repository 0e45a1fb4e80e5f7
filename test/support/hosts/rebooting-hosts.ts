import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { powerCut } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import { builtDaemon, type LabHost } from '../../lab/lab-host.js'
import { programsFolder, repositoryRoot } from '../../lab/lab-paths.js'
import { ensurePublic } from '../../lab/public-copy.js'

/** The daemon for a lab whose hosts reboot. */
export const rebootingDaemon = builtDaemon.toSpliced(1, 0, '--require', join(repositoryRoot, 'test/lab/boot-id.cjs'))

function writeScript(path: string, text: string): void {
  writeFileSync(path, `#!/bin/sh\n${text}\n`, { mode: 0o755 })
}

/**
 * An `ssh` that leads to the lab's hosts by their names, where `reboot` only leaves a file. No real sshd is used, because
 * its sessions would be root on this machine. A session has a PATH of five programs, its own process namespace, no
 * capabilities, and an empty /run without systemd's sockets.
 */
export class RebootingHosts {
  /** The whole PATH of the command line, so that it cannot find the real ssh. */
  readonly path: string

  constructor(private readonly lab: Lab) {
    this.path = join(lab.folder, 'logins')
    mkdirSync(this.path, { recursive: true })
    const skep = [process.execPath, join(programsFolder, 'skep')].map((path) => ensurePublic(path, this.path))
    for (const host of lab.hosts) {
      const at = (name: string): string => this.fileOf(host, name)
      mkdirSync(at('.'), { recursive: true })
      symlinkSync('/bin/sh', at('sh'))
      symlinkSync('/usr/bin/id', at('id'))
      writeScript(at('skep'), `exec ${skep.join(' ')} -H unix://${host.socketPath} "$@"`)
      writeScript(at('reboot'), `[ ! -e ${at('inhibited')} ] || { echo inhibited; exit 1; }\n: >${at('ordered')}`)
      // The only file that is read is /proc/uptime.
      writeScript(at('cat'), `read ms <${at('booted')}; echo "$(($(/bin/date +%s%3N) - ms))e-3 0"`)
      writeFileSync(at('booted'), '0\n')
    }
    writeScript(
      join(this.path, 'ssh'),
      `[ "$1" != -G ] || exit
while [ "$1" != -- ]; do shift; done
[ -e "${this.path}/$2/booted" ] || { echo "ssh: connect to host $2 port 22: No route to host" >&2; exit 255; }
PATH=/usr/bin:/bin exec unshare --pid --kill-child --mount-proc sh -ec 'mount -t tmpfs none /run
  exec setpriv --bounding-set=-all --inh-caps=-all --no-new-privs env -i PATH="$0" sh -c "$1"' "${this.path}/$2" "$3"`,
    )
  }

  /** The hosts on which `reboot` has run since their last boot. */
  get ordered(): LabHost[] {
    return this.lab.hosts.filter((host) => existsSync(this.fileOf(host, 'ordered')))
  }

  /** Makes `reboot` fail until the result is disposed. */
  inhibit(host: LabHost): Disposable {
    writeFileSync(this.fileOf(host, 'inhibited'), '')
    return { [Symbol.dispose]: () => rmSync(this.fileOf(host, 'inhibited')) }
  }

  async turnOff(host: LabHost): Promise<void> {
    rmSync(this.fileOf(host, 'booted'))
    await powerCut(this.lab, host)
  }

  async boot(host: LabHost): Promise<void> {
    rmSync(this.fileOf(host, 'ordered'), { force: true })
    writeFileSync(join(host.folder, 'boot_id'), `${randomUUID()}\n`)
    writeFileSync(this.fileOf(host, 'booted'), `${Date.now()}\n`)
    await host.startDaemon()
  }

  private fileOf(host: LabHost, name: string): string {
    return join(this.path, host.name, name)
  }
}
