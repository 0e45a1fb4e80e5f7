import { defaults } from '#model/defaults.js'
import type { SwarmInfo } from '#model/engine-api/swarm.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'

/** The ports of a node that keeps off Docker's, such as `2378/tcp, 4790/udp, 7947/udp`. Empty for other nodes. */
export function listPorts(swarm: SwarmInfo | undefined): string {
  const ports = swarm?.Skep?.Ports
  if (!ports) return ''
  const udp = [ports.DataPath, ports.Probe].flatMap((port) => (port ? [`${port}/udp`] : []))
  return [`${ports.Cluster}/tcp`, ...udp].join(', ')
}

/** A line that names these ports for firewalls. Empty for a node with the usual ones. */
export function portsNotice(info: SystemInfo): string {
  const ports = listPorts(info.Swarm)
  const kept = portsWarning(info) ? '' : "Docker's swarm keeps its ports. "
  return ports && `${kept}Open these between the hosts: ${ports}, and 51820-51839/udp for WireGuard.\n`
}

/** A line for each port of Docker's swarm that the node has, because the user has named it or the swarm uses it. */
export function portsWarning(info: SystemInfo): string {
  const { Cluster, DataPath } = info.Swarm?.Skep?.Ports ?? {}
  const describe = (port: string, risk: string, remedy: string): string =>
    `WARNING: skep uses ${port}, a usual port of Docker's swarm, so ${risk}. ${remedy}\n`
  let text = ''
  if (Cluster === defaults.remoteApiPort || Cluster === defaults.probePort)
    text += describe(`${Cluster}/tcp`, 'either may fail to start', 'Leave the swarm, and name no port next time.')
  if (DataPath === defaults.dataPathPort || DataPath === defaults.probePort)
    text += describe(`${DataPath}/udp`, 'overlay networks of either may fail', problemCodes['port-of-docker'].remedy)
  return text
}

/** A line if the host lacks what tunnels need. */
export function encryptionWarning({ Name: name = 'this host', Skep: extensions }: SystemInfo): string {
  if (!extensions) return ''
  return `WARNING: ${name} runs no task of an encrypted network, as they are by default: ${extensions.EncryptionProblem}\n`
}
