import { httpDevice } from '#model/http/http-network.js'
import { readString } from '../../kernel/netlink-message.js'
import { NftElements } from '../../kernel/nft-elements.js'
import type { HostKernel } from '../host-kernel.js'
import type { Family } from '../types.js'
import { refusedSet } from './host-ruleset.js'
import { ingressDevice } from './ingress-marks.js'

/** Devices between which the host has lately refused to forward a new connection. */
export interface RefusedForward {
  family: Family
  input: string
  output: string
}

/** NFPROTO_IPV6 and IFNAMSIZ. The family is padded to 4 bytes. */
const ipv6 = 10
const nameBytes = 16
const namesAt = 4

/** Reads what the chain `closed` has dropped, without what ordinary hosts get too. */
export function listRefusedForwards(kernel: HostKernel, table: string): RefusedForward[] {
  using elements = kernel.run(() => new NftElements())
  return elements
    .keys(table, refusedSet)
    .map(
      (key): RefusedForward => ({
        family: key[0] === ipv6 ? 6 : 4,
        input: readString(key.subarray(namesAt, namesAt + nameBytes)),
        output: readString(key.subarray(namesAt + nameBytes)),
      }),
    )
    .filter(({ input, output }) => ![input, output].some((name) => name === ingressDevice || name === httpDevice))
    .filter(({ input, output }) => input !== output || isTunnel(kernel, input))
}

/**
 * A VPN's hub forwards from its tunnel back into it. On Ethernet such packets are strays, as for a floating address that
 * has just left. Tunnels have no MAC address.
 */
function isTunnel({ links }: HostKernel, name: string): boolean {
  return links.find(name)?.mac === ''
}
