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
import { FormerPrimaries } from './former-primaries.js'
import { LostTasks } from './lost-tasks.js'

/** Runs synchronous code in a network namespace. */
type Enter = <T>(act: () => T) => T

export interface StaleConnectionsDeps {
  tables: ClusterTables
  onHost: Enter
  /** The user of the HTTP proxy. */
  proxyUid: number
  log: Logger
}

/** IPPROTO_TCP. */
const tcp = 6

/**
 * Closes the TCP connections that virtual IPs, published ports and routes have led to a former primary or a lost task.
 * Each node does that for its own clients, because the task's host may be dead. A lost task also loses the connections
 * with its own address, in both directions. A former primary keeps those, because replication uses them.
 */
export class StaleConnections implements SandboxWatcher {
  private readonly clients = new Map<string, { path: string; networkIds: ReadonlySet<string> }>()
  private readonly formerPrimaries: FormerPrimaries
  private readonly lostTasks: LostTasks
  /** The kernel scans all flows of the machine for each container, so the rows that arrive meanwhile share the next round. */
  private readonly waiting = { former: [] as NetworkEndpoint[], lost: [] as NetworkEndpoint[] }
  private readonly work = new Sequencer()

  constructor(private readonly deps: StaleConnectionsDeps) {
    this.formerPrimaries = new FormerPrimaries(deps.tables)
    this.lostTasks = new LostTasks(deps.tables)
  }

  changed(containerId: string, path: string, endpoints: readonly Endpoint[]): void {
    this.clients.set(containerId, { path, networkIds: new Set(endpoints.map(({ networkId }) => networkId)) })
  }

  removed(containerId: string): void {
    this.clients.delete(containerId)
  }

  /**
   * Call it when new connections follow the tables and the silent nodes. Resolves when the connections are closed, and
   * never rejects.
   */
  async update(areTablesNew: boolean): Promise<void> {
    const { waiting } = this
    waiting.former = waiting.former.concat(this.formerPrimaries.findNew(areTablesNew))
    waiting.lost = waiting.lost.concat(this.lostTasks.findNew(areTablesNew))
    if (waiting.former.length + waiting.lost.length > 0) await this.work.run(() => this.closeWaiting())
  }

  private async closeWaiting(): Promise<void> {
    const { tables, onHost, proxyUid } = this.deps
    const lost = this.waiting.lost.splice(0)
    // One may be the primary again by now.
    const all = [...lost, ...this.formerPrimaries.withoutPrimaries(this.waiting.former.splice(0))]
    const specOf = (networkId: string) => tables.networks.get(networkId)?.network.spec
    for (const { path, networkIds } of this.clients.values()) {
      const enter: Enter = (act) => inNetns(path, act)
      const isOwn = (id: string): boolean => networkIds.has(id) && !specOf(id)?.ingress
      const [addresses, direct] = [addressesOn(all, isOwn), addressesOn(lost, isOwn)]
      if (addresses.size > 0) await this.attempt(() => closeTranslated(enter, addresses))
      if (direct.size > 0)
        await this.attempt(() => abortConnections(enter, ({ destination }) => direct.has(destination)))
    }
    const published = addressesOn(all, (id) => specOf(id)?.ingress)
    const routed = addressesOn(all, (id) => {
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
      if (errnoOf(err) !== 'ENOENT')
        this.deps.log.warn('cannot close connections to a former primary or a lost task', { err })
    }
  }
}

function addressesOn(
  rows: readonly NetworkEndpoint[],
  isMeant: (networkId: string) => boolean | undefined,
): Set<string> {
  return new Set(rows.filter(({ networkId }) => isMeant(networkId)).flatMap(({ addresses }) => addresses))
}

/** Closes the flows that were redirected to these addresses. Returns those whose socket is not in the namespace. */
async function closeTranslated(enter: Enter, addresses: ReadonlySet<string>): Promise<FlowTuple[]> {
  const isStale = ({ original, reply }: Flow): boolean =>
    original.protocol === tcp && addresses.has(reply.source) && original.destination !== reply.source
  using flows = enter(() => new TrackedFlows())
  const stale = new Map((await flows.list(isStale)).map(({ original }) => [keyOf(original), original]))
  if (stale.size === 0) return []
  // Sockets first: their resets need the flows to reach the task, which then frees its side.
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
