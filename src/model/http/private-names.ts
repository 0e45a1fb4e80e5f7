import { isAddressName } from './http-route.js'
import { containsAddress, parseSubnet } from '../networks/subnet.js'

/** Domains whose certificates always come from the swarm's authority. */
const swarmDomains = ['internal', 'localhost']

/**
 * Domains that the public DNS will never have: those of RFC 6761, 6762, 8375 and 9476, ICANN's `internal`, the three
 * that it withholds because of collisions, and those that RFC 6762, appendix G, lists as in private use.
 */
export const privateDomains: readonly string[] = [
  ...swarmDomains,
  ...['test', 'example', 'invalid', 'local', 'home.arpa', 'alt'],
  ...['corp', 'home', 'mail', 'lan', 'intranet', 'private'],
]

/** RFC 1918, 6598, 1122, 3927, 4193 and 4291. */
export const privateSubnets: readonly string[] = [
  ...['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', '127.0.0.0/8', '169.254.0.0/16'],
  ...['fc00::/7', 'fe80::/10', '::1/128'],
]

const isBelow = (name: string, domain: string): boolean => name === domain || name.endsWith(`.${domain}`)

export const isSwarmName = (name: string): boolean => swarmDomains.some((domain) => isBelow(name, domain))

/** Whether the name is in one of the private domains or subnets. */
export function isPrivateName(name: string): boolean {
  if (isAddressName(name)) return privateSubnets.some((subnet) => containsAddress(parseSubnet(subnet), name))
  return privateDomains.some((domain) => isBelow(name, domain))
}
