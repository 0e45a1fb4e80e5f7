import type { Clock } from '#base/clock.js'
import { familyOf } from '#base/ip-family.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { readSysctl } from '../../kernel/sysctl.js'
import type { EndpointTable } from '../endpoint-table.js'
import { gatewayEndpoint } from '../endpoint.js'
import type { Endpoint, Sandbox } from '../endpoint.js'
import type { HostKernel } from '../host-kernel.js'
import { FamilyRelays } from './family-relay.js'
import type { HostTable } from '../firewall/host-table.js'
import type { ServedPort } from '#model/firewall/port-gaps.js'
import type { Networks } from '../networks.js'
import { PortAllocator } from './port-allocator.js'
import { Publisher } from './publisher.js'
import type { Family, PortBinding, PublishedPort } from '../types.js'

export interface ContainerPortsDeps {
  publisher: Publisher
  endpoints: EndpointTable
  networks: Networks
}

/**
 * The published ports of this host's containers. They belong to the endpoint with the default route, so that answers
 * leave the way that requests came. The caller saves the changed sandbox record.
 */
export class ContainerPorts {
  constructor(private readonly deps: ContainerPortsDeps) {}

  /**
   * Publishes ports, all or none. Without a suitable endpoint, this happens as soon as the container has one. Throws
   * `internal` with Docker's text if a port is taken.
   */
  publish(sandbox: Sandbox, bindings: readonly PortBinding[]): PublishedPort[] {
    const published = this.publishNow(sandbox, bindings)
    sandbox.bindings = [...sandbox.bindings, ...bindings]
    return published
  }

  private publishNow(sandbox: Sandbox, bindings: readonly PortBinding[]): PublishedPort[] {
    const { publisher, networks } = this.deps
    const endpoint = this.endpointOf(sandbox.containerId)
    if (!endpoint || bindings.length === 0) return []
    const hostIp = networks.bridgeDriver.options(networks.resolve(endpoint.networkId)).hostIp ?? '0.0.0.0'
    const published = publisher.publish(endpoint, bindings, hostIp)
    sandbox.published = [...sandbox.published, ...published]
    return published.map(publicPort)
  }

  /** The currently published ports. */
  published(containerId: string): PublishedPort[] {
    return (this.deps.endpoints.sandbox(containerId)?.published ?? []).map(publicPort)
  }

  /** The ports that admit every client. skepd relays those of a family that has no rules, or that the container lacks. */
  listOpen(unruled: readonly Family[]): ServedPort[] {
    const { endpoints, networks } = this.deps
    return endpoints.allSandboxes().flatMap(({ containerId, published }) =>
      published.flatMap(
        ({ protocol, hostIp, hostPort: port, containerPort, endpointId, restriction }): ServedPort[] => {
          const endpoint = endpoints.ofContainer(containerId).find((one) => one.endpointId === endpointId)
          const network = endpoint && networks.get(endpoint.networkId)
          if (!endpoint || !network || restriction?.allowedSubnets.length) return []
          const family = familyOf(hostIp)
          const address = family === 4 ? endpoint.ipv4Address : endpoint.ipv6Address
          const target = { address, port: containerPort, device: networks.bridgeDriver.options(network).device }
          const carrier = address === '' || unruled.includes(family) ? 'relay' : 'kernel'
          return [{ protocol, port, hostIp, carrier, target }]
        },
      ),
    )
  }

  /** Restores the ports that an earlier daemon published. */
  adopt({ containerId, published }: Sandbox): void {
    this.deps.publisher.adopt(containerId, this.deps.endpoints.ofContainer(containerId), published)
  }

  /** Removes the ports of a container and these endpoints. */
  withdraw({ containerId, published }: Sandbox, endpoints: readonly Endpoint[]): void {
    this.deps.publisher.withdraw(containerId, endpoints, published)
  }

  /**
   * Moves the ports to the endpoint with the default route, or withdraws them while there is none. `gone` is the
   * endpoint that was just removed, if any. Returns whether anything changed. Throws like `publish`.
   */
  move(sandbox: Sandbox, gone?: Endpoint): boolean {
    const { publisher, endpoints } = this.deps
    const { containerId, published } = sandbox
    if (published.length === 0) return this.publishNow(sandbox, sandbox.bindings).length > 0
    const sources = [...endpoints.ofContainer(containerId), ...(gone ? [gone] : [])]
    const to = this.endpointOf(containerId)
    if (!to) {
      publisher.withdraw(containerId, sources, published)
      sandbox.published = []
      return true
    }
    const leaving = sources.filter(
      (from) => from.endpointId !== to.endpointId && published.some((port) => port.endpointId === from.endpointId),
    )
    for (const from of leaving) sandbox.published = publisher.move(from, to, sandbox.published)
    return leaving.length > 0
  }

  /** The endpoint that publishes a container's ports. Undefined for `host`, `none` and internal networks. */
  endpointOf(containerId: string): Endpoint | undefined {
    const { endpoints, networks } = this.deps
    const ofBridges = endpoints.ofContainer(containerId).filter((endpoint) => {
      const network = networks.get(endpoint.networkId)
      return network !== undefined && networks.bridgeOf(network) !== undefined
    })
    return gatewayEndpoint(ofBridges, 4) ?? gatewayEndpoint(ofBridges, 6)
  }

  /** Closes sockets. The rules stay. */
  close(): void {
    this.deps.publisher.close()
  }
}

/** Creates the publisher of a host's ports. */
export function createPublisher(deps: {
  kernel: HostKernel
  table: HostTable
  servesLoopback6: () => boolean
  unruled: readonly (4 | 6)[]
  clock: Clock
  rng: Rng
  log: Logger
}): Publisher {
  const { kernel, table, servesLoopback6, unruled, log } = deps
  const range = kernel.run(() => readSysctl('net/ipv4/ip_local_port_range')) ?? ''
  const [first = 32_768, last = 60_999] = range
    .split(/\s+/)
    .filter((part) => part !== '')
    .map(Number)
  const relays = new FamilyRelays(deps)
  const relay = {
    start: relays.start.bind(relays),
    hasIpv6: () => !kernel.publishesElsewhere && kernel.run(() => readSysctl('net/ipv6/conf/all/disable_ipv6')) === '0',
    servesLoopback6,
    unruled,
    hidesClients: kernel.publishesElsewhere,
  }
  return new Publisher(
    new PortAllocator({ first, last }, kernel.holdPort),
    table,
    (hostPorts) => kernel.forgetUdpFlows(hostPorts),
    relay,
    log,
  )
}

function publicPort({ containerPort, protocol, hostIp, hostPort }: PublishedPort): PublishedPort {
  return { containerPort, protocol, hostIp, hostPort }
}
