/** The nftables table in a task's namespace that leads its published ports and routes to its main address. */

export const forwardTable = 'skep-main'

/** The addresses of one family. */
export interface Forward {
  /** Where connections arrive: on the ingress network, the proxies' network, or the host's bridge. */
  entries: readonly string[]
  main: string
}

/**
 * The table's content. It translates only the flows for which no socket listens at the entry, so a program on 0.0.0.0
 * notices nothing. That matters for UDP, where such a program answers from the address of its default route. Without the
 * kernel's module `nft_socket`, it translates all TCP connections, and no datagrams.
 */
export function forwardRules(forwards: readonly Forward[], canMatchSockets: boolean): string {
  const familyOf = (address: string): string => (address.includes(':') ? 'ip6' : 'ip')
  const translations = forwards.map(
    ({ entries, main }) => `${familyOf(main)} daddr { ${entries.join(', ')} } dnat ${familyOf(main)} to ${main}`,
  )
  const hasSocket = 'socket transparent 0 return'
  const passed = canMatchSockets ? ['meta l4proto != { tcp, udp } return', hasSocket] : ['meta l4proto != tcp return']
  // It comes before the chain `datagrams` of task-ruleset.ts.
  const arrive = chain('arrive', 'prerouting priority dstnat - 1', [...passed, ...translations])
  if (!canMatchSockets) return arrive
  // A rejected datagram leaves no tracked flow, so a client that came too early is not tied to the wrong address.
  const refusals = forwards.map(({ main }) => `${familyOf(main)} daddr ${main} ct status dnat reject`)
  return `${arrive}\n${chain('unanswered', 'input priority 99', ['meta l4proto != udp return', hasSocket, ...refusals])}`
}

/** Chains of the type `nat` see only the first packet of a flow. */
function chain(name: string, hook: string, rules: readonly string[]): string {
  return `  chain ${name} {\n    type nat hook ${hook}; policy accept;\n    ${rules.join('\n    ')}\n  }`
}
