import { invalid } from '#base/errors.js'
import { familyOf, isAddress } from './address-text.js'
import { addressNumber, addressText, containsAddress, containsPrefix, parseSubnet } from './subnet.js'
import type { PublishedPortJson } from '../engine-api/swarm.js'
import { parseClientSubnet } from '../http/http-route.js'
import { portConfig, type PortAccess, type PortConfig } from '../service.js'

/** Who reaches a published port. A port without `access` is public: every address of a node, and every client. */

const allowedSubnetsMax = 64

/**
 * The access in its canonical form, or undefined for a public port. `address` is empty for all addresses. Throws
 * `invalid` for a misspelt address or subnet.
 */
export function portAccessOf(address: string, allow: readonly string[] = []): PortAccess | undefined {
  if (address === '' && allow.length === 0) return undefined
  if (allow.length > allowedSubnetsMax) throw invalid(`a port can allow at most ${allowedSubnetsMax} subnets`)
  const subnets = [...new Set(allow.map(parseClientSubnet))]
  // The kernel refuses a set whose ranges overlap.
  const isInAnother = (one: string): boolean =>
    subnets.some((other) => other !== one && containsPrefix(parseSubnet(other), parseSubnet(one)))
  const access = {
    address: address && canonicalAddress(address),
    allowedSubnets: subnets.filter((one) => !isInAnother(one)).sort(),
  }
  if (allow.length > 0 && !familiesOf(access).some((family) => subnetsIn(family, access).length > 0))
    throw invalid(`no client of ${subnets.join(', ')} can reach ${address}: allow a subnet of its IP family`)
  const isOwn = (subnet: string): boolean =>
    containsAddress(parseSubnet(subnet), access.address === '::1' ? '::1' : '127.0.0.1')
  if (allow.length > 0 && isLoopback(access.address) && !subnets.some(isOwn))
    throw invalid(`no client of ${subnets.join(', ')} can reach ${address}: leave out the address, or the subnets`)
  return access
}

function canonicalAddress(text: string): string {
  if (!isAddress(text)) throw invalid(`invalid IP address: ${text}`)
  const [address = ''] = text.split('%', 1)
  const value = addressNumber(address)
  const isMapped = value >> 32n === 0xffffn
  return addressText(isMapped || familyOf(address) === 4 ? 4 : 6, value)
}

/** The IP families in which the port is open. `0.0.0.0` stands for IPv4 alone, and `::` for IPv6. */
export function familiesOf(access: Pick<PortAccess, 'address'> | undefined): (4 | 6)[] {
  if (!access?.address) return [4, 6]
  return access.address.includes(':') ? [6] : [4]
}

export function subnetsIn(family: 4 | 6, { allowedSubnets }: PortAccess): string[] {
  return allowedSubnets.filter((subnet) => subnet.includes(':') === (family === 6))
}

/** The one address at which the port is open. Undefined for all addresses of its families. */
export function boundAddressOf(access: Pick<PortAccess, 'address'> | undefined): string | undefined {
  return !access || ['', '0.0.0.0', '::'].includes(access.address) ? undefined : access.address
}

/** Whether the port is meant for every client, at every address of its families. */
export function isPublicPort(access: PortAccess | undefined): boolean {
  return boundAddressOf(access) === undefined && !access?.allowedSubnets.length
}

export function isLoopback(address: string): boolean {
  return address === '::1' || address.startsWith('127.')
}

/** Whether the port is open at this address of a node, which is in its canonical form. */
export function isOpenAt(access: PortAccess | undefined, address: string): boolean {
  return familiesOf(access).includes(address.includes(':') ? 6 : 4) && (boundAddressOf(access) ?? address) === address
}

/** Whether the port admits a client with this address. */
export function admitsClient(access: Pick<PortAccess, 'allowedSubnets'> | undefined, client: string): boolean {
  if (!access || access.allowedSubnets.length === 0) return true
  return familyOf(client) !== 0 && access.allowedSubnets.some((one) => containsAddress(parseSubnet(one), client))
}

/** Whether two ports need the same number at some address. */
export function portsClash(a: PortConfig, b: PortConfig): boolean {
  if (a.publishedPort !== b.publishedPort || a.protocol !== b.protocol) return false
  const [one, other] = [boundAddressOf(a.access), boundAddressOf(b.access)]
  const shareFamily = familiesOf(a.access).some((family) => familiesOf(b.access).includes(family))
  return shareFamily && (one === undefined || other === undefined || one === other)
}

/** `127.0.0.1:` or `[::1]:`, to stand before a port's number. Empty without an address. */
export function addressPrefix(address: string | undefined): string {
  if (!address) return ''
  return address.includes(':') ? `[${address}]:` : `${address}:`
}

/** ` allow=10.0.0.0/8 allow=fd00::/8`, to stand after a port. Empty if it admits every client. */
export function allowSuffix(subnets: readonly string[] = []): string {
  return subnets.map((subnet) => ` allow=${subnet}`).join('')
}

/** `5432/tcp`, `127.0.0.1:5432/tcp` */
export function portName({
  access,
  publishedPort,
  protocol,
}: Omit<PortConfig, 'name' | 'targetPort' | 'publishMode'>): string {
  return `${addressPrefix(access?.address)}${publishedPort}/${protocol}`
}

/** A port of a service's endpoint or a task's status, as the API shows it. */
export function publishedPortToJson(port: PortConfig): PublishedPortJson {
  return { ...portConfig.toJson(port), ...accessToJson(port.access) }
}

export function accessToJson(access: PortAccess | undefined): Pick<PublishedPortJson, 'Skep'> {
  if (!access) return {}
  const { address, allowedSubnets } = access
  return {
    Skep: { ...(address !== '' && { Address: address }), ...(allowedSubnets.length > 0 && { Allow: allowedSubnets }) },
  }
}

export function accessOfJson({ Skep }: Pick<PublishedPortJson, 'Skep'>): PortAccess | undefined {
  return Skep && { address: Skep.Address ?? '', allowedSubnets: Skep.Allow ?? [] }
}

/** Splits the ports with an `access`. `wide` ones are public sites: they admit everybody in one IP family, as `0.0.0.0:80:80` does. */
export function splitByWidth<Port extends PortConfig>(ports: readonly Port[]): { wide: Port[]; narrow: Port[] } {
  const restricted = ports.filter(({ access }) => access)
  const isNarrow = ({ access }: Port): boolean => !isPublicPort(access)
  // In the other family, the same number may be private.
  const numbers = new Set(restricted.filter((port) => isNarrow(port) && port.publishedPort !== 0).map(numberOf))
  const isWide = (port: Port): boolean => !isNarrow(port) && !numbers.has(numberOf(port))
  return { wide: restricted.filter(isWide), narrow: restricted.filter((port) => !isWide(port)) }
}

const numberOf = ({ publishedPort, protocol }: PortConfig): string => `${publishedPort}/${protocol}`
