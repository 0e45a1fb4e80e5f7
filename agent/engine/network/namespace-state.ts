import { familyOf } from '#base/ip-family.js'
import { parseSubnet, prefixText } from '#model/networks/subnet.js'
import { canonicalAddress } from '../kernel/address-bytes.js'
import type { Links } from '../kernel/link.js'
import type { Address, Link, Route, Rule } from '../kernel/netlink-route.js'
import { RouteChanges, type RouteObjects } from '../kernel/route-changes.js'

/** A device that has to exist and be up, with what depends on it. */
export interface ExpectedDevice {
  name: string
  mac?: string
  /** The name of the bridge whose port it is. */
  bridge?: string
  addresses?: readonly Omit<Address, 'index'>[]
  routes?: readonly Omit<Route, 'index'>[]
}

/** RT_TABLE_MAIN and RT_TABLE_LOCAL. */
const mainTable = 254
const localTable = 255
/** RTN_UNICAST. */
const unicast = 1
/** VPNs replace a default route by two halves, and 2000::/3 is all of IPv6's internet. */
const defaultRouteLengthMax = 3

/** The actual state of a network namespace. Each list is read from the kernel once, when it is first needed. */
export class NamespaceSnapshot {
  private devicesByName: Map<string, Link> | undefined
  private addressList: readonly Address[] | undefined
  private routeList: readonly Route[] | undefined
  private addressKeys: Set<string> | undefined
  private routeKeys: Set<string> | undefined
  private familiesWithDefault: Set<4 | 6> | undefined
  private rules: Set<string> | undefined

  constructor(private readonly links: Links) {}

  get devices(): ReadonlyMap<string, Link> {
    return (this.devicesByName ??= new Map(this.links.list().map((link) => [link.name, link])))
  }

  get addresses(): readonly Address[] {
    return (this.addressList ??= this.links.addresses())
  }

  /** The routes of all routing tables. */
  get routes(): readonly Route[] {
    return (this.routeList ??= this.links.routes())
  }

  /** Describes the first difference. Additions of other programs are none. */
  findDeviceDrift({ name, mac, bridge, addresses = [], routes = [] }: ExpectedDevice): string | undefined {
    const link = this.devices.get(name)
    if (!link) return `device ${name} is missing`
    if (!link.up) return `device ${name} is down`
    if (mac !== undefined && link.mac !== mac) return `device ${name} has another MAC address`
    if (bridge !== undefined && link.master !== this.devices.get(bridge)?.index)
      return `device ${name} is not a port of ${bridge}`
    const { index } = link
    const address = addresses.find((one) => !this.hasAddress({ ...one, index }))
    if (address) return `device ${name} lacks the address ${address.address}`
    return (
      this.findAddressRouteDrift(link, addresses) ?? this.findRouteDrift(routes.map((route) => ({ ...route, index })))
    )
  }

  /** Compares the routes that the kernel adds with an address: to its subnet, and for IPv4 to the address itself. */
  findAddressRouteDrift({ index, master }: Link, addresses: readonly Omit<Address, 'index'>[]): string | undefined {
    // A device in a VRF has them in another table.
    if (master !== 0) return undefined
    const routes: Route[] = []
    for (const { address, prefixLength } of addresses) {
      const family = familyOf(address)
      if (family === 4) routes.push({ family, index, destination: `${address}/32`, table: localTable })
      if (prefixLength < (family === 4 ? 32 : 128))
        routes.push({ family, index, destination: prefixText(parseSubnet(`${address}/${prefixLength}`)) })
    }
    return this.findRouteDrift(routes)
  }

  findRouteDrift(routes: readonly Route[]): string | undefined {
    const missing = routes.find((route) => !this.hasRoute(route))
    return missing && `the route to ${missing.destination} is missing from table ${missing.table ?? 'main'}`
  }

  findRuleDrift(rules: readonly Rule[]): string | undefined {
    const missing = rules.find((rule) => !this.hasRule(rule))
    return missing && `the IPv${missing.family} routing rule with priority ${missing.priority} is missing`
  }

  private hasRoute(route: Route): boolean {
    return (this.routeKeys ??= new Set(this.routes.map(routeKey))).has(routeKey(route))
  }

  /** Whether any table has a route of this family to the internet. */
  hasDefaultRoute(family: 4 | 6): boolean {
    const isDefault = ({ type, destination }: Route): boolean =>
      type === unicast && Number(destination.split('/')[1]) <= defaultRouteLengthMax
    return (this.familiesWithDefault ??= new Set(this.routes.filter(isDefault).map((one) => one.family))).has(family)
  }

  hasRule(rule: Rule): boolean {
    return (this.rules ??= new Set(this.links.rules().map(ruleKey))).has(ruleKey(rule))
  }

  private hasAddress(address: Address): boolean {
    return (this.addressKeys ??= new Set(this.addresses.map(addressKey))).has(addressKey(address))
  }
}

/** Keeps a namespace's snapshot until the kernel reports a change, so that checks read nothing at rest. */
export class NamespaceState {
  private readonly changes: RouteChanges
  private snapshot: NamespaceSnapshot | undefined

  /** The thread must be in the namespace of `links`. */
  constructor(
    private readonly links: Links,
    watched: readonly RouteObjects[] = ['links', 'addresses', 'routes', 'rules'],
  ) {
    this.changes = new RouteChanges(watched)
  }

  /** Returns the same object for as long as nothing has changed. */
  read(): NamespaceSnapshot {
    if (this.changes.poll()) this.snapshot = undefined
    return (this.snapshot ??= new NamespaceSnapshot(this.links))
  }

  close(): void {
    this.changes.close()
  }
}

function addressKey({ index, address, prefixLength }: Address): string {
  return `${index} ${canonicalAddress(address)}/${prefixLength}`
}

function routeKey({ table = mainTable, destination, index = 0, gateway = '' }: Route): string {
  const [address = '', prefixLength = ''] = destination.split('/')
  return `${table} ${canonicalAddress(address)}/${prefixLength} ${index} ${gateway}`
}

function ruleKey({ family, priority, table, mark = 0, source = '', uid = -1 }: Rule): string {
  return `${family} ${priority} ${table} ${mark} ${source} ${uid}`
}
