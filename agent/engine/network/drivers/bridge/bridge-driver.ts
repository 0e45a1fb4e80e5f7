import { conflict, StatusError } from '#base/errors.js'
import { familyOf } from '#base/ip-family.js'
import { LinkBatch } from '../../../kernel/link.js'
import type { Address, Route } from '../../../kernel/netlink-route.js'
import { readSysctl, writeSysctl, writeSysctlIfPresent } from '../../../kernel/sysctl.js'
import type { NetworkDriver, OpenSandbox } from '../../driver.js'
import type { Endpoint, StoredNetwork } from '../../endpoint.js'
import { addressesOf, macOfHex, prefixLengthOf } from '../../endpoint.js'
import type { HostKernel } from '../../host-kernel.js'
import { switchIpv6 } from '../../interface-ipv6.js'
import type { HostTable } from '../../firewall/host-table.js'
import type { TableNetwork } from '../../firewall/host-ruleset.js'
import type { Family, NetworkSpec } from '../../types.js'
import { checkGatewayModes, readBridgeOptions } from './bridge-options.js'
import type { BridgeOptions } from './bridge-options.js'
import type { EndedNamespaces } from './ended-namespaces.js'
import type { LingeringLinks } from './lingering-links.js'

type BridgePort = Pick<Endpoint, 'hostLink'>

/** Networks on this host: a Linux bridge, a veth pair for each endpoint, and rules in the host's nftables table. */
export class BridgeDriver implements NetworkDriver {
  readonly name = 'bridge'
  readonly hasAddresses = true

  constructor(
    private readonly kernel: HostKernel,
    private readonly table: HostTable,
    private readonly defaultMtu: number,
    private readonly lingering: LingeringLinks,
    readonly endedNamespaces: EndedNamespaces,
  ) {}

  validate(spec: NetworkSpec): void {
    this.optionsOf('', spec.options ?? {})
    checkGatewayModes(spec)
  }

  options(network: StoredNetwork): BridgeOptions {
    // The host's bridge of an overlay network has the defaults: see host-bridges.ts.
    return this.optionsOf(network.id, network.driver === 'overlay' ? {} : network.options)
  }

  deviceNames(network: StoredNetwork, endpointId: string): { containerPrefix: string; host: string } {
    return {
      containerPrefix: this.options(network).containerPrefix,
      host: `${hostLinkPrefix}${endpointId.slice(0, 12)}`,
    }
  }

  hasGateway(network: StoredNetwork, family: Family): boolean {
    const { isolated, inhibitIpv4 } = this.options(network)
    return !isolated.includes(family) && !(family === 4 && inhibitIpv4 && network.internal)
  }

  /** An internal network needs this only if links connect its isolated containers. */
  forwards(network: StoredNetwork): Family[] {
    if (network.internal && this.options(network).icc) return []
    return [...(network.enableIpv4 ? [4 as const] : []), ...(network.enableIpv6 ? [6 as const] : [])]
  }

  createNetwork(network: StoredNetwork): void {
    const options = this.options(network)
    this.makeDevice(network, options)
    this.table.addNetwork(tableNetwork(network, options))
  }

  async removeNetwork(network: StoredNetwork): Promise<void> {
    const { device } = this.options(network)
    this.table.removeNetwork(device)
    // Delete it only if it is a bridge: a network that could not be created may have the name of another device.
    if (!network.adoptedDevice && this.kernel.links.find(device)?.kind === 'bridge')
      await this.kernel.remover.remove([device])
  }

  join(network: StoredNetwork, endpoint: Endpoint, sandbox: OpenSandbox): void {
    const options = this.options(network)
    const bridge = this.kernel.links.find(options.device)
    if (!bridge)
      throw new StatusError(
        'internal',
        `network ${network.name}: its bridge ${options.device} is gone; ${network.adoptedDevice ? 'create it again' : 'try again when it is repaired, in a few seconds'}`,
      )
    // A held namespace still has its port on a bridge, which has only 1,023.
    this.endedNamespaces.release(1)
    this.makePair(endpoint, bridge.index, options, sandbox)
    const link = sandbox.links.find(endpoint.interfaceName)
    if (!link)
      throw new StatusError(
        'internal',
        `network ${network.name}: the interface ${endpoint.interfaceName} vanished from the container`,
      )
    switchIpv6(
      sandbox,
      endpoint.interfaceName,
      endpoint.ipv6Address !== '' || endpoint.outboundIpv6Address !== undefined,
    )
    const batch = new LinkBatch()
    for (const [address, prefixLength] of addressesOf(endpoint))
      batch.addAddress({ index: link.index, address, prefixLength })
    sandbox.links.apply(batch.setLink(link.index, { up: true }))
  }

