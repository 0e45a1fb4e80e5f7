import { randomBytes } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { spawnSync } from 'node:child_process'
import { must } from '#base/assert.js'
import { Links } from '#engine/kernel/link.js'
import { inNetns } from '#engine/kernel/netns.js'
import { prepareCgroups } from '#engine/runtime/cgroup/mode.js'
import {
  anotherDaemonRuns,
  cgroupsBelow,
  cgroupsOf,
  isAlive,
  killAll,
  mountsOf,
  processesOf,
  removeAll,
  startTicksOf,
} from './lab-paths.js'
import { eventually } from '../support/eventually.js'
import { mountDisk, type LabDisk } from './lab-disk.js'
import { builtDaemon, compileDaemon, LabHost } from './lab-host.js'
import { removeLoopDevices } from './rented/loop-device.js'
import { Underlay, type Uplink } from './underlay.js'
import { Vpn } from './vpn.js'

const namePattern = /^sklab-(\d+)-[0-9a-f]{6}$/
/** The number of the client outside of the lab's hosts on the underlay. */
const outsideNumber = 200
const laptopNumber = 201

/**
 * - `ordinary`: all machines are in one subnet, with IPv4 and IPv6.
 * - `vpn`: the hosts are also in a VPN. The last of several is behind NAT, and accepts no connection from outside.
 * - `ipv6`: the hosts and the client outside have no IPv4 but on their loopback.
 */
export type LabNetwork = 'ordinary' | 'vpn' | 'ipv6'

export interface LabOptions {
  hosts: number
  network?: LabNetwork
  /** The daemon's program and its first arguments. The default is `builtDaemon`. */
  daemon?: readonly string[]
  /** The file systems of the hosts' data directories, from host 1 on. Hosts without one use the machine's. */
  disks?: readonly (LabDisk | undefined)[]
}

/**
 * Several hosts on one kernel, for tests. Each is a network namespace on a common underlay with its own folders and
 * daemon. All files are in one folder with the name of the process that created it, and all processes in a cgroup with
 * the same name, so that everything can be found and removed after any failure.
 */
export class Lab implements AsyncDisposable {
  readonly hosts: LabHost[] = []
  /** A machine on the underlay without a daemon. */
  readonly outside: LabHost
  readonly network: LabNetwork
  private readonly mesh: Vpn | undefined
  private readonly before: MachineState

  private constructor(
    readonly name: string,
    readonly folder: string,
    options: LabOptions,
  ) {
    this.before = machineState()
    const underlay = Underlay.create(folder)
    const daemon = options.daemon ?? builtDaemon
    const { network = 'ordinary' } = options
    this.network = network
    const uplinkOf = (n: number): Uplink => {
      if (network === 'ipv6') return 'ipv6'
      return network === 'vpn' && n > 1 && n === options.hosts ? 'nat' : 'dual-stack'
    }
    const plug = (n: number): LabHost => {
      const hasVpn = network === 'vpn' && n !== outsideNumber
      return new LabHost({ n, labFolder: folder, cgroupName: name, underlay, uplink: uplinkOf(n), hasVpn, daemon })
    }
    for (let n = 1; n <= options.hosts; n++) this.hosts.push(plug(n))
    this.outside = plug(outsideNumber)
    this.mesh = network === 'vpn' ? new Vpn(name, this.hosts, plug(laptopNumber)) : undefined
    for (const host of this.hosts) {
      const disk = options.disks?.[host.n - 1]
      if (disk) mountDisk(join(folder, `${host.name}.disk`), host.dataRoot, disk)
    }
  }

  /** Creates a lab, after removing those of crashed tests. Needs root. */
  static async create(options: LabOptions): Promise<Lab> {
    // Proxies, web servers and the users of containers read the files that tests and the demo write.
    process.umask(0o022)
    await compileDaemon()
    // If the first daemon has mounts of its own, the hierarchies that it adds would be missing for all others.
    prepareCgroups()
    await Lab.sweep()
    const name = `sklab-${process.pid}-${randomBytes(3).toString('hex')}`
    const folder = join(labsFolder(), name)
    mkdirSync(folder, { recursive: true, mode: 0o755 })
    writeFileSync(join(folder, 'owner'), startTicksOf(process.pid) ?? '')
    try {
      const lab = new Lab(name, folder, options)
      await lab.mesh?.start()
      return lab
    } catch (thrown) {
      await Lab.remove(name)
      throw thrown
    }
  }

  get vpn(): Vpn {
    return must(this.mesh, 'the lab has a VPN')
  }

  /** Keeps the lab after the end of this process, for a look at it. `Lab.remove` removes it by name. */
  keep(): void {
    writeFileSync(join(this.folder, 'owner'), 'kept')
  }

  /** The host with this number, from 1. Its address is 10.77.0.n. */
  host(n: number): LabHost {
    const host = this.hosts[n - 1]
    if (!host) throw new Error(`the lab has hosts 1 to ${this.hosts.length}, not ${n}`)
    return host
  }

