import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { must } from '#base/assert.js'
import { messageOf } from '#base/errors.js'
import { joinWords } from '#base/words.js'
import { currentRelease } from '#model/release.js'
import { execOk } from '#sys/exec.js'
import { portsBetweenHosts, sitePorts } from '../../lab/host-firewall.js'
import type { Lab } from '../../lab/lab.js'
import { programsFolder, repositoryRoot } from '../../lab/lab-paths.js'
import { RentedServer, serverSystem, type ServerOrder } from '../../lab/rented/rented-server.js'
import { Minio } from '../data/minio.js'
import { eventually } from '../eventually.js'
import { skipWithout } from '../skip.js'
import { pathWithDocker } from './docker-client.js'
import { LabInternet } from './lab-internet.js'

const trustStore = 'etc/ssl/certs/ca-certificates.crt'
const bootTimeoutMs = 120_000

export function skipWithoutRentedServers(context: Mocha.Context): void {
  if (!existsSync('/usr/bin/mmdebstrap')) skipWithout(context, 'mmdebstrap', 'run scripts/setup.sh --long')
  Minio.skipIfMissing(context)
}

/** It takes minutes once, and the gate has no use for it. So the set-up leaves it to the first test. */
async function makeServerSystem(): Promise<void> {
  const script = join(repositoryRoot, 'scripts/fetch-rented-server.sh')
  await execOk('flock', [script, 'bash', script, dirname(serverSystem)], { env: process.env })
}

/** skep would make it on the laptop, which cannot download its parts. One process makes it, and the others wait. */
async function makePackage(): Promise<void> {
  const architecture = process.arch === 'x64' ? 'amd64' : process.arch
  const program = join(repositoryRoot, 'scripts/package.mjs')
  const path = join(repositoryRoot, `dist/packages/skep_${currentRelease}_${architecture}.deb`)
  const isCurrent = joinWords(['test', path, '-nt', join(programsFolder, 'skep')])
  const make = joinWords([process.execPath, program, '--deb', architecture])
  await execOk('flock', [program, 'sh', '-c', `${isCurrent} || ${make}`], { env: process.env })
}

export interface RentalOptions extends Omit<ServerOrder, 'files'> {
  /** See `LabInternet.start`. */
  registryAddress?: string
}

/** Rents servers in the places of a lab's hosts. The lab's outside machine is their owner's laptop, and their internet. */
export class RentedServers implements AsyncDisposable {
  private readonly servers = new Map<number, RentedServer>()
  /** The home directory on the laptop. */
  readonly home: string
  /** A program that runs its arguments on the laptop, where `skep` is in `PATH` and `ssh root@host1` logs in. */
  readonly laptop: string

  private constructor(
    private readonly lab: Lab,
    readonly internet: LabInternet,
    private readonly options: RentalOptions,
  ) {
    this.home = join(lab.outside.folder, 'home')
    this.laptop = join(lab.outside.folder, 'laptop')
  }

  /** There is no server at first. Dispose the result before the lab. */
  static async create(lab: Lab, options: RentalOptions = {}): Promise<RentedServers> {
    await Promise.all([makeServerSystem(), makePackage()])
    for (const host of lab.hosts) host.cutOff()
    const rented = new RentedServers(lab, await LabInternet.start(lab, options.registryAddress), options)
    await rented.setUpLaptop()
    return rented
  }

  get all(): RentedServer[] {
    return [...this.servers.values()]
  }

  server(n: number): RentedServer {
    return must(this.servers.get(n), `host${n} is rented`)
  }

  /** Boots an empty server as `hostN`. An earlier one of that name is destroyed. */
  async rent(n: number): Promise<RentedServer> {
    const { lab, internet } = this
    await this.destroy(n)
    const files = {
      'root/.ssh/authorized_keys': readFileSync(join(this.home, '.ssh/id_ed25519.pub'), 'utf8'),
      'etc/resolv.conf': `nameserver ${lab.outside.ipv4}\n`,
      'usr/local/share/ca-certificates/lab.crt': internet.authorities,
      [trustStore]: readFileSync(join(serverSystem, trustStore), 'utf8') + internet.authorities,
    }
    const server = await RentedServer.create(lab.host(n), { ...this.options, files })
    this.servers.set(n, server)
    const known = this.all.map(({ name, host, hostKey }) => `${name},${host.ipv4} ${hostKey}`)
    writeFileSync(join(this.home, '.ssh/known_hosts'), known.join(''))
    await this.boot(n)
    return server
  }

