import { LinkBatch } from '../../../kernel/link.js'
import { writeSysctl, writeSysctlIfPresent } from '../../../kernel/sysctl.js'
import type { EndpointTable } from '../../endpoint-table.js'
import type { Endpoint, StoredNetwork } from '../../endpoint.js'
import type { HostKernel } from '../../host-kernel.js'
import type { LinkOpening } from '../../firewall/host-ruleset.js'
import type { HostTable } from '../../firewall/host-table.js'
import type { BridgeDriver } from './bridge-driver.js'

export interface LinkedContainersDeps {
  kernel: HostKernel
  table: HostTable
  endpoints: EndpointTable
  driver: BridgeDriver
}

/**
 * Opens what `--link` allows on networks with isolated containers (`enable_icc=false`): a container reaches the exposed
 * ports of containers it is linked to. Bridge ports stay isolated. The host answers for the linked addresses on the
 * bridge and forwards the packets, and its table drops everything else.
 */
export class LinkedContainers {
  /**
   * IPv6 addresses that this host answers for, by bridge. They are read from the kernel when a bridge is first seen.
   */
  private readonly proxied = new Map<string, Set<string>>()
  /** Bridges whose ports this host forwards packets between. */
  private readonly proxyingBridges = new Set<string>()

  constructor(private readonly deps: LinkedContainersDeps) {}

  /** Whether the network isolates its containers. */
  isolatesContainers(network: StoredNetwork): boolean {
    return network.driver === this.deps.driver.name && !this.deps.driver.options(network).icc
  }

  /** The links that should be open on these networks. */
  openings(networks: readonly StoredNetwork[]): LinkOpening[] {
    return networks.filter((network) => this.isolatesContainers(network)).flatMap((network) => this.openingsOn(network))
  }

  /** Updates the kernel after a change of the network's endpoints. Throws the kernel's error. */
  reconcile(network: StoredNetwork): void {
    if (!this.isolatesContainers(network)) return
    const { device } = this.deps.driver.options(network)
    const openings = this.openingsOn(network)
    if (openings.length > 0) this.enableProxyArp(network, device)
    if (network.enableIpv6)
      this.answerFor(
        device,
        new Set(openings.flatMap(({ source, target }) => [source, target]).filter((address) => address.includes(':'))),
      )
    this.deps.table.setOpenings(device, openings)
    if (openings.length === 0 && this.proxyingBridges.delete(device)) this.disableProxyArp(device)
  }

  /** Like `reconcile`, for a bridge that may have lost its settings. */
  restore(network: StoredNetwork): void {
    this.proxied.clear()
    this.reconcile(network)
  }

  private openingsOn(network: StoredNetwork): LinkOpening[] {
    return openingsBetween(this.deps.driver.options(network).device, this.deps.endpoints.ofNetwork(network.id))
  }

  /** Makes the host forward packets between ports of the bridge, and answer for neighbours without a delay. */
  private enableProxyArp(network: StoredNetwork, device: string): void {
    const { kernel } = this.deps
    this.proxyingBridges.add(device)
    kernel.run(() => {
      if (network.enableIpv4) {
        writeSysctl(`net/ipv4/neigh/${device}/proxy_delay`, '0')
        writeSysctl(`net/ipv4/conf/${device}/proxy_arp_pvlan`, '1')
      }
      if (network.enableIpv6) {
        writeSysctlIfPresent(`net/ipv6/neigh/${device}/proxy_delay`, '0')
        writeSysctlIfPresent(`net/ipv6/conf/${device}/proxy_ndp`, '1')
      }
    })
  }

  /** Without links, answer that a neighbour is unreachable, so that clients do not wait for it. */
  private disableProxyArp(device: string): void {
    this.deps.kernel.run(() => {
      writeSysctlIfPresent(`net/ipv4/conf/${device}/proxy_arp_pvlan`, '0')
      writeSysctlIfPresent(`net/ipv6/conf/${device}/proxy_ndp`, '0')
    })
  }

  private answerFor(device: string, wanted: ReadonlySet<string>): void {
    const { links } = this.deps.kernel
    const index = links.find(device)?.index
    if (index === undefined) return
    const present =
      this.proxied.get(device) ??
      new Set(
        links
          .proxiedAddresses()
          .filter((one) => one.index === index)
          .map(({ address }) => address),
      )
    const batch = new LinkBatch()
    for (const address of present) if (!wanted.has(address)) batch.deleteProxiedAddress({ index, address })
    for (const address of wanted) if (!present.has(address)) batch.addProxiedAddress({ index, address })
    this.proxied.delete(device)
    if (batch.requests.length > 0) links.apply(batch)
    this.proxied.set(device, new Set(wanted))
  }
}

/** The openings between endpoints of one network, from each endpoint to its linked endpoints. */
function openingsBetween(bridge: string, endpoints: readonly Endpoint[]): LinkOpening[] {
  return endpoints.flatMap((source) =>
    (source.linkedTo ?? []).flatMap((ref) => {
      const targets = endpoints.filter(
        (one) => one !== source && (one.containerId === ref || one.containerName === ref || one.aliases.includes(ref)),
      )
      return targets.flatMap((target) =>
        addressPairs(source, target).flatMap(([from, to]) =>
          (target.exposedPorts ?? []).map(({ containerPort, protocol }) => ({
            bridge,
            protocol,
            source: from,
            target: to,
            port: containerPort,
          })),
        ),
      )
    }),
  )
}

/** Their addresses, in each family that both have. */
function addressPairs(source: Endpoint, target: Endpoint): [source: string, target: string][] {
  const both: [string, string][] = [
    [source.ipv4Address, target.ipv4Address],
    [source.ipv6Address, target.ipv6Address],
  ]
  return both.filter(([from, to]) => from !== '' && to !== '')
}
