import { clientsHeldForMs } from '#model/services/readiness.js'
import { backendNames, type Pool, type Servers } from './proxy-backends.js'
import type { ProxyState } from './proxy-state.js'

/**
 * When a pool loses its last server while another task stops or starts, as in the update of a single replica, requests
 * wait for a new server. The time counts from that loss, so a service that stays broken answers with the page at once.
 * The requests of a service that holds its clients also wait while it has no task, as during a move or before a rollback.
 */
const holdForSeconds = 60

export interface Holds {
  /** The end of the hold in seconds since the epoch, by the key of each pool that has lost its last server. */
  deadlines: ReadonlyMap<string, number>
  /** The entries of the map `held`. */
  entries: ReadonlyMap<string, string>
}

interface PoolsAndServers {
  pools: ReadonlyMap<string, Pool>
  servers: ReadonlyMap<number, Servers>
}

export function planHolds(
  { pools, servers }: PoolsAndServers,
  { tasks, holdingServices, unreachedServices }: ProxyState,
  { nowMs, occupiedSlots }: { nowMs: number; occupiedSlots: Iterable<number> },
  previous?: { holds: Holds; servers: PoolsAndServers['servers'] },
): Holds {
  const deadlines = new Map<string, number>()
  const entries = new Map<string, string>()
  // After a restart of the daemon, only the worker knows which pools had servers.
  const occupied = new Set(previous ? [] : occupiedSlots)
  for (const [key, { slot, serviceId }] of pools) {
    if (servers.get(slot)?.size || unreachedServices?.has(serviceId)) continue
    const hadServers = occupied.has(slot) || Boolean(previous?.servers.get(slot)?.size)
    const holdsClients = holdingServices?.has(serviceId) === true
    const seconds = holdsClients ? clientsHeldForMs / 1000 : holdForSeconds
    const deadline = hadServers ? Math.ceil(nowMs / 1000) + seconds : previous?.holds.deadlines.get(key)
    if (deadline === undefined) continue
    deadlines.set(key, deadline)
    if (holdsClients || tasks.get(serviceId)?.length)
      for (const backend of backendNames(slot)) entries.set(backend, String(deadline))
  }
  return { deadlines, entries }
}
