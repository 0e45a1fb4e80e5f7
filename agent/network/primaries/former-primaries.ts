import { errnoOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import { TimeSlice } from '#base/time-slice.js'
import { TrackedFlows, type Flow, type FlowTuple } from '#engine/kernel/conntrack.js'
import { inNetns } from '#engine/kernel/netns.js'
import { provokeReset, TcpConnections, type TcpConnection } from '#engine/kernel/tcp-abort.js'
import type { Endpoint } from '#engine/network/endpoint.js'
import { ingressMark } from '#engine/network/firewall/ingress-marks.js'
import type { SandboxWatcher } from '#engine/network/sandbox-watchers.js'
import { isHttpNetwork } from '#model/http/http-network.js'
import type { NetworkEndpoint } from '#model/networks/network-table.js'
import type { ClusterTables } from '../tables/cluster-tables.js'

/** Runs synchronous code in a network namespace. */
type Enter = <T>(act: () => T) => T

export interface FormerPrimariesDeps {
  tables: ClusterTables
  onHost: Enter
  /** The user of the HTTP proxy. */
  proxyUid: number
  log: Logger
}

/** IPPROTO_TCP. */
const tcp = 6

/**
 * Closes the TCP connections that virtual IPs, published ports and routes have led to a task that is no longer the primary.
 * Each node does that for its own clients, because the primary's host may be dead. Connections to the task's own names,
 * such as those of replication, stay.
 */
export class FormerPrimaries implements SandboxWatcher {
  private readonly clients = new Map<string, { path: string; networkIds: ReadonlySet<string> }>()
  /** The rows of the primaries at the last update. */
  private primaries: readonly NetworkEndpoint[] = []
  private readonly work = new Sequencer()

  constructor(private readonly deps: FormerPrimariesDeps) {}

  changed(containerId: string, path: string, endpoints: readonly Endpoint[]): void {
    this.clients.set(containerId, { path, networkIds: new Set(endpoints.map(({ networkId }) => networkId)) })
  }

  removed(containerId: string): void {
    this.clients.delete(containerId)
  }

  /**
   * Call it when new connections follow the tables. If these are new, any replica may have been the primary meanwhile.
   * Resolves when the connections are closed, and never rejects.
   */
  async update(areTablesNew: boolean): Promise<void> {
    const rows = this.deps.tables.listRowsWithRole()
    const earlier = [...this.primaries, ...(areTablesNew ? rows : [])]
    this.primaries = rows.filter(({ role }) => role === 'primary')
    // One may be the primary again when its turn comes.
    if (this.withoutPrimaries(earlier).length > 0)
      await this.work.run(() => this.closeAll(this.withoutPrimaries(earlier)))
  }

  /** By addresses, because a slot's next task may have the same. */
  private withoutPrimaries(rows: readonly NetworkEndpoint[]): NetworkEndpoint[] {
    const placeOf = ({ networkId, addresses }: NetworkEndpoint): string => `${networkId} ${addresses[0]}`
    const places = new Set(this.primaries.map(placeOf))
    return rows.filter((row) => !places.has(placeOf(row)))
  }

  private async closeAll(former: readonly NetworkEndpoint[]): Promise<void> {
    const { tables, onHost, proxyUid } = this.deps
    const addressesOn = (isMeant: (networkId: string) => boolean | undefined): Set<string> =>
      new Set(former.filter(({ networkId }) => isMeant(networkId)).flatMap(({ addresses }) => addresses))
    const specOf = (networkId: string) => tables.networks.get(networkId)?.network.spec
    for (const { path, networkIds } of this.clients.values()) {
      const addresses = addressesOn((id) => networkIds.has(id) && !specOf(id)?.ingress)
      if (addresses.size > 0) await this.attempt(() => closeTranslated((act) => inNetns(path, act), addresses))
    }
    const published = addressesOn((id) => specOf(id)?.ingress)
    const routed = addressesOn((id) => {
      const spec = specOf(id)
      return spec && isHttpNetwork(spec)
    })
    if (published.size > 0)
      await this.attempt(async () => resetClients(onHost, await closeTranslated(onHost, published)))
    // The daemon and the HTTP proxy have connections of their own. The mark and the user route them into these networks.
    const isOfProxy = ({ destination, mark, uid }: TcpConnection): boolean =>
      (published.has(destination) && (mark & ingressMark) !== 0) || (routed.has(destination) && uid === proxyUid)
    if (published.size + routed.size > 0) await this.attempt(() => abortConnections(onHost, isOfProxy))
  }

  private async attempt(close: () => Promise<unknown>): Promise<void> {
    try {
      await close()
    } catch (err) {
      // The container has ended.
      if (errnoOf(err) !== 'ENOENT') this.deps.log.warn('cannot close connections to a former primary', { err })
    }
  }
}

/** Closes the flows that were redirected to these addresses. Returns those whose socket is not in the namespace. */
async function closeTranslated(enter: Enter, addresses: ReadonlySet<string>): Promise<FlowTuple[]> {
  const isStale = ({ original, reply }: Flow): boolean =>
    original.protocol === tcp && addresses.has(reply.source) && original.destination !== reply.source
  using flows = enter(() => new TrackedFlows())
  const stale = new Map((await flows.list(isStale)).map(({ original }) => [keyOf(original), original]))
  if (stale.size === 0) return []
  // Sockets first: their resets need the flows to reach the former primary, which then frees its side.
  for (const aborted of await abortConnections(enter, (one) => stale.has(keyOf(one)))) stale.delete(keyOf(aborted))
  await flows.delete(isStale)
  return [...stale.values()]
}

async function abortConnections(enter: Enter, isMeant: (one: TcpConnection) => boolean): Promise<TcpConnection[]> {
  using connections = enter(() => new TcpConnections())
  return await connections.abort(isMeant)
}

async function resetClients(enter: Enter, flows: readonly FlowTuple[]): Promise<void> {
  const slice = new TimeSlice()
  for (const flow of flows) {
    try {
      enter(() => provokeReset(flow))
    } catch {
      // There is no route to this client, or a firewall is in the way. Its next packet gets the reset.
    }
    await slice.pause()
  }
}

const keyOf = ({ source, sourcePort, destination, destinationPort }: Omit<FlowTuple, 'protocol'>): string =>
  `${source} ${sourcePort} ${destination} ${destinationPort}`