  /** The settings of a user's own bridge, and of one without containers, are left to the administrator. */
  findDrift(network: StoredNetwork, endpoints: readonly BridgePort[]): string | undefined {
    const options = this.options(network)
    const name = options.device
    const present = this.kernel.state.read()
    if (endpoints.length === 0 && (network.adoptedDevice || present.devices.has(name))) return undefined
    let drift = network.adoptedDevice ? present.findDeviceDrift({ name }) : this.findBridgeDrift(network, options)
    for (const { hostLink } of endpoints) drift ??= present.findDeviceDrift({ name: hostLink, bridge: name })
    return drift
  }

  repair<Port extends BridgePort>(network: StoredNetwork, endpoints: readonly Port[]): Port[] {
    const options = this.options(network)
    if (!network.adoptedDevice) this.repairBridge(network)
    const { devices } = this.kernel.state.read()
    const bridge = devices.get(options.device)?.index
    if (bridge === undefined) return []
    for (const { hostLink } of endpoints) {
      const link = devices.get(hostLink)
      if (!link || (link.up && link.master === bridge)) continue
      // The port stays down until it is isolated again.
      this.kernel.links.apply(new LinkBatch().setLink(link.index, { up: false, master: bridge }))
      this.bringPortUp(link.index, options)
    }
    return endpoints.filter(({ hostLink }) => !devices.has(hostLink))
  }

  repairBridge(network: StoredNetwork): void {
    const options = this.options(network)
    if (this.findBridgeDrift(network, options) === undefined) return
    this.makeDevice(network, options)
    this.kernel.restoreAddressRoutes(options.device, gatewaysOf(network, options))
  }

  async leave(_network: StoredNetwork, endpoint: Endpoint): Promise<void> {
    await this.kernel.remover.remove([endpoint.hostLink])
  }

  cleanUpEndpoint(_network: StoredNetwork, endpoint: Endpoint): void {
    this.lingering.add(endpoint.hostLink)
  }

  /** Deletes the interfaces that ended containers have left. Interfaces of running containers stay. */
  close(): void {
    this.endedNamespaces[Symbol.dispose]()
    this.lingering[Symbol.dispose]()
  }

  /** Removes the host ends on these networks' bridges that belong to no endpoint. Returns their names. */
  async removeLeftovers(networks: readonly StoredNetwork[], known: ReadonlySet<string>): Promise<string[]> {
    const links = this.kernel.links.list()
    const devices = new Set(networks.map((network) => this.options(network).device))
    const bridges = new Set(links.filter((link) => devices.has(link.name)).map((link) => link.index))
    const left = links.filter(
      (link) => link.name.startsWith(hostLinkPrefix) && bridges.has(link.master) && !known.has(link.name),
    )
    const names = left.map((link) => link.name)
    await this.kernel.remover.remove(names)
    return names
  }

  private optionsOf(id: string, options: Readonly<Record<string, string>>): BridgeOptions {
    return readBridgeOptions(id, options, this.defaultMtu)
  }

  private findBridgeDrift(network: StoredNetwork, options: BridgeOptions): string | undefined {
    const name = options.device
    const addresses = gatewaysOf(network, options)
    const routes = network.enableIpv6 ? [loopbackAnswers(0)] : []
    return (
      this.kernel.state.read().findDeviceDrift({ name, addresses, routes }) ??
      this.kernel.findSysctlDrift(network.enableIpv4 ? { [`net/ipv4/conf/${name}/route_localnet`]: '1' } : {})
    )
  }

  private makePair(endpoint: Endpoint, bridge: number, options: BridgeOptions, sandbox: OpenSandbox): void {
    const { links } = this.kernel
    const existing = links.find(endpoint.hostLink)
    if (existing?.master !== bridge || !sandbox.links.find(endpoint.interfaceName)) {
      const batch = new LinkBatch()
      if (existing) batch.deleteLink(existing.index)
      const peer = {
        name: endpoint.interfaceName,
        netnsFd: sandbox.netns.fd,
        mac: endpoint.macAddress,
        mtu: options.mtu,
      }
      // Set a MAC address, because udev would later replace a random one by a persistent one.
      const mac = macOfHex(endpoint.endpointId, '06:42')
      links.apply(
        batch.addLink({ name: endpoint.hostLink, master: bridge, mtu: options.mtu, mac }, { kind: 'veth', peer }),
      )
    }
    const link = links.find(endpoint.hostLink)
    if (!link) throw new StatusError('internal', `the interface ${endpoint.hostLink} vanished while it was made`)
    this.bringPortUp(link.index, options)
  }

  private bringPortUp(index: number, options: BridgeOptions): void {
    const port = {
      // Isolate containers by the bridge itself: rules of the host see these frames only with br_netfilter.
      isolated: !options.icc,
      // With br_netfilter, a container's connection to its own published port is redirected on the bridge, and must
      // leave by the port that it came from. Otherwise, broadcasts need not come back.
      hairpin: this.kernel.run(() => bridgeFilterParameters.some((name) => readSysctl(name) === '1')),
    }
    this.kernel.links.apply(
      new LinkBatch().setBridgePort(index, port).setLink(index, { linkLocalIpv6: false, up: true }),
    )
  }

