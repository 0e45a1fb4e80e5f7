import packet, { type Answer, type OptAnswer, type Packet, type Question } from 'dns-packet'
import { groupBy } from '#base/group.js'
import {
  headerOnly,
  isPlainQuery,
  readQuery,
  ResponseCode,
  udpBytesMax,
  udpBytesOf,
} from '#engine/network/dns/message.js'
import type { DnsChallengeRow } from '#model/http/dns-challenge.js'

type Zone = Pick<DnsChallengeRow, 'nameServers' | 'texts'>

/** By name, in lower case. */
export type Zones = ReadonlyMap<string, Zone>

/** A query has one name and a few options. A longer message is not parsed. */
const queryBytesMax = 512
const recordsMax = 16
/** No resolver may keep an answer: the next order has another value. */
const ttl = 0
/** The upper bits of the code BADVERS (RFC 6891, 6.1.3). */
const badVersion = 1

/** Several wildcards share a zone if their CNAME records lead to it. */
export function zonesOf(rows: readonly DnsChallengeRow[]): Zones {
  const zones = new Map<string, Zone>()
  for (const [name, shared] of groupBy(rows, ({ zone }) => zone)) {
    const unite = (field: keyof Zone): string[] => [...new Set(shared.flatMap((row) => row[field]))]
    zones.set(name, { nameServers: unite('nameServers'), texts: unite('texts') })
  }
  return zones
}

/** The response to a message from anywhere, of at most 1,232 bytes. A refusal is never longer than its query. */
export function answerQuery(zones: Zones, bytes: Buffer, protocol: 'udp' | 'tcp'): Buffer | undefined {
  const query = bytes.length > queryBytesMax ? undefined : readQuery(bytes)
  if (query === undefined) return undefined
  if (query === 'malformed') return headerOnly(bytes, ResponseCode.formatError)
  if (!isPlainQuery(query)) return headerOnly(bytes, ResponseCode.notImplemented)
  const { question, packet: asked } = query
  const edns = asked.additionals?.find((record) => record.type === 'OPT')
  const extendedRcode = edns?.ednsVersion ? badVersion : 0
  const respond = (flags: number, records: Pick<Packet, 'answers' | 'authorities'> = {}): Buffer =>
    packet.encode({
      type: 'response',
      id: asked.id,
      flags: flags | ((asked.flags ?? 0) & packet.RECURSION_DESIRED),
      // Resolvers mix the case of a name, and expect it back unchanged.
      questions: [question],
      additionals: edns ? [{ type: 'OPT', name: '.', udpPayloadSize: udpBytesMax, extendedRcode } as OptAnswer] : [],
      ...records,
    })
  const zone = zones.get(question.name.toLowerCase())
  if (!zone || question.class !== 'IN' || ['AXFR', 'IXFR'].includes(question.type) || extendedRcode !== 0) {
    const refusal = respond(extendedRcode === 0 ? ResponseCode.refused : ResponseCode.noError)
    // A name that is not UTF-8 grows when it is encoded again.
    return refusal.length <= bytes.length ? refusal : headerOnly(bytes, ResponseCode.refused)
  }
  const answers = recordsOf(zone, question)
  const records = { answers, authorities: answers.length === 0 ? [startOfAuthority(zone, question.name)] : [] }
  let response = respond(packet.AUTHORITATIVE_ANSWER, records)
  // The leader starts no challenge whose value it cannot see, so a value that is left out waits for the others.
  while (response.length > udpBytesMax && answers.pop()) response = respond(packet.AUTHORITATIVE_ANSWER, records)
  const fits = protocol === 'tcp' || response.length <= udpBytesOf(query)
  return fits ? response : respond(packet.AUTHORITATIVE_ANSWER | packet.TRUNCATED_RESPONSE)
}

function recordsOf(zone: Zone, { name, type }: Question): Answer[] {
  if (type === 'TXT') return zone.texts.slice(0, recordsMax).map((data) => ({ name, type, ttl, data }))
  if (type === 'NS') return zone.nameServers.slice(0, recordsMax).map((data) => ({ name, type, ttl, data }))
  return type === 'SOA' ? [startOfAuthority(zone, name)] : []
}

/** Nobody copies the zone, so only `minimum` has an effect: it is the lifetime of an empty answer (RFC 2308, 4). */
function startOfAuthority({ nameServers: [mname = '.'] }: Zone, name: string): Answer {
  const times = { refresh: 3_600, retry: 600, expire: 86_400, minimum: ttl }
  return { name, type: 'SOA', ttl, data: { mname, rname: 'nobody.invalid', serial: 1, ...times } }
}
