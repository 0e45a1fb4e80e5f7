import { existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import { execOk } from '#sys/exec.js'
import { Lab } from '../../lab/lab.js'
import { converged } from '../../lab/swarm.js'
import { DiskImage } from './disk-image.js'
import { SmallHost, type Release } from './small-host.js'
import { storePort, type Workload } from './workload.js'

export const volume = 'shop_data'
const volumePath = `volumes/${volume}/_data`
const sitePort = 18080
const siteImage = { name: 'site', command: ['sh', '-c', 'echo "$VERSION" >/tmp/index.html; exec httpd -f -h /tmp'] }

/** The data of a workload on its disk. It is generated once, and each release gets it in turn. */
export class ShopData implements AsyncDisposable {
  private constructor(
    readonly workload: Workload,
    readonly disk: DiskImage,
    /** It has no hosts. A later run removes its folder after a crash. */
    private readonly lab: Lab,
  ) {}

  static async generate(workload: Workload): Promise<ShopData> {
    const lab = await Lab.create({ hosts: 0 })
    try {
      const disk = await DiskImage.create(lab.folder)
      await disk.prepare(async (folder) => {
        mkdirSync(join(folder, 'seed'))
        await workload.generate(lab.outside, join(folder, 'seed'))
      })
      return new ShopData(workload, disk, lab)
    } catch (thrown) {
      await Lab.remove(lab.name)
      throw thrown
    }
  }

  /** Deletes all that the last daemon has left, except for the data. */
  async reset(): Promise<void> {
    await this.disk.prepare(async (folder) => {
      if (!existsSync(join(folder, 'seed'))) renameSync(join(folder, volumePath), join(folder, 'seed'))
      for (const name of readdirSync(folder)) if (name !== 'seed') await execOk('rm', ['-rf', join(folder, name)])
    })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return Lab.remove(this.lab.name)
  }
}

interface Settings {
  version: number
  hasSnapshots: boolean
  hasBackups: boolean
  hasFailover: boolean
}

/** A stack on a small host: the service `store` with the data, and a site. It takes no copy unless it is asked to. */
export class Shop implements AsyncDisposable {
  private readonly settings: Settings = { version: 1, hasSnapshots: false, hasBackups: false, hasFailover: false }

  private constructor(
    readonly small: SmallHost,
    readonly workload: Workload,
  ) {}

  static async start(release: Release, data: ShopData): Promise<Shop> {
    await data.reset()
    const shop = new Shop(await SmallHost.start(release, data.disk, [data.workload.image, siteImage]), data.workload)
    try {
      await shop.small.skep('volume', 'create', '--label', 'com.docker.stack.namespace=shop', volume)
      renameSync(join(shop.small.host.dataRoot, 'seed'), shop.folder)
      await shop.deploy()
      return shop
    } catch (thrown) {
      await shop[Symbol.asyncDispose]()
      throw thrown
    }
  }

  get folder(): string {
    return join(this.small.host.dataRoot, volumePath)
  }

  get siteUrl(): string {
    return `http://${this.small.host.ipv4}:${sitePort}/`
  }

  async deploy(changes: Partial<Settings> = {}): Promise<void> {
    Object.assign(this.settings, changes)
    const folder = join(this.small.lab.folder, 'shop')
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, 'compose.yml'), this.formatComposeFile())
    await this.small.skep('deploy', '--yes', '-f', join(folder, 'compose.yml'), 'shop')
  }

  /** Changes a variable of the site. Throws if the deployment has gone on without its snapshot. */
  async deployNextVersion(): Promise<void> {
    await this.deploy({ version: this.settings.version + 1 })
    if (!this.settings.hasSnapshots) return
    const { Revisions } = await this.small.host.getJson<StackJson>('/skep/v1/stacks/shop')
    const { Snapshot } = Revisions.reduce((one, other) => (one.Number > other.Number ? one : other))
    if (Snapshot?.State !== 'kept') throw new Error(`the deployment has no snapshot: ${JSON.stringify(Snapshot)}`)
  }

  async takeSnapshot(): Promise<void> {
    await this.small.skep('stack', 'snapshot', 'shop')
  }

  /** The containers keep running. */
  async restartDaemon(): Promise<void> {
    await this.small.host.restart()
    await converged(this.small.host, 'shop_store', 1)
    await this.small.waitForRest()
  }

  async findStoreContainer(): Promise<string> {
    const containers = await this.small.host.getJson<{ Id: string; Names: string[] }[]>('/containers/json')
    return must(containers.find(({ Names }) => Names[0]?.startsWith('/shop_store.'))?.Id, 'the store runs')
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.small[Symbol.asyncDispose]()
  }

  /** A health check would add to the daemon's CPU time. */
  private formatComposeFile(): string {
    const { version, hasSnapshots, hasBackups, hasFailover } = this.settings
    const { port, isSharedWithSite } = this.workload
    return `x-snapshot: ${hasSnapshots ? '{hourly: "off"}' : '"off"'}
x-backup: ${hasBackups ? '{test: "off"}' : '"off"'}
${hasFailover ? 'x-failover: true' : ''}
services:
  store:
    image: store
    pull_policy: never
    init: true
    stop_signal: SIGINT
    healthcheck: {disable: true}
    volumes: ["data:/data"]
    ports: ["0.0.0.0:${storePort}:${port}"]
    deploy: {update_config: {monitor: 1s}}
  site:
    image: site
    pull_policy: never
    init: true
    environment: {VERSION: "${version}"}
    volumes: ["uploads:/uploads"${isSharedWithSite ? ', "data:/data"' : ''}]
    ports: ["0.0.0.0:${sitePort}:80"]
    deploy: {update_config: {monitor: 1s}}
volumes: {data: {}, uploads: {}}
`
  }
}
