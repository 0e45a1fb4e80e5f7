import { randomBytes } from 'node:crypto'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { deleteNetns, listNetns } from '#engine/kernel/netns.js'
import { ClusterNames } from '#agent/network/tables/cluster-names.js'
import { ClusterTables, type TableRow } from '#agent/network/tables/cluster-tables.js'
import { ClusterNetworking } from '#agent/network/cluster-networking.js'
import { NetworkController } from '#engine/network/controller.js'
import { interfaceName } from '#engine/network/drivers/wireguard/tunnel.js'
import { endUserspace } from '#engine/network/drivers/wireguard/userspace.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import type { Network } from '#model/network.js'
import { systemClock } from '#sys/system-clock.js'
import { MemoryNetworkStore } from './network-host.js'
import { clusterNetwork } from './network-rows.js'

export const wireguardProgram = '/usr/bin/wireguard-go'

/** An encrypted cluster network with its own VXLAN network identifier. */
export function encryptedNetwork(id: string, vni: number, subnet = '10.0.1.0/24'): Network {
  const network = clusterNetwork(id, { driver: { name: 'overlay', options: { encrypted: '' } } }, subnet)
  return {
    ...network,
    driverState: { name: 'overlay', options: { 'com.docker.network.driver.overlay.vxlanid_list': String(vni) } },
  }
}

export interface EncryptedNodeSettings {
  rotationMs?: number
  idleMs?: number
  program?: string | undefined
}

/** One node in its own namespace that takes part in encrypted networks. */
export class EncryptedNode {
  controller: NetworkController | undefined
  cluster: ClusterNetworking | undefined
  tables = new ClusterTables()
  readonly netnsDir: string
  readonly overlayDir: string
  readonly tunnelDir: string
  readonly keyFile: string
  private readonly store = new MemoryNetworkStore()

  constructor(
    readonly id: string,
    readonly address: string,
    readonly hostNetns: string,
    folder: string,
    private readonly settings: EncryptedNodeSettings = {},
  ) {
    this.netnsDir = join(folder, `${id}-netns`)
    this.overlayDir = join(folder, `${id}-overlay`)
    this.tunnelDir = join(folder, `${id}-tunnels`)
    this.keyFile = join(folder, `${id}-state`, 'keys.json')
  }

  /** Calls `announce` with the keys that other nodes must learn. */
  async start(announce: () => void, live: readonly string[] = []): Promise<void> {
    const rng = seededRng(randomBytes(4).readUInt32LE())
    const { rotationMs = 3_600_000, idleMs = 60_000 } = this.settings
    const program = 'program' in this.settings ? this.settings.program : wireguardProgram
    this.tables = new ClusterTables()
    this.controller = await NetworkController.open({
      store: this.store,
      netnsDir: this.netnsDir,
      overlayDir: this.overlayDir,
      log: nullLogger,
      clock: systemClock,
      rng,
      ids: idSource(rng),
      hostNetns: this.hostNetns,
      overlayNames: new ClusterNames(this.tables),
      encryption: {
        keyFile: this.keyFile,
        folder: this.tunnelDir,
        program: () => Promise.resolve(program),
        rotationMs,
        idleMs,
      },
    })
    await this.controller.recover(new Set(live))
    this.cluster = new ClusterNetworking({
      controller: this.controller,
      tables: this.tables,
      clock: systemClock,
      log: nullLogger,
      announce,
    })
    await this.cluster.begin(this.id, this.address)
  }

  /** Stops like a crash: nothing in the kernel changes, and programs continue. */
  stop(): void {
    this.cluster?.[Symbol.dispose]()
    this.controller?.[Symbol.dispose]()
    this.controller = undefined
    this.cluster = undefined
  }

  apply(kind: 'complete' | 'incremental', rows: TableRow[], mtu?: number): Promise<void> {
    return this.cluster?.apply(kind, rows, 4789, mtu) ?? Promise.resolve()
  }

  /** The public keys for other nodes. */
  get keys(): string[] {
    return this.controller?.encryption.announcement?.keys.map(({ publicKey }) => publicKey) ?? []
  }

  /** Connects a container to a network, and returns its namespace. */
  async container(name: string, network: Network, ipv4Address: string): Promise<string> {
    await this.cluster?.ensure(network)
    await this.controller?.createSandbox(name)
    await this.controller?.connect(name, network.id, { containerName: name, ipv4Address })
    return join(this.netnsDir, name)
  }

  async clean(): Promise<void> {
    this.stop()
    for (const slot of ['a', 'b'] as const)
      await endUserspace(interfaceName(this.tunnelDir, slot), { clock: systemClock, folder: this.tunnelDir })
    for (const folder of [this.netnsDir, this.overlayDir])
      for (const name of listNetns(folder)) deleteNetns(join(folder, name))
    deleteNetns(join(this.tunnelDir, 'netns'))
    rmSync(this.tunnelDir, { recursive: true, force: true })
  }
}
