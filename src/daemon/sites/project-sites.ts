import { groupBy } from '#base/group.js'
import type { Container } from '#engine/containers/container.js'
import type { NetworkController } from '#engine/network/controller.js'
import type { Protocol } from '#engine/network/types.js'
import { serviceNameLabel } from '#model/hosts/migration.js'
import { projectOfContainer } from '#model/hosts/moved-containers.js'
import type { PortQuery, PortReply, SiteVerdict } from '#model/monitoring/site.js'
import { requestFor } from '#model/monitoring/site-requests.js'
import { fails, judgeReply, type Verdict } from './verdicts.js'
import { groupPorts, type Port } from './port-kinds.js'
import { hasExpectedErrors, type SiteCheck } from './site-check.js'

interface ProjectCheckDeps {
  networks: Pick<NetworkController, 'published'>
  askContainer(query: PortQuery): Promise<PortReply>
}

/** The containers of each Compose project, without those of `compose run` and those that a stack has replaced. */
export function groupByProject(containers: readonly Container[]): Map<string, Container[]> {
  const members = containers.filter(({ record: { config, retired } }) => {
    const labels = config.Labels ?? {}
    return labels['com.docker.compose.oneoff'] === 'False' && !(serviceNameLabel in labels) && retired === undefined
  })
  const projects = groupBy(members, ({ record }) => projectOfContainer(record.config.Labels) ?? '')
  projects.delete('')
  return projects
}

export function listProjectChecks(deps: ProjectCheckDeps, project: string, container: Container): SiteCheck[] {
  return groupPorts(listPorts(deps, container)).map(({ port, Address, verdict }) => ({
    site: { Kind: 'port', Address, Service: container.name, Stack: project },
    history: 'unknown',
    run: () => (container.status === 'running' ? (verdict ?? checkPort(deps, container, port)) : judgeIdle(container)),
  }))
}

/** A container that does not run has only the ports of its settings. */
function listPorts({ networks }: ProjectCheckDeps, { id, isUp, record }: Container): Port[] {
  const toPort = (protocol: string, publishedPort: number, targetPort: number, address: string): Port => ({
    protocol: protocol as Protocol,
    publishedPort,
    targetPort,
    access: { address, allowedSubnets: [] },
  })
  if (isUp)
    return networks.published(id).map((one) => toPort(one.protocol, one.hostPort, one.containerPort, one.hostIp))
  return Object.entries(record.hostConfig.PortBindings ?? {}).flatMap(([key, bindings]) => {
    const [target, protocol = 'tcp'] = key.split('/')
    return (bindings ?? [])
      .filter(({ HostPort }) => Number(HostPort) > 0)
      .map(({ HostPort, HostIp = '' }) => toPort(protocol, Number(HostPort), Number(target), HostIp))
  })
}

function judgeIdle({ status, record: { state } }: Container): SiteVerdict {
  if (status === 'restarting') return fails('its container keeps restarting')
  const hasCrashed = status === 'exited' && state.exitCode !== 0 && !state.stoppedByHand && !state.stoppedWithHost
  return hasCrashed ? fails(`its container exited with code ${state.exitCode}`) : { State: 'stopped', Detail: '' }
}

async function checkPort(deps: ProjectCheckDeps, container: Container, port: Port): Promise<Verdict> {
  const { id, record } = container
  const reply = await deps.askContainer({ containerId: id, port: port.targetPort, request: requestFor(port) })
  return judgeReply(reply, hasExpectedErrors(record.config.Labels ?? {}))
}
