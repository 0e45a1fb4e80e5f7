import { defaults } from '#model/defaults.js'
import type { NodePorts } from '#model/engine-api/swarm.js'
import type { Context } from '../context.js'
import { warn, type Faults } from './faults.js'
import type { HostFacts } from './host-facts.js'
import { findClosedPaths, type Path, type ProbeEnd } from './port-probe.js'

/** A node takes the first of these that is free. */
const wireGuardPorts = Array.from({ length: 20 }, (_, index) => 51_820 + index)

export interface HostPorts extends NodePorts {
  WireGuard: number
}

/** A present or future node. */
export interface Peer extends ProbeEnd {
  ports: HostPorts
  isManager: boolean
}

/** The ports that skepd will choose when the host joins (src/node/beside-docker/port-choice.ts). */
export function predictPorts(facts: HostFacts, dataPathPort: number, isSwarmBesideDocker: boolean): HostPorts {
  const findFree = (port: number, protocol: string): number =>
    facts.boundPorts.has(`${port}/${protocol}`) || port === dataPathPort ? findFree(port + 1, protocol) : port
  const avoidsDocker = isSwarmBesideDocker || facts.isInDockerSwarm
  return {
    Cluster: avoidsDocker ? findFree(defaults.remoteApiPort + 1, 'tcp') : defaults.remoteApiPort,
    DataPath: dataPathPort,
    Probe: avoidsDocker ? findFree(defaults.probePort + 1, 'udp') : defaults.probePort,
    WireGuard: findFree(Math.min(...wireGuardPorts), 'udp'),
  }
}

/** The ports of a node. `managerPort` is from its address as a manager, and `facts` are missing without a login. */
export function readPorts(
  facts: HostFacts | undefined,
  dataPathPort: number,
  managerPort: number | undefined,
): HostPorts {
  const chosen = facts?.info?.Swarm?.Skep?.Ports
  return {
    Cluster: managerPort ?? chosen?.Cluster ?? defaults.remoteApiPort,
    DataPath: dataPathPort,
    Probe: chosen?.Probe ?? defaults.probePort,
    WireGuard: wireGuardPorts.findLast((port) => facts?.boundPorts.has(`${port}/udp`)) ?? Math.min(...wireGuardPorts),
  }
}

/** Which of the ports that a new node cannot do without belong to another program. */
export function listTakenPorts(
  facts: HostFacts,
  { Cluster, DataPath }: Pick<NodePorts, 'Cluster' | 'DataPath'>,
): string[] {
  if (facts.isInDockerSwarm && DataPath === defaults.dataPathPort)
    return [
      `it is in a swarm of Docker, which needs ${DataPath}/udp too: create skep's swarm on one of Docker's hosts, or with another --data-path-port`,
    ]
  return [`${Cluster}/tcp`, `${DataPath}/udp`]
    .filter((port) => facts.boundPorts.has(port))
    .map((port) => `another program is using port ${port}. Find it with "ss -lntup", and stop it`)
}

type PeerPath = Path & { to: Peer }

function listPaths(from: Peer, to: Peer): PeerPath[] {
  if (from === to || !from.host) return []
  const { Cluster, DataPath, Probe, WireGuard } = to.ports
  const tcp: PeerPath = { from, to, port: Cluster, protocol: 'tcp' }
  if (!to.host) return to.isManager ? [tcp] : []
  return [tcp, ...[DataPath, Probe, WireGuard].map((port): PeerPath => ({ from, to, port, protocol: 'udp' }))]
}

/** The paths between each added host and all others, in both directions. */
export function listAllPaths(added: readonly Peer[], others: readonly Peer[]): PeerPath[] {
  const all = [...added, ...others]
  return all.flatMap((from) => (added.includes(from) ? all : added).flatMap((to) => listPaths(from, to)))
}

/** Checks the ports between each added host and all others. */
export async function checkPorts(
  context: Context,
  added: readonly Peer[],
  others: readonly Peer[],
  faults: Faults,
): Promise<void> {
  const all = [...added, ...others]
  const paths = listAllPaths(added, others)
  if (paths.length === 0) return
  context.stdout.write(`Checking the ports between ${all.length} hosts.\n`)
  const closed = (await faults.attempt('ports', () => findClosedPaths(paths))) ?? []
  for (const to of all) {
    const senders = new Map<string, string[]>()
    for (const { from, port, protocol } of closed.filter((path) => path.to === to))
      senders.set(`${port}/${protocol}`, [...(senders.get(`${port}/${protocol}`) ?? []), from.name])
    for (const [port, names] of senders) {
      const fault = `port ${port} of ${to.ip} is closed to ${names.join(', ')}`
      if (to.isManager || port.endsWith('udp')) faults.add(to.name, `${fault}: open it in the firewall`)
      else warn(context, to.name, `${fault}, so a manager will relay its images and volumes. Open it for faster copies`)
    }
  }
}
