import { familyOf } from '#base/ip-family.js'
import { LinkBatch } from '#engine/kernel/link.js'
import type { Address, Route } from '#engine/kernel/netlink-route.js'
import { readSysctl, writeSysctl, writeSysctlIfPresent } from '#engine/kernel/sysctl.js'
import { loopbackAnswers } from '#engine/network/drivers/bridge/bridge-driver.js'
import type { StoredNetwork } from '#engine/network/endpoint.js'
import type { Family } from '#engine/network/types.js'
import type { HostKernel } from '#engine/network/host-kernel.js'
import { hostAddresses, macOfNode, type DataPath } from '#engine/network/drivers/overlay/data-path.js'
import type { OverlayDriver } from '#engine/network/drivers/overlay/overlay-driver.js'
import type { ExpectedDevice } from '#engine/network/namespace-state.js'
import { linkLocalAddressOfNode } from './node-address.js'
import { ingressDevice, ingressMark } from '#engine/network/firewall/ingress-marks.js'

/** RT_TABLE_DEFAULT, which is used after the main table. */
const defaultTable = 253
const families = [4, 6] as const
const sysctls = {
  // Answers to connections from 127.0.0.1 come back by this device.
  [`net/ipv4/conf/${ingressDevice}/route_localnet`]: '1',
  [`net/ipv4/conf/${ingressDevice}/rp_filter`]: '2',
}
const ruleOf = (family: 4 | 6) =>
  ({ family, mark: ingressMark, mask: ingressMark, table: ingressMark, priority: 90 }) as const

/** The host's own device on the ingress network. Packets leave by it with the client's address. */
export class IngressDevice {
  private plugged: { networkId: string; mac: string; ipv4: string | undefined } | undefined
  /** What the kernel has to keep. */
  private expected: { device: ExpectedDevice; families: Family[] } | undefined

  constructor(
    private readonly kernel: HostKernel,
    private readonly driver: OverlayDriver,
  ) {}

  get isPlugged(): boolean {
    return this.plugged !== undefined
  }

  /** The families that the host must forward for it. */
  get families(): readonly Family[] {
    return this.expected?.families ?? []
  }

  isPluggedInto(networkId: string): boolean {
    return this.plugged?.networkId === networkId
  }

  /** The device's IPv4 address. Without one it would accept no packets, so it has a copy of one of the host's. */
  get ipv4(): string | undefined {
    return this.plugged?.ipv4
  }

  /** Creates the device, or updates an existing one. */
  plug(network: StoredNetwork, dataPath: DataPath): void {
    const { kernel } = this
    const address = dataPath.publicAddress ?? dataPath.address
    const [mac, linkLocal, ipv4] = [macOfNode(address), linkLocalAddressOfNode(address), this.chooseIpv4(dataPath)]
    this.driver.plugHost(network, {
      name: ingressDevice,
      mac,
      addresses: [...new Set([address, linkLocal])],
    })
    this.plugged = { networkId: network.id, mac, ipv4 }
    const device = kernel.links.find(ingressDevice)
    const index = device?.index ?? 0
    const ipv6 = kernel.run(() => {
      for (const [name, value] of Object.entries(sysctls)) writeSysctl(name, value)
      writeSysctlIfPresent(`net/ipv6/conf/${ingressDevice}/accept_ra`, '0')
      // Without IPv6 on the host, the rest is not needed.
      return network.enableIpv6 && readSysctl(`net/ipv6/conf/${ingressDevice}/disable_ipv6`) === '0'
    })
    const batch = new LinkBatch().setLink(index, { linkLocalIpv6: false })
    if (device?.mac !== mac) batch.setLink(index, { mac })
    for (const old of this.addresses()) if (old.address !== ipv4 && old.address !== linkLocal) batch.deleteAddress(old)
    const addresses: Address[] = ipv4 === undefined ? [] : [{ index, address: ipv4, prefixLength: 32 }]
    if (ipv6) addresses.push({ index, address: linkLocal, prefixLength: 64 })
    kernel.restoreAddressRoutes(ingressDevice, addresses)
    for (const own of addresses) batch.addAddress(own)
    batch.setLink(index, { up: true })
    const routes: Route[] = ipv6 ? [loopbackAnswers(index)] : []
    for (const { subnet } of network.ipam.config) {
      const family = familyOf(subnet)
      if (family === 6 && !ipv6) continue
      const route = {
        family,
        destination: subnet,
        index,
        ...(family === 4 && ipv4 !== undefined && { source: ipv4 }),
      } as const
      routes.push({ ...route, table: ingressMark })
      // A route of last resort: without another one to the subnet, reverse path filtering would drop answers.
      routes.push({ ...route, table: defaultTable })
    }
    for (const route of routes) batch.setRoute(route)
    kernel.links.apply(batch)
    this.expected = { device: { name: ingressDevice, mac, addresses, routes }, families: ipv6 ? [4, 6] : [4] }
    kernel.ensureRules(this.families.map(ruleOf))
  }

  findDrift(dataPath: DataPath): string | undefined {
    if (this.isOutdated(dataPath) || this.listLostAddresses(dataPath).length > 0)
      return "the host's address has changed"
    if (!this.expected) return undefined
    const present = this.kernel.state.read()
    return (
      present.findDeviceDrift(this.expected.device) ??
      present.findRuleDrift(this.families.map(ruleOf)) ??
      this.kernel.findSysctlDrift(sysctls)
    )
  }

  /** Whether the device was plugged for other addresses than the host has now. */
  private isOutdated(dataPath: DataPath): boolean {
    const { plugged } = this
    if (!plugged) return false
    return (
      plugged.mac !== macOfNode(dataPath.publicAddress ?? dataPath.address) ||
      plugged.ipv4 !== this.chooseIpv4(dataPath)
    )
  }

  /** Removes the copy of an address that the host has lost, or the host would answer ARP for another machine. */
  dropLostAddress(dataPath: DataPath): void {
    for (const copy of this.listLostAddresses(dataPath)) this.kernel.links.apply(new LinkBatch().deleteAddress(copy))
  }

  private listLostAddresses(dataPath: DataPath): Address[] {
    return this.addresses().filter(({ address }) => !address.includes(':') && address !== this.chooseIpv4(dataPath))
  }

  private addresses(): Address[] {
    const index = this.kernel.links.find(ingressDevice)?.index
    return index === undefined ? [] : this.kernel.links.addresses().filter((one) => one.index === index)
  }

  /** The data path's address, else an IPv4 address of its device, else of any other except loopback. */
  private chooseIpv4({ address }: DataPath): string | undefined {
    const addresses = hostAddresses(this.kernel.links)
    const isOwn = this.kernel.isOutside(address) || addresses.some((one) => one.address === address)
    if (isOwn && !address.includes(':')) return address
    const device = addresses.find((one) => one.address === address)?.index
    const ipv4 = addresses.filter((one) => !one.address.includes(':') && !one.address.startsWith('127.'))
    return (ipv4.find(({ index }) => index === device) ?? ipv4[0])?.address
  }

  unplug(): void {
    const batch = new LinkBatch()
    for (const family of families)
      if (family === 4 || this.kernel.run(() => readSysctl('net/ipv6/conf/all/forwarding')) !== undefined)
        batch.deleteRule(ruleOf(family))
    this.kernel.links.apply(batch)
    if (this.plugged) this.driver.unplugHost(this.plugged.networkId)
    this.plugged = this.expected = undefined
  }
}
