import { parseListenAddress } from '#api/listen.js'
import type { OpenPort } from '#model/monitoring/open-ports.js'
import type { DaemonConfig } from '../config.js'
import { parseMetricsAddress } from '../metrics/server.js'

/** What a port is for. */
export type PortUse = Pick<OpenPort, 'Kind' | 'Name' | 'ServiceID' | 'Credential'>

/** The numbers of the ports that skep itself may have open. Undefined where it has none. */
export interface OwnPorts {
  config: Pick<DaemonConfig, 'host' | 'tls' | 'tlsverify' | 'metrics-addr'>
  management: number | undefined
  /** Where a manager with `--listen-addr` serves its own node. */
  managementOnLoopback?: number | undefined
  usersApi: number | undefined
  probe: number | undefined
  dataPath: number | undefined
  wireguard: readonly number[]
  proxy: readonly number[]
}

const own = (Name: string, Credential?: string): PortUse => ({ Kind: 'skepd', Name, ...(Credential && { Credential }) })

/** Names a socket that the kernel, wireguard-go or HAProxy has on skep's behalf. Undefined for other ports. */
export function findDelegatedUse(ports: OwnPorts, protocol: string, port: number): PortUse | undefined {
  if (protocol === 'tcp') return ports.proxy.includes(port) ? { Kind: 'proxy', Name: 'HTTP routes' } : undefined
  if (port === ports.dataPath) return own('overlay networks')
  return ports.wireguard.includes(port) ? own('encrypted networks', 'a WireGuard key') : undefined
}

/** Names a socket of the daemon's own process. */
export function findDaemonUse(ports: OwnPorts, protocol: string, port: number): PortUse {
  const { config } = ports
  if (port === 53) return own('DNS challenges')
  if (protocol === 'udp') return own(port === ports.probe ? 'health checks' : 'replies to its own requests')
  if (port === ports.management || port === ports.managementOnLoopback)
    return own('swarm management', 'a node certificate or join token')
  if (port === ports.usersApi) return own('API for users', 'a sign-in')
  const metrics = config['metrics-addr']
  if (metrics !== undefined && port === parseMetricsAddress(metrics).port) return own('metrics')
  return isApiPort(config, port) ? own('API', config.tlsverify ? 'a client certificate' : undefined) : own('')
}

/** The ports of systemd's sockets are not in the configuration, so with one of those any remaining port is the API's. */
function isApiPort({ host: hosts, tls, tlsverify }: OwnPorts['config'], port: number): boolean {
  return hosts.some(
    (host) =>
      host.startsWith('fd://') ||
      parseListenAddress(host, tls || tlsverify, { pid: 0, env: {} }).some(
        (address) => address.kind === 'tcp' && address.port === port,
      ),
  )
}
