import { httpDevice } from '#model/http/http-network.js'

/** The host's nftables table for the network of the HTTP proxies. */
export const httpTable = 'skep-http'

export const removeHttpTable = `table inet ${httpTable}\ndelete table inet ${httpTable}`

/**
 * Replaces the table. Only the proxy's user opens connections into the network, and only their answers come back.
 * Packets without a user, such as the last ones of a closed socket, match no rule about users.
 */
export function fullHttpTable({ uid, address, subnet }: { uid: number; address: string; subnet: string }): string {
  return `${removeHttpTable}
table inet ${httpTable} {
  chain prerouting {
    type filter hook prerouting priority mangle; policy accept;
    iifname "${httpDevice}" ct direction reply ct state established accept
    iifname "${httpDevice}" drop
    ip daddr ${address} iifname != "lo" drop
  }
  chain forward {
    type filter hook forward priority filter; policy accept;
    oifname "${httpDevice}" drop
  }
  chain output {
    type filter hook output priority filter; policy accept;
    oifname "${httpDevice}" meta skuid != ${uid} reject
    ip daddr ${subnet} oifname != { "${httpDevice}", "lo" } meta skuid ${uid} meta l4proto tcp reject with tcp reset comment "without the device, requests must not take the default route"
  }
}`
}
