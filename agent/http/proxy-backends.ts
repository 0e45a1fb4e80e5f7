import { familyOf } from '#model/networks/address-text.js'
import type { HttpRoute } from '#model/http/http-route.js'
import { portOfTask } from '#model/http/task-routes.js'
import type { ProxyRoute, ProxyTask } from './proxy-state.js'

/**
 * One port of one service's tasks. HAProxy cannot add a backend at run time, so it has numbered spare ones, and a pool
 * takes the two backends of a free slot.
 */
export interface Pool {
  slot: number
  serviceId: string
  port: number
  protocol: Protocol
  compresses: boolean
}

/** What the proxy speaks to the tasks. */
export type Protocol = `${'h1' | 'h2'}${'' | '-tls'}`

export interface Server {
  /** The address, and the arguments that cannot change at run time. */
  target: string
  /** The number of its turns in a round. */
  weight: number
}

/** The servers of a backend by their names, which are the IDs of the tasks. */
export type Servers = ReadonlyMap<string, Server>

const protocolOf = ({ usesHttp2, usesTls }: HttpRoute): Protocol => `${usesHttp2 ? 'h2' : 'h1'}${usesTls ? '-tls' : ''}`

/** The protocol for a task whose use of TLS may differ from its pool's. */
export const withTls = (protocol: Protocol, usesTls = protocol.endsWith('-tls')): Protocol =>
  `${protocol.startsWith('h2') ? 'h2' : 'h1'}${usesTls ? '-tls' : ''}`

export const poolKey = ({ serviceId, route }: ProxyRoute): string =>
  `${serviceId}:${route.port}:${protocolOf(route)}${route.compresses ? ':gzip' : ''}`

export const protocolInKey = (key: string): Protocol => key.split(':')[2] as Protocol

/**
 * The first backend keeps its connections. The second opens one for each request: a task may close a kept connection
 * just as a request is sent, and a POST cannot be sent again. That doubles the CPU time of a POST, but no idle time is
 * short enough to be safe: a server that reloads or replaces a worker closes connections that it has just answered on.
 */
export const backendNames = (slot: number): [kept: string, fresh: string] => [`k${slot}`, `f${slot}`]

/** Gives each pool of the routes a slot: the one that it has in `slots`, or one that is neither there nor in `occupied`. */
export function assignPools(
  routes: readonly ProxyRoute[],
  slots: ReadonlyMap<string, string>,
  occupied: Iterable<number>,
): Map<string, Pool> {
  const taken = new Set([...occupied, ...[...slots.values()].map(Number)])
  const pools = new Map<string, Pool>()
  let next = 0
  const takeFreeSlot = (): number => {
    while (taken.has(next)) next++
    return next++
  }
  for (const served of routes) {
    const key = poolKey(served)
    if (pools.has(key)) continue
    const { port, compresses = false } = served.route
    pools.set(key, {
      slot: Number(slots.get(key) ?? takeFreeSlot()),
      serviceId: served.serviceId,
      port,
      protocol: protocolOf(served.route),
      compresses,
    })
  }
  return pools
}

export function serversOf({ port, protocol }: Pool, tasks: readonly ProxyTask[]): Servers {
  const serving = tasks.filter(({ id, address, isServing }) => isServing && /^[\w-]+$/.test(id) && familyOf(address))
  return new Map(
    serving.map(({ id, address, ownPorts, weight = 1 }) => [
      id,
      {
        target: serverArguments(address, portOfTask(ownPorts, port), withTls(protocol, ownPorts?.tlsByRoutePort[port])),
        weight,
      },
    ]),
  )
}

