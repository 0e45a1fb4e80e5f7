/**
 * Reads the chains of nftables that filter packets for the host itself. Their rules are put into the terms of iptables, so
 * that one function follows a packet through both. The input is described in libnftables-json(5).
 */
import type { Nft, NftObject } from '../../kernel/nft.js'
import type { Family } from '../types.js'
import type { Condition, FilterRule, FilterTable } from './filter-table.js'

export type NftChain = NonNullable<NftObject['chain']>

/** A base chain, as the chain INPUT of a table for one IP family. */
export interface NftFilter {
  chain: NftChain
  family: Family
  table: FilterTable
}

type Json = Readonly<Record<string, unknown>>

/** Returns the elements of a set or map, whose name begins with `@`. */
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

export function readNftFilters(nft: Pick<Nft, 'list' | 'text'>, chain: NftChain): NftFilter[] {
  const place = `${chain.family} ${chain.table}`
  // Sets of banned addresses may be huge, and no address of a client matters here.
  const terse = { withElements: false }
  // nft 1.0.6 garbles the JSON of a table with flags, so only its chains are read in that form.
  const text = nft.text(`list table ${place}`, terse)
  if (/^\tflags .*\bdormant\b/m.test(text)) return []
  const names = [...text.matchAll(/^\tchain (\S+) \{\n(?!\t\})/gm)].map(([, name = '']) => name)
  const listed = names.map((name) => ({
    key: name === chain.name ? 'INPUT' : regularName(name),
    rules: nft.list(`list chain ${place} ${name}`, terse).flatMap(({ rule }) => rule ?? []),
  }))
  const readElements: ReadElements = (kind, name) =>
    nft.list(`list ${kind} ${place} ${name.slice(1)}`).flatMap((object) => object[kind]?.elem ?? [])
  const policies = new Map([['INPUT', chain.policy === 'drop' ? 'DROP' : 'ACCEPT']])
  return (familiesOf[chain.family] ?? []).map((family) => {
    const translator = new RuleTranslator(family, readElements)
    const chains = listed.map(
      ({ key, rules }) => [key, rules.flatMap(({ expr }) => translator.translate(expr))] as const,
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
    const entries = asJson(data)['set'] ?? this.readElements('map', String(data))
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
    const elements = isNamed(right) ? this.readElements('set', right) : [asJson(right)['set'] ?? right].flat()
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
