import { existsSync } from 'node:fs'
import { Sequencer } from '#base/sequencer.js'
import { NetlinkProtocol, NetlinkSocket } from './netlink-socket.js'
import { MessageFlag } from './netlink-message.js'
import {
  addressBody,
  addressDumpBody,
  AddressFamily,
  bridgePortBody,
  decodeAddress,
  decodeLink,
  decodeNeighbour,
  decodeRoute,
  decodeRule,
  decodeProxiedAddress,
  linkReferenceBody,
  neighbourBody,
  neighbourDumpBody,
  newLinkBody,
  proxiedAddressBody,
  proxiedAddressDumpBody,
  routeBody,
  routeDumpBody,
  RouteType,
  ruleBody,
  setLinkBody,
  vxlanSourceBody,
} from './netlink-route.js'
import type { NetlinkRequest } from './netlink-socket.js'
import type {
  Address,
  BridgePortSettings,
  Link,
  LinkKind,
  LinkSettings,
  Neighbour,
  ProxiedAddress,
  Route,
  Rule,
} from './netlink-route.js'

/**
 * Links, addresses, routes and neighbours of one network namespace, through rtnetlink. Everything is synchronous and
 * takes microseconds, except that deleting a veth pair waits for the kernel's grace period (tens of milliseconds). To
 * avoid that, delete the namespace, or use `LinkRemover`.
 */

const { create, exclusive, replace, append } = MessageFlag

/**
 * Changes that the kernel applies in order, in one request. They can be repeated: creating what exists, and deleting
 * what is gone, changes nothing.
 */
export class LinkBatch {
  readonly requests: NetlinkRequest[] = []

  addLink(settings: LinkSettings & { name: string }, kind: LinkKind): this {
    return this.push(
      `add ${kind.kind} ${settings.name}`,
      RouteType.newLink,
      create | exclusive,
      newLinkBody(settings, kind),
    )
  }
  setLink(index: number, settings: LinkSettings): this {
    const { linkLocalIpv6, ...others } = settings
    // A kernel without IPv6 refuses this, and so does a link with an MTU below IPv6's 1280 bytes.
    if (linkLocalIpv6 !== undefined) {
      this.push(`change addresses of link ${index}`, RouteType.newLink, 0, setLinkBody(index, { linkLocalIpv6 }), [
        'EAFNOSUPPORT',
      ])
    }
    return Object.keys(others).length > 0
      ? this.push(`change link ${index}`, RouteType.newLink, 0, setLinkBody(index, others))
      : this
  }
  /** The address must have the family of the one before. */
  setVxlanSource(index: number, address: string): this {
    return this.push(`send from ${address} on link ${index}`, RouteType.newLink, 0, vxlanSourceBody(index, address))
  }
  setBridgePort(index: number, port: BridgePortSettings): this {
    return this.push(`change bridge port ${index}`, RouteType.setLink, 0, bridgePortBody(index, port))
  }
  deleteLink(index: number): this {
    return this.push(`delete link ${index}`, RouteType.deleteLink, 0, linkReferenceBody({ index }), ['ENODEV'])
  }
  addAddress(address: Address): this {
    const what = `add address ${address.address}/${address.prefixLength}`
    return this.push(what, RouteType.newAddress, create | exclusive, addressBody(address), ['EEXIST'])
  }
  deleteAddress(address: Address): this {
    const what = `delete address ${address.address}/${address.prefixLength}`
    return this.push(what, RouteType.deleteAddress, 0, addressBody(address), ['EADDRNOTAVAIL', 'ENODEV'])
  }
  /** Adds a route, or replaces the one with the same destination and metric. */
  setRoute(route: Route): this {
    return this.push(`add route to ${route.destination}`, RouteType.newRoute, create | replace, routeBody(route))
  }
  deleteRoute(route: Route): this {
    return this.push(`delete route to ${route.destination}`, RouteType.deleteRoute, 0, routeBody(route, true), [
      'ESRCH',
      'ENODEV',
    ])
  }
  /**
   * Adds a permanent ARP or neighbour entry, or a bridge forwarding entry. The all-zero MAC address may have several
   * forwarding entries.
   */
  setNeighbour(neighbour: Neighbour): this {
    const many = neighbour.bridge === 'self' && neighbour.mac === '00:00:00:00:00:00'
    const what = `add neighbour ${neighbour.address ?? ''} ${neighbour.mac}`
    return this.push(what, RouteType.newNeighbour, create | (many ? append : replace), neighbourBody(neighbour), [
      'EEXIST',
    ])
  }
  deleteNeighbour(neighbour: Neighbour): this {
    const what = `delete neighbour ${neighbour.address ?? ''} ${neighbour.mac}`
    return this.push(what, RouteType.deleteNeighbour, 0, neighbourBody(neighbour), ['ENOENT', 'ENODEV'])
  }
  /** Lets the host answer neighbour discovery for the address on this link. */
  addProxiedAddress(proxied: ProxiedAddress): this {
    return this.push(
      `answer for ${proxied.address}`,
      RouteType.newNeighbour,
      create | replace,
      proxiedAddressBody(proxied),
      ['EEXIST'],
    )
  }
  deleteProxiedAddress(proxied: ProxiedAddress): this {
    return this.push(
      `answer no more for ${proxied.address}`,
      RouteType.deleteNeighbour,
      0,
      proxiedAddressBody(proxied),
      ['ENOENT', 'ENODEV'],
    )
  }
  addRule(rule: Rule): this {
    return this.push(`add rule for table ${rule.table}`, RouteType.newRule, create | exclusive, ruleBody(rule), [
      'EEXIST',
    ])
  }
  deleteRule(rule: Rule): this {
    return this.push(`delete rule for table ${rule.table}`, RouteType.deleteRule, 0, ruleBody(rule), ['ENOENT'])
  }

