import { hostname } from 'node:os'
import { TaskLabel } from '#agent/executor/container-spec.js'
import { listOuterAddresses } from '#agent/http/name-server/challenge-server.js'
import type { Container } from '#engine/containers/container.js'
import { processesOf } from '#engine/containers/view/top.js'
import { listListeningSockets } from '#engine/kernel/listening-sockets.js'
import { hostAddressesOf } from '#engine/network/host-addresses.js'
import { isWildcard } from '#engine/network/ports/port-allocator.js'
import { apiPortIn } from '#manager/users/rules/api-addresses.js'
import { defaults } from '#model/defaults.js'
import type { HostOpenPorts, OpenPort } from '#model/monitoring/open-ports.js'
import { isLoopback } from '#model/networks/port-access.js'
import { splitAddress } from '#node/addresses.js'
import type { LocalAgent } from '#node/local-agent.js'
import type { SwarmNode } from '#node/swarm-node.js'
import type { HostParts } from '../host-parts.js'
import type { OwnPorts, PortUse } from './own-ports.js'
import { describeSockets } from './socket-ports.js'

export interface HostPortsDeps {
  config: OwnPorts['config']
  parts: Pick<HostParts, 'networks' | 'networkTables' | 'engine'>
  agent: Pick<LocalAgent, 'ports' | 'proxy'>
  swarm: Pick<SwarmNode, 'membership' | 'locked' | 'error'>
}

/** What this host has open: the sockets that its kernel lists, and the published ports that it has rules for. */
export async function listHostPorts(deps: HostPortsDeps): Promise<HostOpenPorts> {
  const { networks, networkTables, engine } = deps.parts
  const sockets = await listListeningSockets((act) => networks.kernel.run(act))
  const running = engine.all().filter(({ isUp }) => isUp)
  const published = [
    ...networkTables.openPorts(),
    ...running.flatMap((container) =>
      networks.publishedWithRestrictions(container.id).map(
        ({ hostIp, hostPort, protocol, restriction }): OpenPort => ({
          Address: hostIp,
          Port: hostPort,
          Protocol: protocol,
          ...useOf('published', container),
          ...(restriction?.allowedSubnets.length && { Allow: restriction.allowedSubnets }),
        }),
      ),
    ),
  ]
  const containers = new Map(
    running
      .filter(({ record }) => /^(host$|container:)/.test(record.hostConfig.NetworkMode ?? ''))
      .flatMap((container) =>
        processesOf(engine.context, container).map((pid) => [pid, useOf('host-network', container)] as const),
      ),
  )
  // Every node reserves a service's port, but only those with its address have it open.
  const addresses = hostAddressesOf(networks.kernel)
  const isHere = ({ Address }: OpenPort): boolean =>
    !addresses || isWildcard(Address) || isLoopback(Address) || addresses.includes(Address)
  const ports = [
    ...published.filter(isHere),
    ...(await describeSockets(sockets, { own: ownPortsOf(deps), published, containers })),
  ]
  const unknown = explainGaps(deps)
  return {
    Hostname: hostname(),
    NodeID: deps.swarm.membership?.identity.nodeId ?? '',
    Addresses: networks.kernel.publishesElsewhere ? [] : listOuterAddresses(),
    Ports: ports.sort(
      (a, b) => a.Port - b.Port || `${a.Protocol}${a.Address}`.localeCompare(`${b.Protocol}${b.Address}`),
    ),
    ...(unknown && { Unknown: unknown }),
  }
}

function explainGaps({ parts, swarm }: HostPortsDeps): string | undefined {
  // The rules of the last daemon stay in the kernel until the managers have sent the tables.
  const isMember = swarm.membership !== undefined || swarm.locked || swarm.error !== ''
  if (isMember && !parts.networkTables.isComplete)
    return 'It has not heard from the managers since skepd started, so it does not know the ports of services.'
  if (parts.networks.kernel.publishesElsewhere)
    return 'Without root, skepd sees only its own network namespace, of which some ports are passed on to the host.'
  return undefined
}

/** An image can give the labels of a task to any container, but not the name. */
function useOf(Kind: OpenPort['Kind'], { name, record }: Container): PortUse {
  const labels = record.config.Labels ?? {}
  const [taskId, ServiceID, Name] = [TaskLabel.taskId, TaskLabel.serviceId, TaskLabel.serviceName].map(
    (key) => labels[key],
  )
  return taskId?.length === 25 && name.endsWith(taskId) && ServiceID && Name
    ? { Kind, Name, ServiceID }
    : { Kind, Name: name }
}

function ownPortsOf({ config, parts, agent, swarm: { membership } }: HostPortsDeps): OwnPorts {
  const store = membership?.manager?.store
  return {
    config,
    management: membership && splitAddress(membership.state.listenAddress, defaults.remoteApiPort).port,
    managementOnLoopback: membership?.manager?.loopbackPort,
    usersApi: store && apiPortIn(store.view()),
    probe: agent.ports.probe,
    dataPath: agent.ports.dataPath,
    wireguard: parts.networks.encryption.announcement?.keys.map(({ port }) => port) ?? [],
    proxy: agent.proxy.openPorts,
  }
}
