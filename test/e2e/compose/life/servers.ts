import { strict as assert } from 'node:assert'
import { randomUUID } from 'node:crypto'
import { readdirSync, writeFileSync } from 'node:fs'
import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { CableReader } from '../../../lab/cable-reader.js'
import { allWell, powerCut } from '../../../lab/faults.js'
import type { LabHost } from '../../../lab/lab-host.js'
import { Lab, type LabNetwork } from '../../../lab/lab.js'
import { joinSwarm } from '../../../lab/swarm.js'
import { vpnInterface } from '../../../lab/vpn.js'
import type { WallClock } from '../../../lab/wall-clock.js'
import { eventually } from '../../../support/eventually.js'
import { rebootingDaemon } from '../../../support/hosts/rebooting-hosts.js'
import { LabClient } from '../../../support/http/lab-client.js'
import type { ImageRecipe } from '../../../support/images/busybox-image.js'
import { mirrorFlags, startMirror } from '../../../support/images/public-images.js'
import { uploadImage } from '../../../support/registries/upload-image.js'
import { marks } from './access.js'
import { Firewall } from './firewall.js'
import { Laptop } from './laptop.js'

/** Lab hosts share the machine's files. This gives each its own, empty directory in place of the laptop's projects. */
const hideProjects = `mkdir -p projects
exec unshare --mount sh -ec 'mount --bind projects ../projects; exec "$@"' sh "$@"`

/** An owner's servers: a first one, and a second one that may join. Both have skep's default settings, and a firewall. */
export class Servers {
  first: LabHost
  private second: LabHost
  readonly laptop: Laptop
  /** The hosts that are in the swarm. */
  readonly hosts: LabHost[]
  private readonly laterManagers = new Set<LabHost>()
  private rootCertificate = ''
  /** Undefined while the hosts have the machine's clock. */
  private day: number | undefined

  private constructor(
    readonly lab: Lab,
    readonly firewall: Firewall,
    readonly cable: CableReader,
  ) {
    this.first = lab.host(1)
    this.second = lab.host(2)
    this.hosts = [this.first]
    this.laptop = new Laptop(lab)
  }

  static async create(
    network: LabNetwork,
    { canAge = false, canBeLost = false, hasSmallDisk = false, hasFirewall = true, hosts = 2 } = {},
  ): Promise<Servers> {
    const lab = await Lab.create({
      hosts: canBeLost ? 4 : hosts,
      network,
      ...(hasSmallDisk && { disks: [{ fileSystem: 'ext4', bytes: 6 * 2 ** 30 }] }),
      daemon: ['sh', '-c', hideProjects, 'sh', ...rebootingDaemon],
    })
    const servers = new Servers(lab, new Firewall(lab, hasFirewall), await CableReader.start(lab, Object.values(marks)))
    if (canAge) servers.passDays(0)
    return servers
  }

  /** Starts a swarm of one host, beside a mirror with the public images. */
  async start(images: readonly (() => ImageRecipe)[]): Promise<void> {
    const { outside } = this.lab
    using mirror = new LabClient(outside, `http://${await startMirror(this.lab)}`, { address: outside.publicAddress })
    for (const makeRecipe of images) await uploadImage(mirror, makeRecipe())
    await this.boot(this.first)
    await this.first.skep('swarm', 'init', ...(this.lab.network === 'vpn' ? ['--advertise-addr', vpnInterface] : []))
    await this.laptop.connect(this.first)
  }

  close(): Promise<void> {
    this.cable[Symbol.dispose]()
    return this.lab.close()
  }

  async addSecondHost(): Promise<void> {
    const { second } = this
    if (this.hosts.includes(second)) return
    await this.boot(second)
    const printed = await this.first.skep('swarm', 'join-token', 'worker')
    await second.skep(...must(/skep (swarm join .*)/.exec(printed)?.[1], 'a command is printed').split(' '))
    this.hosts.push(second)
    await allWell(this.first)
  }

  async addManager(host: LabHost): Promise<void> {
    await this.boot(host)
    await joinSwarm(host, this.first, 'manager')
    this.hosts.push(host)
    this.laterManagers.add(host)
    await allWell(this.first)
  }

  isManager(host: LabHost): boolean {
    return host === this.first || this.laterManagers.has(host)
  }

  /** Destroys the hosts with their disks. The new first host has a firewall and a daemon, and nothing else. */
  async replaceAllHosts(): Promise<void> {
    await Promise.all(this.hosts.map((host) => powerCut(this.lab, host)))
    for (const { dataRoot } of this.hosts)
      for (const name of await readdir(dataRoot)) await rm(join(dataRoot, name), { recursive: true })
    this.first = this.lab.host(3)
    this.second = this.lab.host(4)
    this.hosts.splice(0, Infinity, this.first)
    await this.boot(this.first)
  }

  get isAged(): boolean {
    return (this.day ?? 0) > 0
  }

  passDays(days: number): void {
    this.day = (this.day ?? 0) + days
    for (const { wallClock } of this.lab.hosts) wallClock.setDay(this.day)
  }

  /**
   * As `passDays`, while the daemons run. Each sees its new clock up to a second late. The manager goes first, because
   * it would otherwise give a worker a certificate that begins before the jump.
   */
  async passDaysWhileRunning(days: number): Promise<void> {
    const { first } = this
    first.wallClock.setDay((this.day ?? 0) + days)
    const jumpedMs = first.wallClock.nowMs()
    const hasJumped = async (): Promise<boolean> =>
      Date.parse((await first.getJson<{ SystemTime: string }>('/info')).SystemTime) >= jumpedMs
    await eventually('the manager has the new time', hasJumped, { everyMs: 100 })
    this.passDays(days)
  }

  /** Cuts the power of all hosts, and turns them on again, at once or after some days. */
  async switchOff(days = 0): Promise<void> {
    await Promise.all(this.hosts.map((host) => powerCut(this.lab, host)))
    if (days > 0) this.passDays(days)
    await Promise.all(this.hosts.map((host) => this.boot(host)))
  }

  /** A visitor's browser. By default, the site's name points at the first host. */
  openBrowser(origin: string, client = this.lab.outside, address = this.first.publicAddress): LabClient {
    return new LabClient(client, origin, { address, ...this.trust })
  }

  /** The owner's browser, which reaches each host at its address in the swarm. */
  openBrowserAt(host: LabHost, origin: string): LabClient {
    return this.openBrowser(origin, this.laptop.machine, host.address)
  }

  /** The swarm has its certificate authority once it has a route. */
  async trustRoot(): Promise<void> {
    this.rootCertificate = await eventually('the swarm has its authority', () => this.first.skep('http', 'ca'))
  }

  /** Looks through the eyes of each daemon, whose containers it mounts. That also finds what skep has created there. */
  checkProjectsAreHidden(): void {
    const { projects } = this.laptop
    assert.notDeepEqual(readdirSync(projects), [])
    for (const { name, daemon } of this.hosts)
      assert.deepEqual(readdirSync(`/proc/${daemon?.pid}/root${projects}`), [], `${name} has files of the projects`)
  }

  private get trust(): { ca: string; clock?: WallClock } {
    return { ca: this.rootCertificate, ...(this.day !== undefined && { clock: this.first.wallClock }) }
  }

  async boot(host: LabHost): Promise<void> {
    writeFileSync(join(host.folder, 'boot_id'), `${randomUUID()}\n`)
    await this.firewall.load(host)
    await host.startDaemon(mirrorFlags(this.lab))
  }
}