/**
 * A server that HAProxy 2.6 adds at run time keeps no connection unless it gets `pool-max-conn`. A task that stops waits
 * for the connections that had a request when it was removed, and HAProxy closes those after three or four times the
 * `pool-purge-delay`. With `port`, a check is a plain connection, without TLS.
 * Each HTTP/2 request has a connection of its own. HAProxy stops reading a connection while one stream's buffer is full,
 * so a large request and a large answer on a shared one would each hold up the window update that the other waits for.
 * `add server` refuses `max-reuse`, but a connection is reused only for an equal `sni`, which is never sent without TLS.
 */
export const serverArguments = (address: string, port: number, protocol: Protocol): string =>
  `${address.includes(':') ? `[${address}]` : address}:${port} port ${port} pool-max-conn -1 pool-purge-delay 50ms${protocolArguments[protocol]}`

/**
 * A server name has no final dot (RFC 6066, section 3). Tasks choose their certificate by it, so with TLS it cannot be
 * random, and before HAProxy 3.0 the HTTP/2 requests of one client may share a connection.
 */
const hostAsServerName = ' sni req.fhdr(host),field(1,:),rtrim(.)'

/** Tasks mostly sign their own certificates, and only the swarm decides who has a task's address. */
const protocolArguments: Record<Protocol, string> = {
  h1: '',
  h2: ' proto h2 sni uuid',
  'h1-tls': ` ssl verify none${hostAsServerName}`,
  'h2-tls': ` ssl verify none alpn h2${hostAsServerName}`,
}

/** HAProxy's compression takes no condition, so only the backends of the pools that want it have these lines. */
const compressionLines = [
  '  filter compression',
  '  compression algo gzip',
  ...[
    'text/html text/plain text/css text/javascript text/xml text/csv text/markdown image/svg+xml font/ttf font/otf',
    'application/json application/ld+json application/manifest+json application/javascript application/wasm',
    'application/xml application/xhtml+xml application/rss+xml application/atom+xml',
  ].map((types) => `  compression type ${types}`),
]

/**
 * Only `use-server` leads to a server without weight (see proxy-attempts.ts). A failed connection causes a check, and a
 * task that fails it is passed over until it passes one. Other tasks are hardly ever checked.
 */
export const taskArguments =
  'weight 0 check observe layer4 error-limit 1 on-error fastinter inter 24h fastinter 100 downinter 500 rise 1 fall 1'

/**
 * Further arguments for HTTP/2, from HAProxy 3.0 on. Later versions ignore `sni` without TLS. To them a refusal
 * looks like a missing answer (see proxy-probes.ts), which then has to cause a check too.
 */
export const argumentsSince3 = (target: string): string =>
  target.includes(' h2') ? ' pool-conn-name uuid observe layer7' : ''

export const speaksPlainHttp2 = (target: string): boolean => target.includes(' proto h2')

export const relaySocket = 'unix@run/relay.sock'
/** The first servers of each backend. With only one, HAProxy would pause before its retry. No task's ID has a dot. */
export const relayServers = ['relay.1', 'relay.2']

function serverLines(name: string, { target }: Server): string[] {
  const line = `  server ${name} ${target} ${taskArguments}`
  const more = argumentsSince3(target)
  return more === '' ? [line] : ['.if version_atleast(3.0)', line + more, '.else', line, '.endif']
}

/** The configuration of a slot. Both backends inherit their rules from the main file, and the second also has `freshLines`. */
export function renderBackends(slot: number, servers: Servers, compresses: boolean, freshLines: string[]): string {
  const lines = [
    ...(compresses ? compressionLines : []),
    '  use-server %[var(txn.tasks),field(-1,+)] if TRUE',
    ...relayServers.map(
      (name) => `  server ${name} ${relaySocket} send-proxy-v2 proxy-v2-options unique-id pool-max-conn 0`,
    ),
    ...[...servers].flatMap(([name, server]) => serverLines(name, server)),
  ].join('\n')
  const [kept, fresh] = backendNames(slot)
  return `backend ${kept} from kept\n${lines}\nbackend ${fresh} from fresh\n${lines}\n${freshLines.join('\n')}\n`
}
