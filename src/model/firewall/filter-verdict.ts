import { isSubnet } from '../networks/address-text.js'
import { containsAddress, parseSubnet } from '../networks/subnet.js'
import type { Protocol } from '../service.js'
import { rulesOf, type Condition, type FilterRule, type FilterTable } from './filter-table.js'

/** The first packet of a stranger: a client whose address is in no subnet or set that a rule lists. */
export interface StrangersPacket {
  protocol: Protocol
  /** The device that it comes in by. */
  input: string
  /** The host's address and port that the client asks for. */
  original: { address: string; port: number }
  /** The address and port after the translation to a container. An unknown one is empty, and matches no rule. */
  destination: { address: string; port: number }
  /** The device that it leaves by. Absent for a packet to the host itself. */
  output?: string
}

export interface Verdict {
  passes: boolean
  rule: FilterRule
}

/** Chains may jump to one another many times over. */
const stepsMax = 10_000

/**
 * Follows a packet through rules, as the kernel would. Undefined if none decides. The conditions are those of
 * iptables-extensions(8). A rule with another one, such as a rate limit, closes no port, but may open one unless `isStrict`.
 */
export function judgePacket(
  table: FilterTable,
  rules: readonly FilterRule[],
  packet: StrangersPacket,
  isStrict = false,
): Verdict | undefined {
  let steps = 0
  const follow = (chain: readonly FilterRule[]): Verdict | undefined => {
    for (const rule of concerningStrangers(chain)) {
      if (++steps > stepsMax) return undefined
      const { conditions, target, isGoto } = rule
      const mayOpen = !isStrict && (target === 'ACCEPT' || target === 'RETURN')
      if (!conditions.every((condition) => holds(condition, packet) ?? mayOpen)) continue
      if (target === 'RETURN') return undefined
      if (['ACCEPT', 'DROP', 'REJECT'].includes(target)) return { passes: target === 'ACCEPT', rule }
      const verdict = follow(rulesOf(table, target))
      if (verdict || isGoto) return verdict
    }
    return undefined
  }
  return follow(rules)
}

/** Whether a chain may accept a packet, or return it to the calling chain. If both are false, the chain drops it. */
interface Fates {
  isAccepted: boolean
  returns: boolean
}

/**
 * Whether the chain INPUT accepts such a packet from any client at all. A rule about the client's address, or with an
 * unknown condition, may hold or not, so both ways are followed.
 */
export function admitsSomebody(table: FilterTable, packet: StrangersPacket): boolean {
  const known = new Map<string, Fates>([
    ['ACCEPT', { isAccepted: true, returns: false }],
    ['NFQUEUE', { isAccepted: true, returns: false }],
    ['DROP', { isAccepted: false, returns: false }],
    ['REJECT', { isAccepted: false, returns: false }],
  ])
  // The kernel refuses loops of chains. A target such as LOG has no rules, and so returns.
  const fatesIn = (chain: string): Fates => {
    const fates = known.get(chain) ?? follow(chain)
    known.set(chain, fates)
    return fates
  }
  const follow = (chain: string): Fates => {
    let returns = false
    for (const { conditions, target, isGoto } of rulesOf(table, chain)) {
      const answers = conditions.map((condition) => holdsForSomebody(condition, packet))
      if (answers.includes(false)) continue
      const fates = fatesIn(target)
      if (fates.isAccepted) return fates
      const leaves = isGoto || target === 'RETURN'
      returns ||= leaves && fates.returns
      if (!answers.includes(undefined) && (leaves || !fates.returns)) return { isAccepted: false, returns }
    }
    return { isAccepted: false, returns: true }
  }
  const { isAccepted, returns } = fatesIn('INPUT')
  return isAccepted || (returns && table.policies.get('INPUT') !== 'DROP')
}

const sourceOptions = ['-s', '--src-range', '--ctorigsrc', '--match-set']
const localSource = /^(127\.|::1(\/|$)|fe80:)/

/** Undefined if it depends on the client, or is unknown. No visitor has a loopback or link-local address. */
function holdsForSomebody(condition: Condition, packet: StrangersPacket): boolean | undefined {
  const { option, values } = condition
  const dependsOnClient = sourceOptions.includes(option) && !values.every((value) => localSource.test(value))
  return dependsOnClient ? undefined : holds(condition, packet)
}

/** Whether the rule asks for the port after the translation. */
export function namesTargetPort({ conditions }: FilterRule): boolean {
  return conditions.some(({ option, isNegated }) => !isNegated && (option === '--dport' || option === '--dports'))
}

const withoutSources = new WeakMap<readonly FilterRule[], readonly FilterRule[]>()

/** Lists of banned addresses have thousands of rules, which need not be read again for each port. */
function concerningStrangers(chain: readonly FilterRule[]): readonly FilterRule[] {
  const known = withoutSources.get(chain)
  if (known) return known
  const rules = chain.filter(({ conditions }) => !conditions.some((one) => one.option === '-s' && !one.isNegated))
  withoutSources.set(chain, rules)
  return rules
}

/** Undefined for an unknown condition. */
function holds({ option, values, isNegated }: Condition, packet: StrangersPacket): boolean | undefined {
  const matches = matchesOption(option, values, packet)
  return matches === undefined ? undefined : matches !== isNegated
}

function matchesOption(option: string, values: readonly string[], packet: StrangersPacket): boolean | undefined {
  const [value = '', second = ''] = values
  const { protocol, input, output, original, destination } = packet
  switch (option) {
    case '-p':
      return values.includes(protocol)
    case '-i':
      return values.some((pattern) => isDevice(pattern, input))
    case '-o':
      return output !== undefined && isDevice(value, output)
    case '-s':
    case '--src-range':
    case '--ctorigsrc':
    case '--sport':
    case '--sports':
    case '-f':
      return false
    case '--match-set':
      return second === 'src' ? false : undefined
    case '-d':
      return hasAnyAddress(values, destination.address)
    case '--ctorigdst':
      return hasAddress(value, original.address)
    case '--dport':
    case '--dports':
      return hasPort(value, destination.port)
    case '--ctorigdstport':
      return hasPort(value, original.port)
    case '--ctstate':
    case '--state':
      return value.split(',').some((state) => state === 'NEW' || (state === 'DNAT' && output !== undefined))
    case '--ctdir':
      return value === 'ORIGINAL'
    case '--tcp-flags':
      return second === (value.split(',').includes('SYN') ? 'SYN' : 'NONE')
    case '--dst-type':
      return value.split(',').includes(output === undefined ? 'LOCAL' : 'UNICAST')
    default:
      return undefined
  }
}

/** A final `+` stands for any rest of the name. */
function isDevice(pattern: string, name: string): boolean {
  return pattern.endsWith('+') ? name.startsWith(pattern.slice(0, -1)) : pattern === name
}

function hasAnyAddress(texts: readonly string[], address: string): boolean | undefined {
  const answers = texts.map((text) => hasAddress(text, address))
  return answers.includes(true) || (answers.includes(undefined) ? undefined : false)
}

function hasAddress(text: string, address: string): boolean | undefined {
  const subnet = text.includes('/') ? text : `${text}/${text.includes(':') ? 128 : 32}`
  // iptables also takes masks that are no prefixes.
  if (!isSubnet(subnet)) return undefined
  return address !== '' && containsAddress(parseSubnet(subnet), address)
}

/** For a list such as `80,8000:8100`. */
function hasPort(list: string, port: number): boolean {
  return list.split(',').some((range) => {
    const [first = 0, last = first] = range.split(':').map(Number)
    return port >= first && port <= last
  })
}
