import { internal, kindOf, unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { LinkBatch } from '../../../kernel/link.js'
import { Netns } from '../../../kernel/netns.js'
import { UnknownMethodError } from '../../../plugin-protocol/plugin-client.js'
import type { Plugins } from '../../../plugin-protocol/plugins.js'
import { familyOf } from '#base/ip-family.js'
import type { CreatedEndpoint, NetworkDriver, NewNetworkFacts, OpenSandbox } from '../../driver.js'
import { addressesOf } from '../../endpoint.js'
import type { Endpoint, StoredNetwork } from '../../endpoint.js'
import type { HostKernel } from '../../host-kernel.js'
import { switchIpv6 } from '../../interface-ipv6.js'
import type { ExposedPort, Family, NetworkSpec, PortBinding } from '../../types.js'
import { readInterface, readJoin, readScope } from './answers.js'
import { addressData, optionsOf } from './network-requests.js'

const interfaceName = 'NetworkDriver'
const callTimeoutMs = 10_000
/** A plugin may ask other systems for a network or an endpoint, such as a DHCP server. */
const allocationTimeoutMs = 30_000

/** Keys of the options that plugins get (libnetwork's `netlabel`). */
const label = {
  exposedPorts: 'com.docker.network.endpoint.exposedports',
  portMap: 'com.docker.network.portmap',
} as const
const protocolNumbers = { tcp: 6, udp: 17, sctp: 132 } as const
/** DiscoveryType of libnetwork. */
const nodeDiscovery = 1

export interface PluginDriverDeps {
  plugins: Plugins
  kernel: HostKernel
  log: Logger
}

/**
 * Networks of a plugin, with the protocol of libnetwork's remote drivers. The plugin creates a device on the host for
 * each endpoint. This driver moves it into the container and back, and sets its addresses and routes.
 */
export class PluginDriver implements NetworkDriver {
  readonly hasAddresses = true
  readonly choosesMacs = true
  /** Endpoints that the plugin was told to have left their container, and whether it answered. */
  private readonly left = new Map<string, boolean>()

  constructor(
    readonly name: string,
    private readonly deps: PluginDriverDeps,
  ) {}

  validate(): void {
    // The plugin itself checks its options when it gets the network.
  }

  deviceNames(_network: StoredNetwork, endpointId: string): { containerPrefix: string; host: string } {
    return { containerPrefix: 'eth', host: `skp${endpointId.slice(0, 12)}` }
  }

  async examine(spec: NetworkSpec): Promise<NewNetworkFacts> {
    const capabilities = await this.call('GetCapabilities', {})
    const { ConnectivityScope: reach, GwAllocChecker: checks } = capabilities
    const scope = readScope(this.name, capabilities)
    const skipped: Family[] = []
    if (checks === true) {
      const { SkipIPv4, SkipIPv6 } = await this.call('GwAllocCheck', { Options: optionsOf(spec) })
      if (SkipIPv4 === true) skipped.push(4)
      if (SkipIPv6 === true) skipped.push(6)
    }
    return { scope, acrossHosts: (reach || scope) === 'global', withoutGateway: skipped }
  }

  /** Whether its networks connect containers of several hosts. False if it does not answer. */
  async connectsHosts(): Promise<boolean> {
    const { Scope, ConnectivityScope } = await this.call('GetCapabilities', {}).catch(() => ({}) as never)
    return (ConnectivityScope || Scope) === 'global'
  }

  async registerNetwork(network: StoredNetwork): Promise<void> {
    const request = {
      NetworkID: network.id,
      Options: optionsOf(network),
      IPv4Data: addressData(network, 4),
      IPv6Data: addressData(network, 6),
    }
    try {
      await this.call('CreateNetwork', request, allocationTimeoutMs)
    } catch (thrown) {
      // It may have made the network after all. It does not answer, so do not wait for it again.
      if (kindOf(thrown) === 'unavailable') void this.notify('DeleteNetwork', { NetworkID: network.id })
      throw thrown
    }
  }

  createNetwork(): void {
    // Plugins keep their networks themselves.
  }

  /** Throws `unavailable` if the plugin does not answer. A refusal is logged, as in Docker. */
  async removeNetwork(network: StoredNetwork): Promise<void> {
    try {
      await this.call('DeleteNetwork', { NetworkID: network.id })
    } catch (err) {
      if (kindOf(err) === 'unavailable') throw err
      this.deps.log.warn('a plugin could not delete a network', { plugin: this.name, network: network.name, err })
    }
  }

  async createEndpoint(
    network: StoredNetwork,
    endpoint: Endpoint,
    { sandboxPath, exposedPorts, nameFor }: CreatedEndpoint,
  ): Promise<Endpoint> {
    const ids = idsOf(endpoint)
    const addresses = {
      Address: withLength(endpoint.ipv4Address, endpoint.ipv4PrefixLength),
      AddressIPv6: withLength(endpoint.ipv6Address, endpoint.ipv6PrefixLength),
      MacAddress: endpoint.macAddress,
    }
    const ports = { [label.exposedPorts]: exposedPorts.map(encodePort) }
    let created = false
    try {
      const answer = await this.call(
        'CreateEndpoint',
        { ...ids, Interface: addresses, Options: { ...endpoint.driverOptions, ...ports } },
        allocationTimeoutMs,
      )
      created = true
      const { ipv4, ipv6, mac } = readInterface(this.name, answer['Interface'], addresses)
      const joined = await this.call('Join', { ...ids, SandboxKey: sandboxPath, Options: ports }, allocationTimeoutMs)
      const { device, ipv4Gateway, ipv6Gateway, routes, disableGatewayService } = readJoin(this.name, joined)
      const link = device && this.deps.kernel.links.find(device.name)
      if (device && !link)
        throw internal(`plugin ${this.name} names the device ${device.name}, which this host does not have`)
      const hasRoute =
        ipv4Gateway !== '' || ipv6Gateway !== '' || routes.some(({ destination }) => isDefault(destination))
      return {
        ...endpoint,
        ...(ipv4 && { ipv4Address: ipv4.address, ipv4PrefixLength: ipv4.prefixLength }),
        ...(ipv6 && { ipv6Address: ipv6.address, ipv6PrefixLength: ipv6.prefixLength }),
        macAddress: endpoint.macAddress || (mac ?? link?.mac ?? ''),
        ipv4Gateway,
        ipv6Gateway,
        interfaceName: device ? nameFor(device.prefix) : '',
        exposedPorts: [...exposedPorts],
        plugin: {
          ...(device && { device: device.name }),
          routes,
          needsGateway: !network.internal && !disableGatewayService && !hasRoute,
        },
      }
    } catch (thrown) {
      const silent = kindOf(thrown) === 'unavailable'
      // A refused endpoint does not exist.
      const undone = created || silent ? this.undo(endpoint, created) : undefined
      if (!silent) await undone
      throw thrown
    }
  }

  join(network: StoredNetwork, endpoint: Endpoint, sandbox: OpenSandbox): void {
    const { device, routes = [] } = endpoint.plugin ?? {}
    if (device === undefined) return
    if (!sandbox.links.find(endpoint.interfaceName)) this.moveIn(device, endpoint, sandbox)
    const link = sandbox.links.find(endpoint.interfaceName)
    if (!link)
      throw internal(`network ${network.name}: the interface ${endpoint.interfaceName} vanished from the container`)
    const { index } = link
    switchIpv6(sandbox, endpoint.interfaceName, endpoint.ipv6Address !== '')
    const batch = new LinkBatch()
    if (endpoint.macAddress !== '' && endpoint.macAddress !== link.mac)
      batch.setLink(index, { mac: endpoint.macAddress })
    for (const [address, prefixLength] of addressesOf(endpoint)) batch.addAddress({ index, address, prefixLength })
    batch.setLink(index, { up: true })
    // Gateways may only be reachable by the routes without one.
    for (const { destination, gateway } of [...routes].sort(
      (a, b) => Number(a.gateway !== undefined) - Number(b.gateway !== undefined),
    )) {
      const family = familyOf(destination)
      batch.setRoute({ family, destination, ...(gateway !== undefined && { gateway }), index })
    }
    sandbox.links.apply(batch)
  }

  /** With `bindings`, the endpoint has the container's default route, and publishes its ports. Otherwise no more. */
  async setExternalConnectivity(endpoint: Endpoint, bindings: readonly PortBinding[] | undefined): Promise<void> {
    try {
      if (bindings === undefined) await this.call('RevokeExternalConnectivity', idsOf(endpoint))
      else {
        const options = {
          [label.exposedPorts]: (endpoint.exposedPorts ?? []).map(encodePort),
          [label.portMap]: bindings.map(encodeBinding),
        }
        await this.call('ProgramExternalConnectivity', { ...idsOf(endpoint), Options: options })
      }
    } catch (thrown) {
      // Plugins need not have these methods.
      if (!(thrown instanceof UnknownMethodError)) throw thrown
    }
  }

  async beforeLeave(endpoint: Endpoint): Promise<void> {
    if (this.left.has(endpoint.endpointId)) return
    this.left.set(endpoint.endpointId, true)
    const answered =
      (!endpoint.plugin?.leads || (await this.notify('RevokeExternalConnectivity', idsOf(endpoint)))) &&
      (await this.notify('Leave', idsOf(endpoint)))
    this.left.set(endpoint.endpointId, answered)
  }

  /** Gives the device back to the host, where the plugin looks for it. */
  release(endpoint: Endpoint, sandbox: OpenSandbox): void {
    const device = endpoint.plugin?.device
    const link = device === undefined ? undefined : sandbox.links.find(endpoint.interfaceName)
    if (device === undefined || !link) return
    const { kernel } = this.deps
    using host = kernel.run(() => Netns.current())
    sandbox.links.apply(
      new LinkBatch()
        .setLink(link.index, { up: false })
        .setLink(link.index, { name: endpoint.hostLink })
        .setLink(link.index, { netnsFd: host.fd }),
    )
    const back = kernel.links.find(endpoint.hostLink)
    if (back) kernel.links.apply(new LinkBatch().setLink(back.index, { name: device }))
  }

  async leave(
    network: StoredNetwork,
    endpoint: Endpoint,
    inSandbox: (act: (sandbox: OpenSandbox) => void) => void,
  ): Promise<void> {
    await this.beforeLeave(endpoint)
    inSandbox((sandbox) => this.release(endpoint, sandbox))
    await this.cleanUpEndpoint(network, endpoint)
  }

  /** Throws `unavailable` if the plugin does not answer. A refusal is logged. */
  async cleanUpEndpoint(_network: StoredNetwork, endpoint: Endpoint): Promise<void> {
    await this.beforeLeave(endpoint)
    const answers = this.left.get(endpoint.endpointId)
    this.left.delete(endpoint.endpointId)
    if (answers === false) throw unavailable(`plugin ${this.name} does not answer`)
    try {
      await this.call('DeleteEndpoint', idsOf(endpoint))
    } catch (err) {
      if (kindOf(err) === 'unavailable') throw err
      this.deps.log.warn('a plugin could not delete an endpoint', { plugin: this.name, err })
    }
  }

  /** Tells the plugin this node's address in its swarm, as long as it is in one. */
  async discover(address: string, isNew: boolean): Promise<void> {
    const node = { Address: address, BindAddress: address, Self: true }
    await this.notify(isNew ? 'DiscoverNew' : 'DiscoverDelete', { DiscoveryType: nodeDiscovery, DiscoveryData: node })
  }

  private async undo(endpoint: Endpoint, joined: boolean): Promise<void> {
    if (joined) await this.notify('Leave', idsOf(endpoint))
    await this.notify('DeleteEndpoint', idsOf(endpoint))
  }

  private moveIn(device: string, endpoint: Endpoint, sandbox: OpenSandbox): void {
    const { links } = this.deps.kernel
    // The daemon may have died after it renamed the device.
    const link = links.find(device) ?? links.find(endpoint.hostLink)
    if (!link) throw internal(`the device ${device} of plugin ${this.name} is gone: restart the container`)
    // The container may have an interface with the name that the plugin chose. This one is nobody else's.
    links.apply(
      new LinkBatch()
        .setLink(link.index, { up: false })
        .setLink(link.index, { name: endpoint.hostLink })
        .setLink(link.index, { netnsFd: sandbox.netns.fd }),
    )
    const moved = sandbox.links.find(endpoint.hostLink)
    if (moved) sandbox.links.apply(new LinkBatch().setLink(moved.index, { name: endpoint.interfaceName }))
  }

  private call(method: string, body: unknown, timeoutMs = callTimeoutMs): Promise<Record<string, unknown>> {
    return this.deps.plugins.call(this.name, interfaceName, method, body, timeoutMs)
  }

  /** Calls a method whose failure changes nothing here. False if the plugin does not answer. */
  private async notify(method: string, body: unknown): Promise<boolean> {
    try {
      await this.call(method, body)
      return true
    } catch (err) {
      if (!(err instanceof UnknownMethodError))
        this.deps.log.warn(`a network plugin failed at ${method}`, { plugin: this.name, err })
      return kindOf(err) !== 'unavailable'
    }
  }
}

const idsOf = ({ networkId, endpointId }: Endpoint) => ({ NetworkID: networkId, EndpointID: endpointId })
const withLength = (address: string, length: number): string => (address === '' ? '' : `${address}/${length}`)
const isDefault = (destination: string): boolean => destination === '0.0.0.0/0' || destination === '::/0'

const encodePort = ({ protocol, containerPort }: ExposedPort) => ({
  Proto: protocolNumbers[protocol],
  Port: containerPort,
})

function encodeBinding({ protocol, containerPort, hostIp = '', hostPort = '' }: PortBinding) {
  const [first = 0, last = first] = hostPort.split('-').map(Number)
  return {
    Proto: protocolNumbers[protocol],
    IP: '',
    Port: containerPort,
    HostIP: hostIp,
    HostPort: first,
    HostPortEnd: last,
  }
}
