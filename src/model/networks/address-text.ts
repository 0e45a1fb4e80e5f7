import ipaddr from 'ipaddr.js'

/**
 * Addresses as the Engine API has them, in text. Docker's clients since 29 read no answer that has another one in such
 * a place.
 */

/**
 * 4 or 6, and 0 for anything but a complete address: the library also accepts short forms of IPv4 and leading zeros.
 */
export function familyOf(text: string): 0 | 4 | 6 {
  const ipv4 = text.slice(text.lastIndexOf(':') + 1)
  // The library finds a host name invalid by an exception, which is slow for a thousand of them.
  if (ipv4.includes('.') && (/[^\d.]/.test(ipv4) || !ipaddr.IPv4.isValidFourPartDecimal(ipv4))) return 0
  if (ipv4 === text) return ipv4.includes('.') ? 4 : 0
  return /^[0-9a-f:.]+$/i.test(text) && !/[0-9a-f]{5}/i.test(text) && ipaddr.IPv6.isValid(text) ? 6 : 0
}

/** `10.0.0.1`, `fd00::1`, `fe80::1%eth0`. */
export function isAddress(text: string): boolean {
  const [address = '', zone, ...rest] = text.split('%')
  return zone === undefined
    ? familyOf(address) !== 0
    : familyOf(address) === 6 && rest.length === 0 && /^[\w.-]{1,15}$/.test(zone)
}

/** `10.0.0.0/24`, `fd00::/64`; bits of the host part may be set. */
export function isSubnet(text: string): boolean {
  const [, address = '', length] = /^([^/%]+)\/(0|[1-9]\d{0,2})$/.exec(text) ?? []
  const family = familyOf(address)
  return family !== 0 && Number(length) <= (family === 4 ? 32 : 128)
}

/** `02:42:ac:11:00:02`, also with hyphens. */
export function isMacAddress(text: string): boolean {
  return /^[0-9a-f]{2}(:[0-9a-f]{2}){5}$|^[0-9a-f]{2}(-[0-9a-f]{2}){5}$/i.test(text)
}

/** `10.0.1.5/24` becomes `10.0.1.5`. */
export function stripPrefixLength(cidr: string): string {
  return cidr.split('/', 1)[0] as string
}
