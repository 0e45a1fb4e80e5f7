import { groupBy } from '#base/group.js'
import { familyOf } from '#base/ip-family.js'
import { parseSubnet, prefixText } from '#model/networks/subnet.js'
import type { Protocol } from '../types.js'

/** The set of the bridges that have only containers, in each table with published ports. */
export const ownBridgesSet = 'own-bridges'

/** A private port in one IP family. */
export interface PortGuard {
  protocol: Protocol
  /** `0.0.0.0` or `::` for all addresses of the host. */
  address: string
  port: number
  /** IPv4 and IPv6 subnets. An empty list admits every client. */
  allowedSubnets: readonly string[]
  /** Whether the address has no interface that clients could come by: see `routedAmong`. */
  isRouted?: boolean
}

const isBound = ({ address }: PortGuard): boolean => address !== '0.0.0.0' && address !== '::'

/** Whether the port needs rules besides its translation. */
export const needsGuard = (guard: PortGuard): boolean => isBound(guard) || guard.allowedSubnets.length > 0

/**
 * The chains that keep strangers off private ports, for a table with `ownBridgesSet`. Empty if
 * no port needs them. They come before any translation, so they also protect the ports that skepd relays. Like all chains
 * of the type `nat`, they see only the first packet of a connection.
 *
 * Linux accepts a packet for any of its addresses on any interface (the weak host model of RFC 1122), so a neighbour on the
 * LAN could route the address of a VPN here. A port with an address therefore answers only on the interface that has it,
 * unless the address is routed.
 */
export function guardChains(ports: readonly PortGuard[]): string {
  const guards = ports.filter(needsGuard)
  if (guards.length === 0) return ''
  const bound = guards.filter((guard) => isBound(guard) && !guard.isRouted)
  const limited = guards.filter(({ allowedSubnets }) => allowedSubnets.length > 0)
  const lists = [...groupBy(limited, ({ allowedSubnets }) => allowedSubnets.join()).values()]
  const verdicts = new Map(lists.flatMap((list, at) => list.map((guard) => [guard, `jump allow${at}`] as const)))
  const lookups = (some: readonly PortGuard[], verdictOf: (guard: PortGuard) => string | undefined): string =>
    [...groupBy(some, selectorOf)]
      .map(([selector, members]) => {
        const elements = new Set(members.map((guard) => `${keyOf(guard)} : ${verdictOf(guard) ?? 'drop'}`))
        return `\n    meta l4proto { tcp, udp, sctp } ${selector} vmap { ${[...elements].join(', ')} }`
      })
      .join('')
  return `${lists.map(([first], at) => allowChain(`allow${at}`, first?.allowedSubnets ?? [])).join('')}
  chain own-interface {
    ip daddr 127.0.0.0/8 iifname != { "lo", "loopback0" } drop
    iifname @${ownBridgesSet} return
    fib daddr . iif type != local drop
  }
  chain guard-clients {${lookups(limited, (guard) => verdicts.get(guard))}
  }
  chain guard-prerouting {
    type nat hook prerouting priority -110; policy accept;${lookups(bound, () => 'jump own-interface')}
    fib daddr type local jump guard-clients
  }
  chain guard-output {
    type nat hook output priority -110; policy accept;
    fib daddr type local jump guard-clients
  }`
}

function selectorOf(guard: PortGuard): string {
  const family = familyOf(guard.address)
  const start = isBound(guard) ? `${family === 4 ? 'ip' : 'ip6'} daddr .` : `meta nfproto ipv${family}`
  return `${start} meta l4proto . th dport`
}

function keyOf(guard: PortGuard): string {
  return `${isBound(guard) ? `${guard.address} . ` : ''}${guard.protocol} . ${guard.port}`
}

function allowChain(name: string, subnets: readonly string[]): string {
  const rules = [...groupBy(subnets.map(parseSubnet), ({ family }) => family)].map(
    ([family, prefixes]) =>
      `\n    ${family === 4 ? 'ip' : 'ip6'} saddr { ${prefixes.map(prefixText).join(', ')} } return`,
  )
  return `
  chain ${name} {${rules.join('')}
    drop
  }`
}