  /**
   * Removes the lab: stops containers and daemons properly, then by force. Throws with a list if a daemon that was
   * stopped properly left something behind.
   */
  async close(): Promise<void> {
    const leaks: string[] = []
    const orderly = this.hosts.filter((host) => host.running)
    for (const host of this.hosts) {
      host.heal()
      host.thaw()
    }
    try {
      // Let every node leave the swarm before removing any container, or a manager would start the tasks elsewhere.
      await Promise.all(orderly.map((host) => host.api('POST', '/swarm/leave?force=1').catch(() => undefined)))
      await Promise.all(
        orderly.map((host) =>
          removeContainers(host).catch((thrown: unknown) => leaks.push(`${host.name}: ${String(thrown)}`)),
        ),
      )
      await Promise.all(
        orderly.map((host) => host.stop().catch((thrown: unknown) => leaks.push(`${host.name}: ${String(thrown)}`))),
      )
      const left = (): string[] => orderly.flatMap((host) => this.leaksOf(host))
      await eventually('the hosts are clean', () => left().length === 0, { timeoutMs: 5_000 }).catch(() => undefined)
      // The kernel removes a container's interfaces with its namespace, a little later.
      await eventually('interfaces are gone', () => left().filter((one) => one.includes(': interface ')).length === 0, {
        timeoutMs: 20_000,
      }).catch(() => undefined)
      leaks.push(...left())
    } finally {
      await Lab.remove(this.name)
    }
    leaks.push(...this.leaksOnMachine())
    if (leaks.length > 0) throw new Error(`the lab leaked:\n  ${leaks.join('\n  ')}`)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** The names of all labs on this machine, including kept ones. */
  static names(): string[] {
    return readdirSync(labsFolder()).filter((name) => namePattern.test(name))
  }

  /** Whether a lab has processes. After a reboot, a kept lab may consist of files only. */
  static runs(name: string): boolean {
    return processesOf(join(labsFolder(), name)).length > 0
  }

  /** Removes the labs of processes that have ended, and returns their names. */
  static async sweep(): Promise<string[]> {
    const dead = Lab.names().filter((name) => {
      const pid = Number(namePattern.exec(name)?.[1])
      const text = readOwner(name)
      // A lab that is being created has no recorded owner yet.
      if (text === '') return startTicksOf(pid) === undefined
      return text !== 'kept' && !isAlive(pid, text)
    })
    for (const name of dead) await Lab.remove(name)
    return dead
  }

  /** Removes a lab by name and by force. A missing one is ignored. */
  static async remove(name: string): Promise<void> {
    if (!namePattern.test(name)) throw new Error(`not the name of a lab: ${name}`)
    const folder = join(labsFolder(), name)
    await killAll(folder, name)
    Vpn.removeSockets(name)
    await removeLoopDevices(folder)
    await removeAll(folder, name)
  }

  /** Lists what a host's daemon left behind after its containers were removed and it was stopped. */
  private leaksOf(host: LabHost): string[] {
    using links = inNetns(host.netns, () => Links.open())
    const cgroups = cgroupsOf(this.name)
      .flatMap(cgroupsBelow)
      .filter((path) => path.includes(`${host.cgroupParent}/`))
    // Other hosts of the lab have their own folders, and processes in this host's namespace belong to it. The process
    // that holds the API's sockets waits some seconds for another daemon, and ends with the lab.
    const processes = processesOf(host.folder).filter(({ command }) => !command.includes('skepd-socket-holder'))
    return [
      ...processes.map(({ pid, command }) => `${host.name}: process ${pid}: ${command}`),
      ...mountsOf(host.folder)
        .filter((path) => path !== host.dataRoot && path !== host.execRoot)
        .map((path) => `${host.name}: mount ${path}`),
      ...links
        .list()
        .filter((link) => link.kind === 'veth' && link.name !== 'eth0')
        .map((link) => `${host.name}: interface ${link.name}`),
      ...cgroups.map((path) => `${host.name}: cgroup ${path}`),
    ]
  }

  private leaksOnMachine(): string[] {
    const after = machineState()
    return [
      ...processesOf(this.folder).map(({ pid, command }) => `process ${pid}: ${command}`),
      ...mountsOf(this.folder).map((path) => `mount ${path}`),
      ...cgroupsOf(this.name).map((path) => `cgroup ${path}`),
      // Something that another daemon on this machine creates at the same time is not our leak.
      ...(anotherDaemonRuns(this.folder) ? [] : added(this.before, after)),
    ]
  }
}

/** The parts of the machine's own network namespace that a lab must not add to. */
interface MachineState {
  links: string[]
  tables: string[]
}

function added(before: MachineState, after: MachineState): string[] {
  return [
    ...after.links
      .filter((one) => !before.links.includes(one))
      .map((one) => `interface ${one} in the machine's namespace`),
    ...after.tables
      .filter((one) => !before.tables.includes(one))
      .map((one) => `nftables ${one} in the machine's namespace`),
  ]
}

function machineState(): MachineState {
  using links = Links.open()
  const tables = spawnSync('nft', ['list', 'tables'], { encoding: 'utf8' }).stdout ?? ''
  // Check only names that a daemon or a lab would use, because other programs may run on the machine.
  return {
    links: links
      .list()
      .map((link) => link.name)
      .filter((name) => /^(skv|skep|br-|vx)/.test(name)),
    tables: tables.split('\n').filter((line) => line.includes('skep')),
  }
}

/** Empty while another process creates or removes the lab. */
function readOwner(name: string): string {
  try {
    return readFileSync(join(labsFolder(), name, 'owner'), 'utf8')
  } catch {
    return ''
  }
}

function labsFolder(): string {
  return process.env['SKEP_LAB_DIR'] ?? tmpdir()
}

async function removeContainers(host: LabHost): Promise<void> {
  const { status, body } = await host.api('GET', '/containers/json?all=1')
  if (status !== 200) return
  const ids = (JSON.parse(body) as { Id: string }[]).map((container) => container.Id)
  await Promise.all(ids.map((id) => host.api('DELETE', `/containers/${id}?force=1`)))
}
