import { internal } from '#base/errors.js'
import { familyOf, isMacAddress, isSubnet } from '#model/networks/address-text.js'
import { parseSubnet, prefixText } from '#model/networks/subnet.js'
import type { StaticRoute } from '../../endpoint.js'
import type { Family } from '../../types.js'

/**
 * Reads the answers of network and IPAM plugins. They have the format of libnetwork's remote drivers (`remote.md` and
 * `ipam.md` in its documentation). Everything that cannot be used is refused with an error that names the plugin.
 */

/** `192.0.2.7/24`. */
export interface AddressInSubnet {
  family: Family
  address: string
  prefixLength: number
}

/** The answer to `Join`. */
export interface JoinAnswer {
  /** The host's device that becomes the container's interface, and the prefix of its name there. */
  device?: { name: string; prefix: string }
  ipv4Gateway: string
  ipv6Gateway: string
  routes: StaticRoute[]
  /** The container must not get another network that leads to the outside. */
  disableGatewayService: boolean
}

type Fields = Record<string, unknown>

/** RouteType of libnetwork: the destination is on the link. */
const connected = 1
const routesMax = 1_000
const deviceName = /^[^\s/:]{1,15}$/
const interfacePrefix = /^[a-zA-Z][a-zA-Z0-9_.-]{0,11}$/

const unusableAnswerError = (plugin: string, what: string, value: unknown): Error =>
  internal(`plugin ${plugin} answered with ${what} that cannot be used: ${JSON.stringify(value)?.slice(0, 200)}`)

const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : {}

/** The scope in the answer to `GetCapabilities`. */
export function readScope(plugin: string, { Scope: scope }: Fields): 'local' | 'global' {
  if (scope === 'local' || scope === 'global') return scope
  throw internal(`plugin ${plugin} has the scope ${JSON.stringify(scope)}: it must be "local" or "global"`)
}

/** Undefined if it is missing or empty. */
export function readAddress(plugin: string, what: string, value: unknown): AddressInSubnet | undefined {
  if (value === undefined || value === null || value === '') return undefined
  if (typeof value !== 'string' || !isSubnet(value)) throw unusableAnswerError(plugin, what, value)
  const [address = '', length = ''] = value.split('/')
  return { family: familyOf(address) === 4 ? 4 : 6, address, prefixLength: Number(length) }
}

/** A subnet without host bits. */
export function readPool(plugin: string, value: unknown): string {
  if (typeof value !== 'string' || !isSubnet(value)) throw unusableAnswerError(plugin, 'an address pool', value)
  return prefixText(parseSubnet(value))
}

/** The addresses that the plugin chose. It may only repeat the addresses in `requested`. */
export function readInterface<T extends Readonly<Record<'Address' | 'AddressIPv6' | 'MacAddress', string>>>(
  plugin: string,
  value: unknown,
  requested: T,
): { ipv4?: AddressInSubnet; ipv6?: AddressInSubnet; mac?: string } {
  const own = fieldsOf(value)
  const readChoice = (name: keyof T & string): unknown => {
    const asked = requested[name]
    const answer = own[name]
    if (asked === '' || answer === undefined || answer === null || answer === '') return asked === '' ? answer : ''
    if (String(answer).toLowerCase() !== String(asked).toLowerCase())
      throw internal(
        `plugin ${plugin} changed the ${name} that it was given from ${String(asked)} to ${String(answer)}`,
      )
    return ''
  }
  const ipv4 = readAddress(plugin, 'an address', readChoice('Address'))
  const ipv6 = readAddress(plugin, 'an address', readChoice('AddressIPv6'))
  if (ipv4 && ipv4.family !== 4) throw unusableAnswerError(plugin, 'an IPv4 address', own['Address'])
  if (ipv6 && ipv6.family !== 6) throw unusableAnswerError(plugin, 'an IPv6 address', own['AddressIPv6'])
  const mac = readChoice('MacAddress')
  if (mac && (typeof mac !== 'string' || !isMacAddress(mac))) throw unusableAnswerError(plugin, 'a MAC address', mac)
  return { ...(ipv4 && { ipv4 }), ...(ipv6 && { ipv6 }), ...(mac ? { mac: String(mac).toLowerCase() } : {}) }
}

export function readJoin(plugin: string, answer: Fields): JoinAnswer {
  const { SrcName: name, DstPrefix: prefix } = fieldsOf(answer['InterfaceName'])
  if (name && (typeof name !== 'string' || !deviceName.test(name)))
    throw unusableAnswerError(plugin, 'a device name', name)
  if (prefix && (typeof prefix !== 'string' || !interfacePrefix.test(prefix)))
    throw unusableAnswerError(plugin, 'an interface name', prefix)
  const gateway = (field: string, family: Family): string => {
    const value = answer[field]
    if (value === undefined || value === null || value === '') return ''
    if (typeof value !== 'string' || familyOf(value) !== family) throw unusableAnswerError(plugin, 'a gateway', value)
    return value
  }
  const routes = answer['StaticRoutes'] ?? []
  if (!Array.isArray(routes) || routes.length > routesMax) throw unusableAnswerError(plugin, 'routes', routes)
  return {
    ...(name ? { device: { name: String(name), prefix: prefix ? String(prefix) : 'eth' } } : {}),
    ipv4Gateway: gateway('Gateway', 4),
    ipv6Gateway: gateway('GatewayIPv6', 6),
    routes: routes.map((route: unknown) => readRoute(plugin, route)),
    disableGatewayService: answer['DisableGatewayService'] === true,
  }
}

function readRoute(plugin: string, route: unknown): StaticRoute {
  const { Destination: destination, RouteType: type, NextHop: nextHop } = fieldsOf(route)
  if (typeof destination !== 'string' || !isSubnet(destination)) throw unusableAnswerError(plugin, 'a route', route)
  const prefix = parseSubnet(destination)
  if (type === connected) return { destination: prefixText(prefix) }
  if (typeof nextHop !== 'string' || familyOf(nextHop) !== prefix.family)
    throw unusableAnswerError(plugin, 'a route', route)
  return { destination: prefixText(prefix), gateway: nextHop }
}
