import { isIP } from 'node:net'
import type { NetworkInterfaceInfo } from 'node:os'
import { invalid, StatusError } from '#base/errors.js'
import { defaults } from '#model/defaults.js'
import { besideIpv6, innerInterfaces } from '#model/networks/inner-interfaces.js'
import { containsAddress, parseSubnet } from '#model/networks/subnet.js'
import type { SwarmInitOptions } from '#api/swarm/backend.js'
import { ingressDevice } from '#engine/network/firewall/ingress-marks.js'
import type { OutsideNetwork } from '#engine/network/outside-network.js'
import type { ChosenState } from './state-file.js'

export type Interfaces = NodeJS.Dict<NetworkInterfaceInfo[]>

/** How a new node reaches the manager that it joins. */
export interface ManagerRoute {
  /** Undefined if the manager is given by a host name. */
  family: 4 | 6 | undefined
  /** The address from which this host sends to the manager. Undefined without a route. */
  source: string | undefined
}

/** The host of a daemon without root, whose own namespace does not have the host's addresses. */
export interface OutsideHost {
  interfaces: Interfaces
  network: OutsideNetwork
}

/** Parses `address[:port]`. The address may be the name of an interface, or an IPv6 address in brackets. */
export function splitAddress(text: string, defaultPort: number): { host: string; port: number } {
  const bracketed = /^\[([^\]]+)\](?::(\d+))?$/.exec(text)
  const plain = isIP(text) === 6 ? undefined : /^([^:]*)(?::(\d+))?$/.exec(text)
  const match = bracketed ?? plain
  if (!match && isIP(text) !== 6) throw invalid(`invalid address ${text}: address[:port] expected`)
  const port = match?.[2] === undefined ? defaultPort : Number(match[2])
  if (port < 0 || port > 65_535) throw invalid(`invalid port in address ${text}`)
  return { host: match ? (match[1] as string) : text, port }
}

/** host:port with brackets around IPv6. */
export function joinAddress(host: string, port: number): string {
  return isIP(host) === 6 ? `[${host}]:${port}` : `${host}:${port}`
}

/**
 * The address to listen on: `0.0.0.0:2377` by default, or an interface's address if its name is given. Throws
 * `invalid`.
 */
export function resolveListenAddress(text: string, interfaces: Interfaces): string {
  const { host, port } = splitAddress(text === '' ? `0.0.0.0:${defaults.remoteApiPort}` : text, defaults.remoteApiPort)
  return joinAddress(host === '' ? '0.0.0.0' : ipOf(host, interfaces, 'listen'), port)
}

/**
 * The address for other nodes. Without one, the listen address if it is a real one, or else the only address of this
 * host, or the one with the route to the manager. Throws `invalid` with Docker's text if nothing decides.
 */
export function resolveAdvertiseAddress(
  text: string,
  listenAddress: string,
  interfaces: Interfaces,
  route?: ManagerRoute,
): string {
  const listen = splitAddress(listenAddress, defaults.remoteApiPort)
  if (text !== '') {
    const { host, port } = splitAddress(text, listen.port)
    const ip = ipOf(host, interfaces, 'advertise')
    if (ip === '0.0.0.0' || ip === '::')
      throw invalid('advertise address must be a non-zero IP address or network interface (with optional port number)')
    return joinAddress(ip, port)
  }
  if (listen.host !== '0.0.0.0' && listen.host !== '::') return listenAddress
  return joinAddress(chooseOwnAddress(interfaces, route), listen.port)
}

/**
 * The data path address: the given one, or the advertised one, as in Docker. If that does not belong to this host, a
 * router translates it, and packets arrive at the advertised address, the listen address or the only other one. Throws
 * `invalid` with Docker's text.
 */
export function resolveDataPathAddress(
  text: string,
  advertiseAddress: string,
  listenAddress: string,
  interfaces: Interfaces,
): Pick<ChosenState, 'dataPathAddress' | 'publicDataPathAddress'> {
  const advertised = splitAddress(advertiseAddress, defaults.remoteApiPort).host
  const wanted = text === '' ? advertised : ipOf(text, interfaces, 'data path')
  if (wanted === '0.0.0.0' || wanted === '::')
    throw invalid('data path address must be a non-zero IP address or network interface (without a port number)')
  const isOwn = (ip: string): boolean => isIP(ip) === isIP(wanted) && interfaceWith(ip, interfaces) !== undefined
  if (isOwn(wanted)) return { dataPathAddress: wanted }
  const others = outsideAddresses(interfaces).flatMap(({ address }) => (isOwn(address) ? [address] : []))
  const listened = splitAddress(listenAddress, defaults.remoteApiPort).host
  const own = [advertised, listened].find(isOwn) ?? (others.length === 1 ? others[0] : undefined)
  if (own === undefined) {
    throw invalid(
      `must specify a listening address because the address to advertise is not recognized as a system address, and a system's IP address to use could not be uniquely identified: name the address of this host that ${wanted} leads to with --listen-addr`,
    )
  }
  return { dataPathAddress: own, publicDataPathAddress: wanted }
}