  /** Rents a server for each host of the lab, and opens the ports that the manual names. */
  async rentAll(): Promise<void> {
    const { hosts } = this.lab
    for (const host of hosts) {
      await this.rent(host.n)
      const fromHosts = hosts
        .filter((other) => other !== host)
        .flatMap(({ ipv4 }) =>
          portsBetweenHosts.map((port) => `from ${ipv4} to any port ${port.replace('/', ' proto ')}`),
        )
      await this.ssh(host.n, [...sitePorts, ...fromHosts].map((rule) => `ufw allow ${rule}`).join(' && '))
    }
  }

  async destroy(n: number): Promise<void> {
    await this.servers.get(n)?.[Symbol.asyncDispose]()
    this.servers.delete(n)
  }

  /** Turns a server on, and waits until it takes a login. */
  async boot(n: number): Promise<void> {
    await this.server(n).powerOn()
    await eventually(`host${n} takes a login`, () => this.ssh(n, 'true'), { timeoutMs: bootTimeoutMs })
  }

  /** Types `reboot`, and waits until the server takes a login again. */
  async reboot(n: number): Promise<void> {
    const readBootId = (): Promise<string> => this.ssh(n, 'cat /proc/sys/kernel/random/boot_id')
    const before = await readBootId()
    await this.end(n, 'reboot')
    await eventually(`host${n} has rebooted`, async () => (await readBootId()) !== before, { timeoutMs: 600_000 })
  }

  /** Types `poweroff`, and waits until the server is off. */
  async powerOff(n: number): Promise<void> {
    await this.end(n, 'poweroff')
    await eventually(`host${n} is off`, () => !this.server(n).isOn, { timeoutMs: 600_000 })
  }

  /** Runs a line of shell on the laptop, and returns its output. Throws if it fails. */
  onLaptop(script: string, timeoutMs = 600_000): Promise<string> {
    return this.lab.outside.runOk(this.laptop, ['bash', '-ec', script], { timeoutMs })
  }

  /** Runs a script as root on the server `hostN`, by ssh from the laptop. */
  ssh(n: number, script: string): Promise<string> {
    const options = ['ConnectTimeout=5', 'ServerAliveInterval=5', 'BatchMode=yes'].flatMap((one) => ['-o', one])
    return this.onLaptop(joinWords(['ssh', ...options, `root@host${n}`, script]))
  }

  /** Prints the end of skep's log on each server that answers. */
  async printLogs(lines = 40): Promise<void> {
    for (const { name, host } of this.all) {
      const log = await this.ssh(host.n, `journalctl -u 'skep*' -o cat -n ${lines}`).catch(messageOf)
      console.log(`--- ${name}\n${log}`)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using _internet = this.internet
    for (const { host } of this.all) await this.destroy(host.n)
  }

  /** The delay lets ssh end first. */
  private async end(n: number, command: 'reboot' | 'poweroff'): Promise<void> {
    await this.ssh(n, `systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms ${command}`)
  }

  private async setUpLaptop(): Promise<void> {
    const { home, laptop } = this
    const { outside } = this.lab
    mkdirSync(join(home, '.ssh'), { recursive: true })
    await execOk('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(home, '.ssh/id_ed25519')])
    const files = {
      // ssh finds the home directory here.
      'etc/passwd': readFileSync('/etc/passwd', 'utf8').replace(/^root:.*/m, `root:x:0:0::${home}:/bin/bash`),
      'etc/hosts': '127.0.0.1 localhost laptop\n',
      'etc/resolv.conf': `nameserver ${outside.ipv4}\n`,
      [trustStore]: this.internet.authorities,
    }
    const mounts = Object.entries(files).map(([path, text]) => {
      const own = join(outside.folder, path)
      mkdirSync(dirname(own), { recursive: true })
      writeFileSync(own, text)
      return joinWords(['mount', '--bind', own, `/${path}`])
    })
    const environment = [
      `HOME=${home}`,
      `TMPDIR=${outside.folder}`,
      `PATH=${programsFolder}:${dirname(process.execPath)}:${pathWithDocker}`,
      `NODE_EXTRA_CA_CERTS=/${trustStore}`,
      ...['USER=root', 'LANG=C.UTF-8'],
    ]
    const inside = `${mounts.join('\n')}\nhostname laptop\nexec env -i TERM="\${TERM:-dumb}" ${joinWords(environment)} "$@"`
    const enter = ['nsenter', `--net=${outside.netns}`, 'unshare', '--mount', '--uts', 'sh', '-ec', inside, 'sh']
    writeFileSync(laptop, `#!/bin/sh\nexec ${joinWords(enter)} "$@"\n`, { mode: 0o755 })
  }
}
