import { existsSync } from 'node:fs'
import { errnoOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { TimeSlice } from '#base/time-slice.js'
import type { NetworkService } from '#model/networks/network-table.js'
import { TrackedFlows } from '#engine/kernel/conntrack.js'
import { inNetns } from '#engine/kernel/netns.js'
import { Nft } from '#engine/kernel/nft.js'
import { NftElements } from '#engine/kernel/nft-elements.js'
import type { ClusterTables } from '../tables/cluster-tables.js'
import type { SandboxWatcher } from '#engine/network/sandbox-watchers.js'
import type { Endpoint } from '#engine/network/endpoint.js'
import { backendsOf, usualSizes } from './backends.js'
import { keepHalfClosedConnections } from '#engine/network/firewall/half-closed.js'
import { StaleFlows } from './stale-flows.js'
import { addSize, changeVips, emptyVipTable, vipTables } from './vip-ruleset.js'
import type { VirtualIp } from './vip-ruleset.js'

const families = [4, 6] as const

/** The number of elements that are changed at once, which takes some milliseconds. */
const elementsPerChunk = 250

interface ServiceKey {
  networkId: string
  serviceId: string
}

interface Client {
  path: string
  networks: ReadonlySet<string>
  /** Opened with the first load. */
  elements: NftElements | undefined
  /** The contents of its namespace by network, service and family. Undefined before the first load. */
  loaded: Map<string, VirtualIp> | undefined
  /** The services that may have changed since, by network and service. */
  pending: Map<string, ServiceKey>
  table: string
  /** The numbers of backends that have rules. */
  sizes: Set<number>
  /** Tables to remove when this one is complete. */
  outdated: readonly string[]
  work: Promise<void> | undefined
  /** Whether the last update of its virtual IPs failed. */
  failure: { thrown: unknown } | undefined
}

/**
 * Virtual IPs in the namespaces of this node's containers. Thousands of services are loaded in chunks, so that the
 * event loop is not blocked. Each chunk uses the tables as they are at its turn.
 */
export class VipBalancer implements SandboxWatcher, Disposable {
  private readonly clients = new Map<string, Client>()
  private readonly stale: StaleFlows<Client>

  constructor(
    private readonly tables: ClusterTables,
    private readonly ownNode: () => string,
    private readonly log: Logger,
  ) {
    this.stale = new StaleFlows({
      open: ({ path }) => inNetns(path, () => new TrackedFlows()),
      target: ({ destination }) => destination,
      log,
    })
  }

  changed(containerId: string, path: string, endpoints: readonly Endpoint[]): void {
    const networks = new Set(endpoints.map(({ networkId }) => networkId))
    const before = this.clients.get(containerId)
    const fresh = {
      path,
      networks,
      elements: undefined,
      loaded: undefined,
      pending: new Map(),
      table: vipTables[0],
      sizes: new Set<number>(),
      outdated: [],
      work: undefined,
      failure: undefined,
    }
    const client: Client = before ?? fresh
    const filterKnown = (ids: ReadonlySet<string>): string[] =>
      [...ids].filter((id) => this.tables.networks.has(id)).sort()
    const [was, is] = [before ? filterKnown(before.networks) : [], filterKnown(networks)]
    client.networks = networks
    this.clients.set(containerId, client)
    // After a start of the daemon, the rules stay until the managers have sent the current ones.
    if (was.join() === is.join()) return
    for (const id of [...was, ...is]) if (!was.includes(id) || !is.includes(id)) this.markPending(client, id)
    this.settle(containerId, client).catch(() => undefined)
  }

  removed(containerId: string): void {
    this.clients.get(containerId)?.elements?.close()
    this.clients.delete(containerId)
  }

  /** Resolves when the container's virtual IPs work. Rejects with the kernel's error. */
  async ready(containerId: string): Promise<void> {
    const client = this.clients.get(containerId)
    if (client) await this.settle(containerId, client)
  }

  /** Closes sockets. The rules stay. */
  [Symbol.dispose](): void {
    for (const containerId of [...this.clients.keys()]) this.removed(containerId)
  }

  /**
   * Updates the rules of every container for these services, by network. A few changes are applied before this returns.
   * Rejects with the error while some container fails.
   */
  async update(services: ReadonlyMap<string, ReadonlySet<string>>): Promise<void> {
    const slice = new TimeSlice()
    // Not a copy, because a container may end while the earlier ones get their turn.
    for (const [containerId, client] of this.clients) {
      for (const [networkId, serviceIds] of services) {
        if (!client.networks.has(networkId)) continue
        for (const serviceId of serviceIds) client.pending.set(`${networkId}/${serviceId}`, { networkId, serviceId })
      }
      if (client.pending.size === 0 && !client.failure) continue
      // The other containers still get theirs.
      await this.settle(containerId, client, slice).catch(() => undefined)
      const pause = slice.pause()
      if (pause) await pause
    }
    for (const { failure } of this.clients.values()) if (failure) throw failure.thrown
  }

  /** Loads the rules again for containers where that failed. Rejects with the error while it fails. */
  retryFailed(): Promise<void> {
    return this.update(new Map())
  }

  /** Marks all services of a network for an update: the current and the loaded ones. */
  private markPending(client: Client, networkId: string): void {
    for (const serviceId of this.tables.networks.get(networkId)?.services.keys() ?? [])
      client.pending.set(`${networkId}/${serviceId}`, { networkId, serviceId })
    for (const key of client.loaded?.keys() ?? []) {
      const [network, serviceId = ''] = key.split('/')
      if (network === networkId) client.pending.set(`${networkId}/${serviceId}`, { networkId, serviceId })
    }
  }

  private settle(containerId: string, client: Client, slice = new TimeSlice()): Promise<void> {
    client.work ??= this.settleAll(containerId, client, slice).finally(() => (client.work = undefined))
    return client.work
  }

  private async settleAll(containerId: string, client: Client, slice: TimeSlice): Promise<void> {
    try {
      while (client.pending.size > 0 || (client.failure && !client.loaded)) {
        if (client.loaded) this.applyPending(client, client.loaded)
        else this.begin(client)
        const pause = slice.pause()
        if (pause) await pause
        if (this.clients.get(containerId) !== client) return
      }
      this.complete(client)
      client.failure = undefined
    } catch (err) {
      // Its namespace is gone: it will be removed soon.
      if (errnoOf(err) === 'ENOENT' && !existsSync(client.path)) {
        client.failure = undefined
        return
      }
      // The next change loads everything, because the state is now unknown.
      client.loaded = undefined
      if (!client.failure) this.log.error('cannot set the virtual IPs of a container', { container: containerId, err })
      client.failure = { thrown: err }
      throw err
    }
  }

  /** Creates a table to fill, unless it would be empty and no failed attempt left anything. */
  private begin(client: Client): void {
    for (const networkId of client.networks) this.markPending(client, networkId)
    if (
      !client.failure &&
      ![...client.pending.values()].some((key) => families.some((family) => this.wantedVip(client, key, family)))
    ) {
      client.pending.clear()
      return
    }
    const sizes = new Set(usualSizes)
    for (const networkId of client.networks) {
      for (const { size } of this.tables.networks.get(networkId)?.byService.values() ?? []) sizes.add(size)
    }
    const elements = (client.elements ??= inNetns(client.path, () => new NftElements()))
    const present = elements.tables()
    // The new table is complete before the old one is removed, so that every flow finds rules.
    const table = vipTables.find((name) => !present.includes(name)) ?? vipTables[0]
    // Delete only where needed, because the socket's close then waits for a grace period of the kernel.
    const removal = present.includes(table) ? [`delete table inet ${table}`] : []
    nftRun(client.path, [...removal, emptyVipTable(table), ...[...sizes].map((size) => addSize(table, size))])
    inNetns(client.path, keepHalfClosedConnections)
    client.outdated = vipTables.filter((name) => name !== table && present.includes(name))
    client.table = table
    client.loaded = new Map()
    client.sizes = sizes
  }

  /** Applies the managers' current tables to a part of the pending changes. */
  private applyPending(client: Client, loaded: Map<string, VirtualIp>): void {
    const gone: VirtualIp[] = []
    const come: VirtualIp[] = []
    const shrunk: VirtualIp[] = []
    const changes: (() => void)[] = []
    let elements = 0
    for (const [key, service] of client.pending) {
      if (elements >= elementsPerChunk) break
      client.pending.delete(key)
      for (const family of families) {
        const vipKey = `${key}/${family}`
        const before = loaded.get(vipKey)
        const vip = keepPositions(this.wantedVip(client, service, family), before)
        if (isSameVip(before, vip)) continue
        if (before) gone.push(before)
        if (vip) come.push(vip)
        if (vip && before?.address === vip.address && before.backends.some((one) => !vip.backends.includes(one)))
          shrunk.push(vip)
        changes.push(() => {
          if (vip) loaded.set(vipKey, vip)
          else loaded.delete(vipKey)
        })
        elements += (before?.backends.length ?? 0) + (vip?.backends.length ?? 0) + 2
      }
    }
    if (gone.length + come.length === 0) return
    const sizes = [...new Set(come.map(({ backends }) => backends.length))].filter(
      (size) => size > 0 && !client.sizes.has(size),
    )
    if (sizes.length > 0)
      nftRun(
        client.path,
        sizes.map((size) => addSize(client.table, size)),
      )
    for (const size of sizes) client.sizes.add(size)
    client.elements?.change(changeVips(client.table, gone, come))
    for (const remember of changes) remember()
    this.stale.forget(client, backendsByAddress(shrunk))
  }

  /** Everything is loaded: remove what existed before. */
  private complete(client: Client): void {
    const { outdated } = client
    if (outdated.length === 0 || !client.loaded) return
    client.outdated = []
    nftRun(
      client.path,
      outdated.map((name) => `delete table inet ${name}`),
    )
    // Flows of an earlier daemon may lead to removed backends.
    this.stale.forget(client, backendsByAddress([...client.loaded.values()]))
  }

  private wantedVip({ networks }: Client, { networkId, serviceId }: ServiceKey, family: 4 | 6): VirtualIp | undefined {
    const service = networks.has(networkId) ? this.tables.networks.get(networkId)?.services.get(serviceId) : undefined
    return service && this.vipOf(service, family)
  }

  private vipOf(
    { networkId, serviceId, virtualIp, virtualIpv6, preferLocal }: NetworkService,
    family: 4 | 6,
  ): VirtualIp | undefined {
    const address = family === 4 ? virtualIp : virtualIpv6
    if (address === '') return undefined
    // The ingress network has only published ports.
    if (this.tables.networks.get(networkId)?.network.spec.ingress) return undefined
    return {
      address,
      backends: backendsOf(
        this.tables.backends(networkId, serviceId),
        { preferredNode: preferLocal ? this.ownNode() : undefined, lost: this.tables.lost },
        family,
      ),
      isHeld: this.tables.isHeld(networkId, serviceId),
    }
  }
}

/** The virtual IP with as many backends as possible at their old positions, which are then not touched. */
function keepPositions(vip: VirtualIp | undefined, before: VirtualIp | undefined): VirtualIp | undefined {
  if (!vip || !before) return vip
  const wantedVip = new Set(vip.backends)
  const present = new Set(before.backends)
  const come = vip.backends.filter((one) => !present.has(one))
  const backends = before.backends.map((one) => (wantedVip.has(one) ? one : come.shift()))
  // The last backends fill the gaps.
  const rest = come
  for (let i = 0; i < backends.length; i++) {
    while (backends.length > i && backends.at(-1) === undefined) backends.pop()
    if (i < backends.length && backends[i] === undefined) backends[i] = backends.pop()
  }
  return { ...vip, backends: [...backends.filter((one) => one !== undefined), ...rest] }
}

const isSameVip = (a: VirtualIp | undefined, b: VirtualIp | undefined): boolean =>
  a?.address === b?.address && a?.isHeld === b?.isHeld && a?.backends.join() === b?.backends.join()

const backendsByAddress = (vips: readonly VirtualIp[]): Map<string, ReadonlySet<string>> =>
  new Map(vips.map(({ address, backends }) => [address, new Set(backends)]))

function nftRun(path: string, commands: readonly string[]): void {
  inNetns(path, () => {
    using nft = Nft.open()
    nft.run(commands.join('\n'))
  })
}
