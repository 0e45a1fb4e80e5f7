import { formatAddress, parseMac } from '#engine/kernel/address-bytes.js'
import { macOfNode } from '#engine/network/drivers/overlay/data-path.js'

/**
 * The link-local IPv6 address of a node on the ingress network: `fe80::` and the bytes of its MAC address there. It
 * follows from the data path address, so every node can calculate it.
 */
export function linkLocalAddressOfNode(address: string): string {
  return formatAddress(Uint8Array.from([0xfe, 0x80, ...new Uint8Array(8), ...parseMac(macOfNode(address))]))
}