  private makeDevice(network: StoredNetwork, options: BridgeOptions): void {
    const { links } = this.kernel
    let bridge = links.find(options.device)
    if (bridge && bridge.kind !== 'bridge') {
      throw conflict(
        `cannot make network ${network.name}: a device ${options.device} exists and is not a bridge; choose another name`,
      )
    }
    if (!bridge) {
      // A bridge without a MAC address of its own uses one of its ports', which changes as they come and go.
      const settings = { name: options.device, mtu: options.mtu, mac: macOfHex(digitsOf(network)) }
      links.apply(new LinkBatch().addLink(settings, { kind: 'bridge', multicastSnooping: false }))
      bridge = links.find(options.device)
      if (!bridge) throw new StatusError('internal', `the bridge ${options.device} vanished while it was made`)
    }
    const { index } = bridge
    const wanted = gatewaysOf(network, options)
    const batch = new LinkBatch()
    if (!network.adoptedDevice) {
      const keep = new Set(wanted.map((one) => `${one.address}/${one.prefixLength}`))
      const stale = links
        .addresses()
        .filter(
          (one) =>
            one.index === index && !one.address.startsWith('fe80:') && !keep.has(`${one.address}/${one.prefixLength}`),
        )
      for (const address of stale) batch.deleteAddress(address)
    }
    this.kernel.run(() => {
      // No container may become the host's router.
      if (network.enableIpv6 || !network.adoptedDevice)
        writeSysctlIfPresent(`net/ipv6/conf/${options.device}/accept_ra`, '0')
      if (network.enableIpv6) writeSysctlIfPresent(`net/ipv6/conf/${options.device}/accept_dad`, '0')
    })
    if (!network.enableIpv6 || !isAddressed(options, 6)) batch.setLink(index, { linkLocalIpv6: false })
    // The host must not answer there for its addresses on other interfaces either.
    if (!isAddressed(options, 4) && !network.adoptedDevice)
      this.kernel.run(() => writeSysctl(`net/ipv4/conf/${options.device}/arp_ignore`, '8'))
    for (const address of wanted) batch.addAddress({ ...address, index })
    batch.setLink(index, { up: true })
    if (network.enableIpv6) batch.setRoute(loopbackAnswers(index))
    links.apply(batch)
    // Allow answers from containers to 127.0.0.1, for ports published on it.
    if (network.enableIpv4) this.kernel.run(() => writeSysctl(`net/ipv4/conf/${options.device}/route_localnet`, '1'))
  }
}

function isAddressed({ isolated, inhibitIpv4 }: BridgeOptions, family: Family): boolean {
  return !isolated.includes(family) && !(family === 4 && inhibitIpv4)
}

/** The bridge's own addresses. */
function gatewaysOf(network: StoredNetwork, options: BridgeOptions): Omit<Address, 'index'>[] {
  return network.ipam.config
    .filter(({ subnet }) => isAddressed(options, familyOf(subnet)))
    .map(({ gateway, subnet }) => ({ address: gateway, prefixLength: prefixLengthOf(subnet) }))
}

/**
 * A route that lets answers to ::1 come in by this device, for ports published there. The kernel accepts packets to ::1
 * only where a route allows it, and never from other hosts.
 */
export function loopbackAnswers(index: number): Route {
  // Each device, `lo` included, has its own metric for this route: equal routes would replace each other.
  return { family: 6, destination: '::1/128', index, table: localTable, local: true, metric: 2_000 + index }
}

/** RT_TABLE_LOCAL. */
const localTable = 255

/** Host ends of veth pairs: `skv` and 12 digits of the endpoint's id. */
export const hostLinkPrefix = 'skv'

const bridgeFilterParameters = ['net/bridge/bridge-nf-call-iptables', 'net/bridge/bridge-nf-call-ip6tables']

/** A network in the form that the host's table needs. */
export function tableNetwork(network: StoredNetwork, options: BridgeOptions): TableNetwork {
  return {
    bridge: options.device,
    ...(network.adoptedDevice && { isAdopted: true }),
    subnets: network.ipam.config.map((config) => config.subnet),
    internal: network.internal,
    icc: options.icc,
    masquerade: options.masquerade,
    unprotected: options.unprotected,
    sourceIps: options.sourceIps,
  }
}

/** The ids of the swarm's networks are not hexadecimal. */
function digitsOf({ id, scope }: StoredNetwork): string {
  return scope === 'swarm' ? Buffer.from(id.slice(-4)).toString('hex') : id
}
