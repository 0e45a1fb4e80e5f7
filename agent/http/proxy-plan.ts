import { headerNamesOf, idleTimeoutDefaultMs, routeAddress } from '#model/http/http-route.js'
import { assignPools, serversOf, type Pool, type Servers } from './proxy-backends.js'
import { buildCertificateFiles, defaultCertificateFile, type CertificateFiles } from './proxy-certificates.js'
import { orderedEntries } from './proxy-challenge.js'
import { renderMainConfig, type MainConfig } from './proxy-config.js'
import { nodeEntries } from './proxy-health.js'
import { planHolds, type Holds } from './proxy-hold.js'
import { buildMaps, isSafeRoute, type ProxyMaps, type RouteMaps } from './proxy-maps.js'
import { planPages, type Pages } from './proxy-pages.js'
import { sleeperEntries } from './proxy-sleep.js'
import type { ProxyState } from './proxy-state.js'
import { turnEntries } from './proxy-turns.js'
import { buildUserLists } from './proxy-users.js'

/** A state in HAProxy's terms. */
export interface ProxyPlan {
  state: ProxyState
  main: MainConfig
  routing: Routing
  /** The servers of each slot that has a pool. */
  servers: ReadonlyMap<number, Servers>
  holds: Holds
  maps: ProxyMaps
  pages: Pages
  certificates: { files: CertificateFiles; problems: string[] }
  users: ReturnType<typeof buildUserLists>
}

interface Routing {
  pools: ReadonlyMap<string, Pool>
  /** The highest slot of a pool, plus one. */
  slotsNeeded: number
  maps: RouteMaps
  clientTimeoutMs: number
  headerNames: string[]
  compressingSlots: number[]
  problems: string[]
}

export interface PlanContext {
  nowMs: number
  listenAddresses: readonly string[]
  /** The slots that pools have in the running worker. */
  slots: ReadonlyMap<string, string>
  /** The slots that still have servers in the running worker. */
  occupiedSlots: readonly number[]
  /** The certificates that an earlier daemon has checked and written. */
  readCertificates: () => CertificateFiles
  /** HAProxy's objections to certificates, by their ID. */
  rejectedCertificates: ReadonlyMap<string, string>
}

/** Makes the whole configuration. A part whose input is the same object as for `previous` is the same object too. */
export function planProxy(state: ProxyState, context: PlanContext, previous?: ProxyPlan): ProxyPlan {
  const unchanged = (...parts: (keyof ProxyState)[]): ProxyPlan | undefined =>
    parts.every((part) => previous?.state[part] === state[part]) ? previous : undefined
  const routing = unchanged('routes')?.routing ?? planRouting(state, context)
  const pages = unchanged('routes', 'pages')?.pages ?? planPages(state, routing.pools)
  const users = unchanged('users')?.users ?? buildUserLists(state.users)
  const certificates =
    unchanged('certificates', 'defaultCertificate')?.certificates ??
    buildCertificateFiles(
      state,
      previous?.certificates.files ?? context.readCertificates(),
      context.rejectedCertificates,
    )
  const servers = new Map<number, Servers>()
  for (const [key, pool] of routing.pools) {
    const tasks = state.tasks.get(pool.serviceId)
    const isUnchanged =
      previous?.state.tasks.get(pool.serviceId) === tasks && previous?.routing.pools.get(key)?.slot === pool.slot
    servers.set(pool.slot, (isUnchanged ? previous.servers.get(pool.slot) : undefined) ?? serversOf(pool, tasks ?? []))
  }
  const main = renderMainConfig({
    settings: state.settings,
    listenAddresses: context.listenAddresses,
    acmeThumbprint: state.acmeThumbprint,
    users: users.lists,
    hasDefaultCertificate: certificates.files.has(defaultCertificateFile),
    clientTimeoutMs: routing.clientTimeoutMs,
    headerNames: routing.headerNames,
    compressingSlots: routing.compressingSlots,
    pages: pages.files,
  })
  const holds = planHolds({ pools: routing.pools, servers }, state, context, previous)
  const ordered = unchanged('orderedNames')?.maps.ordered ?? orderedEntries(state)
  const maps = {
    ...routing.maps,
    node: nodeEntries(state, previous?.maps.node),
    pages: pages.entries,
    ordered,
    held: holds.entries,
    turns: turnEntries(servers, previous),
    sleepers: sleeperEntries(state, previous?.maps.sleepers),
  }
  return { state, main, routing, servers, holds, maps, pages, certificates, users }
}

function planRouting(state: ProxyState, { slots, occupiedSlots }: PlanContext): Routing {
  const malformed = new Set(state.routes.filter((served) => !isSafeRoute(served)))
  const routes = state.routes.filter((served) => !malformed.has(served))
  const pools = assignPools(routes, slots, occupiedSlots)
  return {
    pools,
    slotsNeeded: [...pools.values()].reduce((count, { slot }) => Math.max(count, slot + 1), 0),
    maps: buildMaps(routes, pools),
    compressingSlots: [...pools.values()]
      .flatMap(({ slot, compresses }) => (compresses ? [slot] : []))
      .sort((a, b) => a - b),
    headerNames: headerNamesOf(routes.map(({ route }) => route)),
    clientTimeoutMs: routes.reduce(
      (longest, { route }) => Math.max(longest, route.idleTimeoutMs),
      idleTimeoutDefaultMs,
    ),
    problems: [...malformed].map(
      ({ route }) => `cannot serve the malformed route ${JSON.stringify(routeAddress(route))}`,
    ),
  }
}
