import { readIfPresent } from '#sys/files.js'
import { formatAddress, parseAddress } from './address-bytes.js'
import { AddressFamily, decodeRoute, RouteType } from './netlink-route.js'
import { NetlinkError, NetlinkProtocol, NetlinkSocket } from './netlink-socket.js'

/** RTA_DST of linux/rtnetlink.h. */
const destinationAttribute = 1
/** IFA_F_TEMPORARY of linux/if_addr.h. */
const temporaryFlag = 0x01

/**
 * The address from which this host would send to another, by its routing rules and all tables, as `ip route get` shows
 * it. Nothing is sent. Undefined without a route.
 */
export function findSourceAddress(destination: string): string | undefined {
  const bytes = parseAddress(destination)
  const family = bytes.length === 4 ? AddressFamily.ipv4 : AddressFamily.ipv6
  const socket = NetlinkSocket.open(NetlinkProtocol.route)
  try {
    const answer = socket.get({
      what: `find the route to ${destination}`,
      type: RouteType.getRoute,
      flags: 0,
      body: (writer) => {
        // A struct rtmsg with only the family and the destination's length.
        writer.u8(family).u8(bytes.length * 8)
        writer.u8(0).u8(0).u32(0).u32(0).attribute(destinationAttribute, bytes)
      },
    })
    return answer && decodeRoute(answer).source
  } catch (thrown) {
    // Each kind of route that leads nowhere has its own error number.
    if (thrown instanceof NetlinkError) return undefined
    throw thrown
  } finally {
    socket.close()
  }
}

/** This host's IPv6 addresses that it replaces every day for privacy (RFC 8981). */
export function listTemporaryAddresses(): string[] {
  return (readIfPresent('/proc/net/if_inet6') ?? '').split('\n').flatMap((line) => {
    const [address = '', _index, _prefixLength, _scope, flags = '0'] = line.split(' ')
    return Number.parseInt(flags, 16) & temporaryFlag ? formatAddress(Buffer.from(address, 'hex')) : []
  })
}
