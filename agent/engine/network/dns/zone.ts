import { isIP } from 'node:net'
import type { Answer, Question } from 'dns-packet'
import { formatAddress } from '../../kernel/address-bytes.js'
import type { Rng } from '#base/rng.js'
import { containsAddress, parseSubnet } from '#model/networks/subnet.js'
import { NameRank, type NameScope, type NamedAddresses } from './names.js'

/**
 * The result for a question: `forward` if another server must answer, `absent` if the name is ours but does not exist.
 * `isVacant` if the name is ours, and has no address of either family at the moment.
 */
export type Resolved =
  | { kind: 'answer'; answers: Answer[]; additionals: Answer[]; isVacant?: true }
  | { kind: 'absent' }
  | { kind: 'forward' }

/** The names that a container can look up. */
export interface Zone {
  /** Its networks. The one with its default route comes first. */
  scopes: readonly NameScope[]
  /** The subnets of all its networks. Other servers are never asked about their addresses. */
  subnets: readonly string[]
  rng: Rng
}

/** Clients must not cache answers, because they change with every task. */
const ttlSeconds = 0

/** Answers a question from a container's networks. Only the order is random. */
export function resolve(zone: Zone, question: Question): Resolved {
  const name = question.name.toLowerCase().replace(/\.$/, '')
  switch (question.type) {
    case 'A':
    case 'AAAA':
      return addresses(zone, name, question)
    case 'PTR':
      return resolveReverse(zone, name, question)
    case 'SRV':
      return resolveSrv(zone, name, question)
    default:
      // The name is ours, so no other server is asked for its missing record types.
      return find(zone, name) ? nothing : { kind: 'forward' }
  }
}

const nothing: Resolved = { kind: 'answer', answers: [], additionals: [] }

function addresses(zone: Zone, name: string, { type, name: asked }: Question): Resolved {
  const found = find(zone, name)
  if (!found) return { kind: 'forward' }
  if (found.addresses.length === 0) return { kind: 'answer', answers: [], additionals: [], isVacant: true }
  const family = type === 'AAAA' ? 6 : 4
  const list = found.addresses.filter((address) => isIP(address) === family)
  const ordered = found.shuffle ? shuffle(list, zone.rng) : list
  return {
    kind: 'answer',
    answers: ordered.map((data) => ({ type: family === 6 ? 'AAAA' : 'A', name: asked, ttl: ttlSeconds, data })),
    additionals: [],
  }
}

function resolveReverse(zone: Zone, name: string, { name: asked }: Question): Resolved {
  const address = addressOfReverse(name)
  if (address === undefined) return { kind: 'forward' }
  for (const scope of zone.scopes) {
    const found = scope.reverse(address)
    if (found.length > 0)
      return {
        kind: 'answer',
        answers: found.map((data) => ({ type: 'PTR', name: asked, ttl: ttlSeconds, data })),
        additionals: [],
      }
  }
  return zone.subnets.some((subnet) => containsAddress(parseSubnet(subnet), address))
    ? { kind: 'absent' }
    : { kind: 'forward' }
}

function resolveSrv(zone: Zone, name: string, { name: asked }: Question): Resolved {
  const match = /^_([^.]+)\._(tcp|udp|sctp)\.(.+)$/.exec(name)
  if (!match) return find(zone, name) ? nothing : { kind: 'forward' }
  const [, port = '', protocol = '', service = ''] = match
  for (const scope of zone.scopes) {
    for (const candidate of candidates(service, scope)) {
      const found = scope.lookupSrv(port, protocol, candidate)
      if (!found) continue
      return {
        kind: 'answer',
        answers: shuffle(found, zone.rng).map(({ target, port: number }) => ({
          type: 'SRV',
          name: asked,
          ttl: ttlSeconds,
          data: { port: number, target, priority: 10, weight: 10 },
        })),
        additionals: found.flatMap(({ target, addresses: list }) =>
          list.map((data): Answer => ({ type: isIP(data) === 6 ? 'AAAA' : 'A', name: target, ttl: ttlSeconds, data })),
        ),
      }
    }
  }
  return find(zone, service) ? { kind: 'absent' } : { kind: 'forward' }
}

function find(zone: Zone, name: string): NamedAddresses | undefined {
  let best: NamedAddresses | undefined
  for (const scope of zone.scopes) {
    for (const candidate of candidates(name, scope)) {
      const found = scope.lookup(candidate)
      if (found && rankOf(found) === NameRank.name) return found
      if (found && (!best || rankOf(found) < rankOf(best))) best = found
    }
  }
  return best
}

const rankOf = ({ rank = NameRank.name }: NamedAddresses): NameRank => rank

/** A name may end with its network's name: `web.backend`. */
function candidates(name: string, { networkName }: NameScope): string[] {
  const suffix = `.${networkName.toLowerCase()}`
  return name.endsWith(suffix) ? [name, name.slice(0, -suffix.length)] : [name]
}

/** Parses `5.1.0.10.in-addr.arpa` and its IPv6 form. Undefined for an incomplete address. */
export function addressOfReverse(name: string): string | undefined {
  const four = /^(\d{1,3}(?:\.\d{1,3}){3})\.in-addr\.arpa$/.exec(name)
  if (four) {
    const address = (four[1] as string).split('.').reverse().join('.')
    return isIP(address) === 4 ? address : undefined
  }
  const six = /^((?:[0-9a-f]\.){32})ip6\.arpa$/.exec(name)
  if (!six) return undefined
  const digits = (six[1] as string).replaceAll('.', '').split('').reverse().join('')
  return formatAddress(Uint8Array.from(digits.match(/../g) ?? [], (pair) => parseInt(pair, 16)))
}

/** The shuffle of Fisher and Yates. */
function shuffle<T>(list: readonly T[], rng: Rng): T[] {
  const out = [...list]
  for (let i = out.length - 1; i > 0; i--) {
    const j = rng.below(i + 1)
    ;[out[i], out[j]] = [out[j] as T, out[i] as T]
  }
  return out
}
