import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { deleteNetns, listNetns } from '#engine/kernel/netns.js'
import { ClusterNames } from '#agent/network/tables/cluster-names.js'
import { ClusterTables, type TableRow } from '#agent/network/tables/cluster-tables.js'
import { ClusterNetworking } from '#agent/network/cluster-networking.js'
import { NetworkController } from '#engine/network/controller.js'
import type { NetworkStore } from '#engine/network/store.js'
import type { Clock } from '#base/clock.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import type { Logger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import type { Network } from '#model/network.js'
import { systemClock } from '#sys/system-clock.js'
import { MemoryNetworkStore } from './network-host.js'
import { clusterNetwork } from './network-rows.js'

/** One node: a network controller in its own namespace, and its part in the cluster's networks. */
export class ClusterNode {
  controller: NetworkController | undefined
  cluster: ClusterNetworking | undefined
  tables = new ClusterTables()
  /** A test may replace the clock and the log before `start`. */
  clock: Clock = systemClock
  private readonly store: NetworkStore = new MemoryNetworkStore()
  readonly netnsDir: string
  readonly overlayDir: string

  constructor(
    readonly id: string,
    readonly address: string,
    readonly hostNetns: string,
    folder: string,
    public log: Logger = nullLogger,
  ) {
    this.netnsDir = join(folder, `${id}-netns`)
    this.overlayDir = join(folder, `${id}-overlay`)
  }

  async start(live: readonly string[] = []): Promise<void> {
    const rng = seededRng(randomBytes(4).readUInt32LE())
    this.tables = new ClusterTables()
    this.controller = await NetworkController.open({
      store: this.store,
      netnsDir: this.netnsDir,
      overlayDir: this.overlayDir,
      log: this.log,
      clock: this.clock,
      rng,
      ids: idSource(rng),
      hostNetns: this.hostNetns,
      overlayNames: new ClusterNames(this.tables),
    })
    await this.controller.recover(new Set(live))
    this.cluster = new ClusterNetworking({
      controller: this.controller,
      tables: this.tables,
      clock: this.clock,
      log: this.log,
    })
    await this.cluster.begin(this.id, this.address)
  }

  /** Stops like a crash, without changing anything in the kernel. */
  stop(): void {
    this.cluster?.[Symbol.dispose]()
    this.controller?.[Symbol.dispose]()
  }

  apply(kind: 'complete' | 'incremental', rows: TableRow[], mtu?: number): Promise<void> {
    return this.cluster?.apply(kind, rows, 4789, mtu) ?? Promise.reject(new Error('not started'))
  }

  /** Starts a container on a network, and returns its namespace. */
  async container(name: string, address: string, network = clusterNetwork('back')): Promise<string> {
    await this.controller?.createSandbox(name)
    return this.attach(name, network, address)
  }

  /** Connects a container to another network. */
  async attach(name: string, network: Network, ipv4Address: string, ipv6Address?: string): Promise<string> {
    await this.cluster?.ensure(network)
    await this.controller?.connect(name, network.id, {
      containerName: name,
      ipv4Address,
      ...(ipv6Address !== undefined && { ipv6Address }),
    })
    return join(this.netnsDir, name)
  }

  segmentDevices(): string[] {
    return listNetns(this.overlayDir)
  }

  clean(): void {
    this.stop()
    for (const folder of [this.netnsDir, this.overlayDir])
      for (const name of listNetns(folder)) deleteNetns(join(folder, name))
    // An attempt to encrypt makes the namespace of the tunnels before it finds that the kernel cannot.
    const ofTunnels = join(dirname(this.netnsDir), 'wireguard/netns')
    if (existsSync(ofTunnels)) deleteNetns(ofTunnels)
  }
}
