/**
 * Reads the chains of nftables that filter packets for the host itself. Their rules are put into the terms of iptables, so
 * that one function follows a packet through both. The input is described in libnftables-json(5).
 */
import type { Family } from '#base/ip-family.js'
import type { Condition, FilterRule, FilterTable } from './filter-table.js'

export interface NftChain {
  family: string
  table: string
  name: string
  type?: string
  hook?: string
  prio?: number
  policy?: string
}

/** The contents of a table. */
export interface NftTable {
  /** The statements of each rule, by the names of the chains. */
  chains: ReadonlyMap<string, readonly (readonly unknown[])[]>
  readElements: ReadElements
}

/** A base chain, as the chain INPUT of a table for one IP family. */
export interface NftFilter {
  chain: NftChain
  family: Family
  table: FilterTable
}

type Json = Readonly<Record<string, unknown>>

/** Returns the elements of a set or map. */
type ReadElements = (kind: 'set' | 'map', name: string) => readonly unknown[]

const familiesOf: Readonly<Record<string, Family[]>> = { ip: [4], ip6: [6], inet: [4, 6] }
const versionOf: Readonly<Record<string, Family>> = { ip: 4, ipv4: 4, ip6: 6, ipv6: 6 }
const targets: Readonly<Record<string, string>> = {
  accept: 'ACCEPT',
  drop: 'DROP',
  reject: 'REJECT',
  return: 'RETURN',
  // A program decides, and may accept.
  queue: 'ACCEPT',
}
/** These statements let every packet go on. */
const neutralStatements = ['counter', 'log', 'mangle', 'continue']

const condition = (option: string, values: string[], isNegated = false): Condition => ({ option, values, isNegated })
const unknown = condition('unknown', [])
/** No packet has a protocol from an empty list. */
const never = condition('-p', [])

const asJson = (value: unknown): Json => (typeof value === 'object' && value !== null ? (value as Json) : {})

/** The name of a regular chain in the tables that this module makes. The prefix keeps it apart from INPUT and the verdicts. */
const regularName = (name: unknown): string => `chain ${String(name)}`

/** While firewalld reloads, this table of its own drops everything. */
export const reloadTable = 'firewalld_policy_drop'

/** Whether another program than skep judges the host's own packets there. `ownTable` begins the names of skep's tables. */
export function filtersInput({ hook, type, table }: NftChain, ownTable: string): boolean {
  return hook === 'input' && type === 'filter' && !table.startsWith(ownTable) && table !== reloadTable
}

export function translateNftFilters(chain: NftChain, { chains: listed, readElements }: NftTable): NftFilter[] {
  const policies = new Map([['INPUT', chain.policy === 'drop' ? 'DROP' : 'ACCEPT']])
  return (familiesOf[chain.family] ?? []).map((family) => {
    const translator = new RuleTranslator(family, readElements)
    const chains = [...listed].map(
      ([name, rules]) =>
        [name === chain.name ? 'INPUT' : regularName(name), rules.flatMap((one) => translator.translate(one))] as const,
    )
    return { chain, family, table: { policies, chains: new Map(chains) } }
  })
}

class RuleTranslator {
  constructor(
    private readonly family: Family,
    private readonly readElements: ReadElements,
  ) {}

  /** A verdict map gives a rule for each of its entries. A rule without a verdict gives none. */
  translate(statements: readonly unknown[], earlier: readonly Condition[] = []): FilterRule[] {
    const conditions = [...earlier]
    for (const statement of statements) {
      const [kind = '', value] = Object.entries(asJson(statement))[0] ?? []
      const body = asJson(value)
      const isJump = kind === 'jump' || kind === 'goto'
      const target = isJump ? regularName(body['target']) : targets[kind]
      if (target !== undefined) return [{ conditions, comment: '', target, isGoto: kind === 'goto' }]
      if (kind === 'vmap') return this.translateMap(body, conditions)
      if (kind === 'match') conditions.push(...this.translateMatch(body))
      else if (!neutralStatements.includes(kind)) conditions.push(unknown)
    }
    return []
  }

  private translateMap({ key, data }: Json, conditions: readonly Condition[]): FilterRule[] {
    // A map of clients may be huge, and may accept some of them.
    if (asJson(asJson(key)['payload'])['field'] === 'saddr')
      return this.translate([{ match: { op: '==', left: key, right: '@clients' } }, { accept: null }], conditions)
    const entries = asJson(data)['set'] ?? this.readElements('map', String(data).slice(1))
    return (entries as [unknown, unknown][]).flatMap(([right, verdict]) =>
      this.translate([{ match: { op: '==', left: key, right } }, verdict], conditions),
    )
  }

  private translateMatch({ op, left, right }: Json): Condition[] {
    const [kind = '', body] = Object.entries(asJson(left))[0] ?? []
    const { protocol = 'th', field, key } = asJson(body) as Record<string, string | undefined>
    if (protocol === 'ether') return [unknown]
    const isComparison = ['==', '!=', 'in'].includes(String(op))
    const own = isComparison ? this.compare(`${kind} ${field ?? key ?? ''}`, right, op === '!=') : unknown
    // A field of a header implies the header's protocol. `th` stands for any transport header.
    if (protocol in versionOf) return [versionOf[protocol] === this.family ? own : never]
    return protocol === 'th' ? [own] : [condition('-p', [protocol]), own]
  }

  private compare(subject: string, right: unknown, isNegated: boolean): Condition {
    const having = (option: string, adapt = (values: string[]): string[] => values): Condition => {
      const values = this.listValues(right)
      return values ? condition(option, adapt(values), isNegated) : unknown
    }
    const asList = (values: string[]): string[] => [values.join(',').toUpperCase()]
    switch (subject) {
      case 'payload saddr':
        return isNamed(right) ? condition('-s', [right], isNegated) : having('-s')
      case 'payload daddr':
        return isNamed(right) ? unknown : having('-d')
      case 'payload sport':
        return condition('--sport', [], isNegated)
      case 'payload dport':
        return having('--dports', asList)
      case 'payload protocol':
      case 'payload nexthdr':
      case 'meta l4proto':
        return having('-p')
      case 'meta nfproto':
        return having('-p', (names) => (names.some((name) => versionOf[name] === this.family) ? ['tcp', 'udp'] : []))
      case 'meta iif':
      case 'meta iifname':
        return having('-i', (names) => names.map((name) => name.replace(/\*$/, '+')))
      case 'ct state':
        return having('--ctstate', asList)
      case 'ct status':
        return right === 'dnat' ? having('--ctstate', asList) : unknown
      default:
        return unknown
    }
  }

  /** Writes each value as iptables would. Undefined if one has another form. */
  private listValues(right: unknown): string[] | undefined {
    const elements = isNamed(right) ? this.readElements('set', right.slice(1)) : [asJson(right)['set'] ?? right].flat()
    const values = elements.map(textOf)
    return values.every((value) => value !== undefined) ? values : undefined
  }
}

const isNamed = (value: unknown): value is string => typeof value === 'string' && value.startsWith('@')

function textOf(value: unknown): string | undefined {
  if (typeof value === 'string' || typeof value === 'number') return value === '*' ? undefined : String(value)
  const { elem, prefix, range } = asJson(value)
  if (elem) return textOf(asJson(elem)['val'])
  if (prefix) return `${String(asJson(prefix)['addr'])}/${String(asJson(prefix)['len'])}`
  return Array.isArray(range) ? range.join(typeof range[0] === 'number' ? ':' : '-') : undefined
}