/** The name of the interface with this address. The device for published ports has only a copy of another's. */
export function interfaceWith(ip: string, interfaces: Interfaces): string | undefined {
  // Loopback has all of 127.0.0.0/8, and lists one address.
  const matches = ({ address }: NetworkInterfaceInfo): boolean =>
    address === ip || (address === '127.0.0.1' && ip.startsWith('127.'))
  return Object.keys(interfaces).find((name) => name !== ingressDevice && interfaces[name]?.some(matches))
}

/** Where a program on this host reaches a socket that listens on host:port. */
export function reachedLocallyAt(listenAddress: string): string {
  const { host, port } = splitAddress(listenAddress, defaults.remoteApiPort)
  // A socket for all IPv6 addresses accepts IPv4 too, and loopback may have no IPv6.
  return joinAddress(host === '0.0.0.0' || host === '::' ? '127.0.0.1' : host, port)
}

function ipOf(host: string, interfaces: Interfaces, what: string): string {
  if (isIP(host) !== 0) return host
  const addresses = (interfaces[host] ?? []).filter(({ scopeid }) => !scopeid)
  if (addresses.length === 0) {
    throw invalid(
      `${what} address must be a non-zero IP address or network interface (with optional port number): ${host} is neither`,
    )
  }
  const v4 = addresses.filter(({ family }) => family === 'IPv4')
  const chosen = v4.length > 0 ? v4 : addresses
  if (chosen.length > 1) {
    throw invalid(
      `interface ${host} has more than one ${v4.length > 0 ? 'IPv4' : 'IPv6'} address (${chosen.map(({ address }) => address).join(' and ')}): give the address itself`,
    )
  }
  return (chosen[0] as NetworkInterfaceInfo).address
}

/** Addresses by which others may reach this host. */
export function outsideAddresses(interfaces: Interfaces): { name: string; address: string }[] {
  return Object.entries(interfaces).flatMap(([name, infos = []]) =>
    innerInterfaces.test(name)
      ? []
      : infos.filter(({ internal, scopeid }) => !internal && !scopeid).map(({ address }) => ({ name, address })),
  )
}

function chooseOwnAddress(interfaces: Interfaces, route: ManagerRoute | undefined): string {
  const found = outsideAddresses(interfaces)
  const ofFamily = (family: number): typeof found => found.filter(({ address }) => isIP(address) === family)
  const hasIpv4 = ofFamily(4).some(({ address }) => !besideIpv6.test(address))
  // Overlay networks need one family on all nodes.
  const preferred = ofFamily(route?.family ?? (hasIpv4 ? 4 : 6))
  const [first, second] = preferred.length > 0 ? preferred : found
  if (!first) throw invalid("could not find the system's IP address - specify one with --advertise-addr")
  if (second) {
    const routed = route?.source === undefined ? undefined : findRoutedAddress(found, route.source)
    if (routed !== undefined) return routed
    const where = first.name === second.name ? `on interface ${first.name}` : `on different interfaces`
    throw new StatusError(
      'invalid',
      `could not choose an IP address to advertise since this system has multiple addresses ${where} (${first.address}${first.name === second.name ? '' : ` on ${first.name}`} and ${second.address}${first.name === second.name ? '' : ` on ${second.name}`}) - specify one with --advertise-addr`,
      { errorCode: 'several-addresses' },
    )
  }
  return first.address
}

/** The source of a route, or the lasting address that a temporary IPv6 one stands in for. */
function findRoutedAddress(found: readonly { address: string }[], source: string): string | undefined {
  const addresses = found.map(({ address }) => address)
  if (addresses.includes(source)) return source
  return isIP(source) === 6 ? addresses.find((one) => containsAddress(parseSubnet(`${source}/64`), one)) : undefined
}

/** Clients send 0.0.0.0 if the user names no address. A socket for all IPv6 addresses accepts IPv4 too. */
function widenForIpv6(listenAddress: string, advertiseAddress: string, interfaces: Interfaces): string {
  const { host, port } = splitAddress(listenAddress, defaults.remoteApiPort)
  const advertised = splitAddress(advertiseAddress, defaults.remoteApiPort).host
  const hasIpv6 = outsideAddresses(interfaces).some(({ address }) => isIP(address) === 6)
  return host === '0.0.0.0' && isIP(advertised) === 6 && hasIpv6 ? joinAddress('::', port) : listenAddress
}

/**
 * The addresses of a new node in a swarm, from its options and this host's interfaces. Throws `invalid` if they are
 * ambiguous.
 */
export function chooseAddresses(
  options: Pick<SwarmInitOptions, 'listenAddr' | 'advertiseAddr' | 'dataPathAddr'>,
  defaultAdvertiseAddress: string,
  interfaces: Interfaces,
  route?: ManagerRoute,
): ChosenState {
  const asked = resolveListenAddress(options.listenAddr, interfaces)
  const wanted = options.advertiseAddr === '' ? defaultAdvertiseAddress : options.advertiseAddr
  const advertiseAddress = resolveAdvertiseAddress(wanted, asked, interfaces, route)
  const listenAddress = widenForIpv6(asked, advertiseAddress, interfaces)
  return {
    listenAddress,
    advertiseAddress,
    ...resolveDataPathAddress(options.dataPathAddr, advertiseAddress, listenAddress, interfaces),
    managers: [],
  }
}
