import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { execOk } from '#sys/exec.js'
import { eventually } from '../../support/eventually.js'
import type { LabHost } from '../lab-host.js'
import { cgroupsBelow, cgroupsOf, removeCgroups, repositoryRoot, signal, thaw } from '../lab-paths.js'
import { limitOwnDevice } from '../slow-disk.js'
import { ServerCgroups } from './server-cgroups.js'
import { ServerDisk } from './server-disk.js'

/** scripts/fetch-rented-server.sh makes it. */
export const serverSystem = join(repositoryRoot, '.cache/rented-server/root')

/** A server with 2 GiB has this much for programs. Its kernel takes the rest. */
const memoryBytes = 1960 * 2 ** 20
/** The default of `vm.dirty_ratio`. */
const unwrittenBytes = memoryBytes / 5
const diskBytesPerSecond = 125e6
const meminfoEveryMs = 500
/** These would act on the machine's kernel, or need its console. */
const maskedUnits = [
  ...['systemd-binfmt.service', 'proc-sys-fs-binfmt_misc.automount', 'proc-sys-fs-binfmt_misc.mount'],
  ...['sys-kernel-debug.mount', 'sys-kernel-config.mount', 'sys-fs-fuse-connections.mount', 'dev-hugepages.mount'],
  ...['systemd-pstore.service', 'console-getty.service', 'getty-static.service'],
]

/** The only files that both the lab and the server see. */
const sharedOf = (host: LabHost): string => join(host.folder, 'shared')

export interface ServerOrder {
  /** The default is 40 GB. */
  diskBytes?: number
  /** Further files of the server, such as the owner's ssh key: the content of each, by its path. */
  files: Record<string, string>
}

interface Boot {
  /** The id of systemd on the machine. Undefined once it has ended. */
  pid: number | undefined
  /** Settles when the server is off, and all is cleaned up. */
  ended: Promise<void>
}

/**
 * A cheap rented server in the place of a lab's host: Debian 12 with systemd as its first process, 2 GB of memory, a slow
 * disk that is 70% full, and ufw, which admits only ssh. It shares only the kernel with the machine, and has no skep.
 * Once that is installed, the host's `skep`, `docker` and `api` reach it.
 */
export class RentedServer implements AsyncDisposable {
  private current: Boot | undefined

  private constructor(
    readonly host: LabHost,
    private readonly disk: ServerDisk,
    /** The line of its ssh key for `known_hosts`, without the names. */
    readonly hostKey: string,
  ) {}

  /** The server is off at first. */
  static async create(host: LabHost, order: ServerOrder): Promise<RentedServer> {
    const { diskBytes = 40e9 } = order
    const own = join(host.folder, 'own-files')
    rmSync(own, { recursive: true, force: true })
    const files = {
      'etc/hostname': `host${host.n}\n`,
      'etc/hosts': `127.0.0.1 localhost\n127.0.1.1 host${host.n}\n::1 localhost\n`,
      'etc/machine-id': `${randomUUID().replaceAll('-', '')}\n`,
      'etc/ufw/ufw.conf': 'ENABLED=yes\nLOGLEVEL=off\n',
      'etc/systemd/system/ufw.service.d/ssh.conf': '[Service]\nExecStartPost=/usr/sbin/ufw allow 22/tcp\n',
      'usr/lib/systemd/system-shutdown/tell-provider': '#!/bin/sh\necho "$1" >/run/host/ending\n',
      ...order.files,
    }
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(own, path)), { recursive: true })
      writeFileSync(join(own, path), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 })
    }
    for (const path of ['etc/systemd/system', 'etc/ssh']) mkdirSync(join(own, path), { recursive: true })
    for (const unit of maskedUnits) symlinkSync('/dev/null', join(own, 'etc/systemd/system', unit))
    const key = join(own, 'etc/ssh/ssh_host_ed25519_key')
    await execOk('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key])
    const disk = await ServerDisk.create(`${host.folder}.disk`, diskBytes, realpathSync(serverSystem), own)
    disk.limitUnwritten(unwrittenBytes)
    await execOk('mount', ['--mkdir', '-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', sharedOf(host)])
    host.cutOff()
    return new RentedServer(host, disk, readFileSync(`${key}.pub`, 'utf8'))
  }

  get name(): string {
    return `host${this.host.n}`
  }

  /** It stays on during a reboot. */
  get isOn(): boolean {
    return this.current !== undefined
  }

  /** Returns once systemd runs. */
  async powerOn(): Promise<void> {
    if (this.current) throw new Error(`${this.name} is on already`)
    await this.boot()
  }

  /** The server loses all that it has not synced. */
  async cutPower(): Promise<void> {
    while (this.current) {
      const { pid, ended } = this.current
      if (pid !== undefined) this.kill(pid)
      await ended
    }
  }

  /** Cuts the power, and destroys the disk. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.cutPower()
    await this.disk.remove()
    await execOk('umount', ['-l', sharedOf(this.host)])
  }

  private kill(pid: number): void {
    // No client may learn of the disk's errors.
    this.host.cutOff()
    if (existsSync(`/proc/${pid}/root/`)) this.disk.cutPower(`/proc/${pid}/root/`)
    signal(pid, 'SIGKILL')
    cgroupsOf(this.host.cgroupParent).flatMap(cgroupsBelow).forEach(thaw)
  }

  private async boot(): Promise<void> {
    const { host, disk } = this
    const at = (name: string): string => join(sharedOf(host), name)
    const cgroups = new ServerCgroups(host.cgroupParent, memoryBytes, disk.number)
    const whileOn = new DisposableStack()
    whileOn.use(limitOwnDevice(host.cgroupParent, disk.number, diskBytesPerSecond))
    mkdirSync(at('provider'), { recursive: true })
    writeFileSync(at('provider/ending'), '')
    writeFileSync(at('boot_id'), `${randomUUID()}\n`)
    writeFileSync(at('meminfo'), cgroups.formatMeminfo())
    const refresh = (): void => writeFileSync(at('meminfo'), cgroups.formatMeminfo(), { flag: 'r+' })
    whileOn.adopt(setInterval(refresh, meminfoEveryMs).unref(), clearInterval)
    // Its neighbours remember the address from the last boot.
    await host.runOk('ip', ['link', 'set', 'eth0', 'address', `02:77:00:00:00:${String(host.n).padStart(2, '0')}`])
    host.heal()

    const log = openSync(host.logPath, 'a')
    const args = [join(import.meta.dirname, 'boot.sh'), sharedOf(host), disk.path, ...cgroups.folders]
    const child = host.spawn('bash', args, { stdio: ['ignore', log, log], detached: true })
    closeSync(log)
    const ended = once(child, 'exit').then(async () => {
      if (this.current) this.current.pid = undefined
      whileOn.dispose()
      rmSync(host.socketPath, { force: true })
      host.resetNetwork()
      host.cutOff()
      await disk.unmounted()
      await removeCgroups(host.cgroupParent)
      if (readFileSync(at('provider/ending'), 'utf8') === 'reboot\n') await this.boot()
      else this.current = undefined
    })
    const pid = await eventually(`systemd runs on ${this.name}`, () => {
      if (child.exitCode !== null) return 0
      const first = Number.parseInt(readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8'))
      return readFileSync(`/proc/${first}/comm`, 'utf8') === 'systemd\n' && first
    })
    if (pid === 0) throw new Error(`${this.name} did not boot:\n${readFileSync(host.logPath, 'utf8')}`)
    symlinkSync(`/proc/${pid}/root/run/skep.sock`, host.socketPath)
    this.current = { pid, ended }
  }
}
