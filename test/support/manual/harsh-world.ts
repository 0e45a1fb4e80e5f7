import { HostFirewall, portsBetweenHosts, sitePorts } from '../../lab/host-firewall.js'
import type { Lab, LabOptions } from '../../lab/lab.js'
import { slowDownDisk } from '../../lab/slow-disk.js'
import { mirrorPort } from '../images/public-images.js'
import { BusyRegistry } from '../registries/busy-registry.js'

const diskBytesPerSecond = 10 * 2 ** 20

/** The surroundings of cheap cloud servers: a busy registry, slow disks, and a firewall on each host. */
export class HarshWorld implements AsyncDisposable {
  /** Only a disk of its own can be slowed down. */
  static readonly labOptions: Pick<LabOptions, 'disks'> = { disks: [{ fileSystem: 'ext4' }, { fileSystem: 'ext4' }] }
  private readonly diskLimits: Disposable[] = []

  private constructor(
    private readonly lab: Lab,
    /** Stands in front of the lab's mirror of Docker Hub. */
    readonly registry: BusyRegistry,
  ) {}

  /** Call it before the daemons start, because a stock image has its firewall from the boot on. */
  static async create(lab: Lab): Promise<HarshWorld> {
    for (const host of lab.hosts) {
      const firewall = await HostFirewall.close(host)
      await firewall.open(sitePorts)
      for (const other of lab.hosts) if (other !== host) await firewall.open(portsBetweenHosts, other)
    }
    const options = { registryPort: mirrorPort, delayMs: 800, retryAfterSeconds: 2 }
    return new HarshWorld(lab, await BusyRegistry.start(lab.outside, options))
  }

  /** Call it once the daemons run. */
  slowDownDisks(): void {
    for (const host of this.lab.hosts) this.diskLimits.push(slowDownDisk(host, diskBytesPerSecond))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const limit of this.diskLimits.splice(0)) limit[Symbol.dispose]()
    await this.registry[Symbol.asyncDispose]()
  }
}
