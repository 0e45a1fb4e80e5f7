import type { SwarmInfo } from '#model/engine-api/swarm.js'
import type { SystemInfo } from '#model/engine-api/system.js'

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
  return (
    ports &&
    `Docker's swarm keeps its ports. Open these between the hosts: ${ports}, and 51820-51839/udp for WireGuard.\n`
  )
}