  private push(
    what: string,
    type: number,
    flags: number,
    body: NetlinkRequest['body'],
    tolerate: readonly string[] = [],
  ): this {
    this.requests.push({ what, type, flags, body, tolerate })
    return this
  }
}

/** Whether the kernel has IPv6, which can be disabled when it is built or booted. */
export function hasIpv6(): boolean {
  return existsSync('/proc/sys/net/ipv6')
}

/** The network configuration of the namespace in which the thread opened this. */
export class Links implements Disposable {
  private constructor(private readonly socket: NetlinkSocket) {}

  static open(): Links {
    return new Links(NetlinkSocket.open(NetlinkProtocol.route))
  }

  /** Applies the batch. Throws `NetlinkError` for the first change that the kernel refused. */
  apply(batch: LinkBatch): void {
    this.socket.batch(batch.requests)
  }

  /** Undefined if there is no such link. */
  find(name: string): Link | undefined {
    return this.getLink(`find link ${name}`, { name })
  }
  findIndex(index: number): Link | undefined {
    return this.getLink(`find link ${index}`, { index })
  }

  list(): Link[] {
    return this.dump('list links', RouteType.getLink, linkReferenceBody({})).map(decodeLink)
  }
  addresses(): Address[] {
    return this.dump('list addresses', RouteType.getAddress, addressDumpBody).map(decodeAddress)
  }
  /** All routes of both families. */
  routes(): Route[] {
    return [AddressFamily.ipv4, AddressFamily.ipv6].flatMap((family) =>
      this.dump('list routes', RouteType.getRoute, routeDumpBody(family)).map(decodeRoute),
    )
  }
  /** The routing rules of all families. */
  rules(): Rule[] {
    return this.dump('list rules', RouteType.getRule, routeDumpBody(AddressFamily.any)).map(decodeRule)
  }
  neighbours(): (Neighbour & { state: number })[] {
    return [AddressFamily.ipv4, AddressFamily.ipv6].flatMap((family) =>
      this.dump('list neighbours', RouteType.getNeighbour, neighbourDumpBody(family)).map(decodeNeighbour),
    )
  }
  /** The IPv6 addresses for which this host answers neighbour discovery. */
  proxiedAddresses(): ProxiedAddress[] {
    return this.dump(
      'list addresses answered for',
      RouteType.getNeighbour,
      proxiedAddressDumpBody(AddressFamily.ipv6),
    ).map(decodeProxiedAddress)
  }
  /** Bridge and VXLAN forwarding entries. */
  forwardingEntries(): (Neighbour & { state: number })[] {
    return this.dump('list forwarding entries', RouteType.getNeighbour, neighbourDumpBody(AddressFamily.bridge)).map(
      decodeNeighbour,
    )
  }

  close(): void {
    this.socket.close()
  }
  [Symbol.dispose](): void {
    this.close()
  }

  private getLink(what: string, ref: { index?: number; name?: string }): Link | undefined {
    const answer = this.socket.get({ what, type: RouteType.getLink, flags: 0, body: linkReferenceBody(ref) })
    return answer && decodeLink(answer)
  }

  private dump(what: string, type: number, body: NetlinkRequest['body']) {
    return this.socket.dump({ what, type, flags: 0, body })
  }
}

/**
 * Deletes links of the namespace in which the thread opened this, one after another on another thread, because each
 * waits for the kernel's grace period.
 */
export class LinkRemover implements Disposable {
  private readonly socket = NetlinkSocket.open(NetlinkProtocol.route)
  private readonly requests = new Sequencer()

  /** Resolves when these links are gone. Missing ones are ignored. */
  remove(names: readonly string[]): Promise<void> {
    const requests = names.map((name) => ({
      what: `delete link ${name}`,
      type: RouteType.deleteLink,
      flags: 0,
      body: linkReferenceBody({ name }),
      tolerate: ['ENODEV'],
    }))
    return this.requests.run(() => this.socket.batchElsewhere(requests))
  }

  /** Resolves when these links are down. Missing ones are ignored. */
  setDown(names: readonly string[]): Promise<void> {
    const requests = names.map((name) => ({
      what: `set link ${name} down`,
      type: RouteType.setLink,
      flags: 0,
      body: setLinkBody(0, { name, up: false }),
      tolerate: ['ENODEV'],
    }))
    return this.requests.run(() => this.socket.batchElsewhere(requests))
  }

  [Symbol.dispose](): void {
    void this.requests.run(() => this.socket.close())
  }
}

/** Brings up `lo` in the thread's namespace, where it is always the first link. */
export function loopbackUp(): void {
  using links = Links.open()
  links.apply(new LinkBatch().setLink(1, { up: true }))
}
