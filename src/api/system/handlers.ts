import { messageOf } from '#base/errors.js'
import type { SwarmInfo } from '#model/engine-api/swarm.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import { filterOpenPorts } from '../access/filters/open-ports.js'
import { filterProblems, filterReport } from '../access/filters/problems.js'
import { filterHostInfo, filterSwarm } from '../access/filters/system.js'
import type { ApiDeps } from '../backends.js'
import { authConfig, registryAccess, withPair } from '../registry-auth.js'
import type { Handler, Route } from '../route.js'
import { encodeClusterInfo } from '../swarm/encode.js'
import { noteInfo } from '../stacks/docker-commands.js'
import { apiVersionMax, apiVersionMin, atLeast, type ApiVersion } from '../versions.js'
import { diskUsageHandler } from './disk-usage.js'
import { selectionOf, statusRoutes } from './status.js'

export function systemRoutes(
  deps: Pick<ApiDeps, 'system' | 'swarm' | 'containers' | 'images' | 'volumes' | 'build'>,
): Route[] {
  const handlers = systemHandlers(deps)
  return [
    { method: 'GET', path: '/_ping', handle: handlers.ping, atOnce: handlers.pong },
    { method: 'HEAD', path: '/_ping', handle: handlers.ping, atOnce: handlers.pong },
    { method: 'GET', path: '/version', handle: handlers.version },
    { method: 'GET', path: '/info', handle: handlers.info },
    { method: 'GET', path: '/system/df', handle: diskUsageHandler(deps) },
    { method: 'GET', path: '/metrics', handle: handlers.metrics },
    { method: 'POST', path: '/auth', handle: handlers.auth },
    // Not in Docker's API.
    { method: 'GET', path: '/skep/v1/doctor', handle: handlers.doctor },
    { method: 'GET', path: '/skep/v1/open-ports', handle: handlers.openPorts },
    { method: 'GET', path: '/skep/v1/problems', handle: handlers.problems },
    ...statusRoutes(deps),
  ]
}

function systemHandlers({ system, swarm }: Pick<ApiDeps, 'system' | 'swarm'>) {
  const pong = () => ({
    text: 'OK',
    headers: {
      // 1 is the classic builder. Clients choose how to build by it.
      'Builder-Version': '1',
      'Cache-Control': 'no-cache, no-store, must-revalidate',
      Pragma: 'no-cache',
      Swarm: swarmHeader(swarm.localInfo()),
    },
  })

  const ping: Handler = (exchange) => {
    const { text, headers } = pong()
    exchange.text(200, text, headers)
  }

  const version: Handler = async (exchange) => {
    const found = await system.version()
    exchange.json(200, { MinAPIVersion: apiVersionMin, ...found, ApiVersion: apiVersionMax })
  }

  const info: Handler = async (exchange) => {
    noteInfo(exchange)
    const [host, cluster] = await Promise.all([system.info(), swarm.info()])
    const Swarm = { ...(await withCluster(cluster)) }
    if (Swarm.Cluster) Swarm.Cluster = exchange.filter(Swarm.Cluster, filterSwarm)
    exchange.json(200, { ...encodeInfo(exchange.filter(host, filterHostInfo), exchange.version), Swarm })
  }

  /** On a manager, adds the cluster and its counts, or the reason if there is no leader. */
  const withCluster = async (info: SwarmInfo): Promise<SwarmInfo> => {
    if (info.ControlAvailable !== true || info.Cluster) return info
    try {
      const control = swarm.control()
      const [cluster, nodes] = await Promise.all([control.getCluster(), control.listNodes()])
      const managers = nodes.filter((node) => node.managerStatus !== undefined)
      return { ...info, Cluster: encodeClusterInfo(cluster), Nodes: nodes.length, Managers: managers.length }
    } catch (thrown) {
      return { ...info, Error: messageOf(thrown) }
    }
  }

  const auth: Handler = async (exchange) => {
    const given = withPair(await exchange.readJson(authConfig))
    const { client } = registryAccess(exchange.headers)
    const { status, identityToken } = await system.authenticate(
      { ...given, ...(client && { client }) },
      exchange.signal,
    )
    exchange.json(200, { Status: status, IdentityToken: identityToken })
  }

  /** Not in the Engine API: the content of `metrics-addr`, on the daemon's own sockets. */
  const metrics: Handler = async (exchange) => {
    const { contentType, text } = await system.metrics()
    exchange.text(200, text, { 'Content-Type': contentType })
  }

  const doctor: Handler = async (exchange) => {
    const report = await system.examine(exchange.signal, selectionOf(exchange))
    exchange.json(200, exchange.filter(report, filterReport))
  }

  const openPorts: Handler = async (exchange) =>
    exchange.json(200, exchange.filter(await system.listOpenPorts(exchange.signal), filterOpenPorts))

  const problems: Handler = async (exchange) =>
    exchange.json(200, exchange.filter(system.listProblems(), filterProblems))

  return { ping, pong, version, info, auth, metrics, doctor, openPorts, problems }
}

/** The `Swarm` header of a ping: the state, and the role of an active node. */
function swarmHeader(info: SwarmInfo): string {
  const state = info.LocalNodeState === undefined || info.LocalNodeState === '' ? 'inactive' : info.LocalNodeState
  return state === 'active' ? `active/${info.ControlAvailable === true ? 'manager' : 'worker'}` : state
}

/**
 * Devices are part of it since 1.50, and the firewall since 1.49. Adds fields of old versions: bridge netfilter until 1.49 (false since Docker
 * 28), expected commits and registries of foreign layers until 1.48, and security options as plain names until 1.24.
 */
export function encodeInfo(info: SystemInfo, version: ApiVersion): Record<string, unknown> {
  const { ContainerdCommit, RuncCommit, InitCommit, RegistryConfig, SecurityOptions } = info
  const { DiscoveredDevices: _since150, ...before150 } = info
  const { FirewallBackend: _since149, ...before149 } = before150
  const commits = Object.entries({ ContainerdCommit, RuncCommit, InitCommit }).map(([key, commit]) => [
    key,
    { ...commit, Expected: commit?.ID ?? '' },
  ])
  return {
    ...(atLeast(version, '1.50') ? info : atLeast(version, '1.49') ? before150 : before149),
    ...(!atLeast(version, '1.50') && { BridgeNfIptables: false, BridgeNfIp6tables: false }),
    ...(!atLeast(version, '1.49') && {
      ...Object.fromEntries(commits),
      RegistryConfig: {
        AllowNondistributableArtifactsCIDRs: null,
        AllowNondistributableArtifactsHostnames: null,
        ...RegistryConfig,
      },
    }),
    ...(!atLeast(version, '1.25') && {
      ExecutionDriver: '<not supported>',
      SecurityOptions: (SecurityOptions ?? []).map((option) => /^name=([^,]*)/.exec(option)?.[1] ?? option),
    }),
  }
}
