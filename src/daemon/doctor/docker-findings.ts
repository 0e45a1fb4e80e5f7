import { defaults } from '#model/defaults.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import type { NodePorts } from '#model/engine-api/swarm.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import type { HostPorts } from '#node/beside-docker/docker-swarm.js'
import { problem, withCode } from './finding.js'

/** A node cannot give up the VXLAN port by itself. It has Docker's if it joined first. */
export async function dockerFindings(ports: NodePorts | undefined, host: HostPorts): Promise<Finding[]> {
  if (ports?.DataPath !== defaults.dataPathPort || !(await host.findDockerSwarm())?.isRunning) return []
  const { check, remedy } = problemCodes['port-of-docker']
  const message = `skep uses ${ports.DataPath}/udp, the usual port of Docker's swarm on this host. Overlay networks of either may fail.`
  return [withCode('port-of-docker', problem(check, message, remedy))]
}
