import type { Answer, DecodedPacket } from 'dns-packet'
import { unlessAborted } from '#base/abort.js'
import type { Delegation } from '#model/http/dns-challenge.js'
import { askForTexts, type DnsDeps } from './dns-query.js'

/*
 * Finds and checks a delegation by asking the authoritative servers. A resolver would remember for up to hours that a
 * record was missing, and cannot show NS records that lead to a server that does not run yet.
 */

/** Referrals and CNAME records together. */
const stepsMax = 8
const nameServersMax = 8
const addressesMax = 16

export type DelegatedZone = Pick<Delegation, 'zone' | 'nameServers'>

/** Follows CNAME records to a name with NS records. `unknown` means that the domain's servers gave no usable answer. */
export async function findDelegation(deps: DnsDeps, start: string): Promise<DelegatedZone | 'none' | 'unknown'> {
  let name = start
  let servers = await findParentServers(deps, name)
  for (let step = 0; step < stepsMax; step++) {
    const response = await askInTurn(deps, await addressesOf(deps, servers), name)
    if (!response) return 'unknown'
    const [alias] = targetsOf(response.answers, 'CNAME', name)
    if (alias !== undefined) {
      name = alias
      servers = await findParentServers(deps, name)
      continue
    }
    const referral = referralIn(response, name)
    if (!referral) return 'none'
    // A wildcard's own CNAME record also matches the challenge, and often leads to the domain itself.
    if (referral.zone === name) return start.endsWith(`.${name}`) ? 'none' : referral
    servers = referral.nameServers
  }
  return 'none'
}

/** The addresses of name servers, sorted, so that messages and the store change only with the facts. */
export async function addressesOf({ network, signal }: DnsDeps, servers: readonly string[]): Promise<string[]> {
  const lookUps = servers.slice(0, nameServersMax).map((server) => network.resolve(server).catch((): string[] => []))
  const addresses = await unlessAborted(Promise.all(lookUps), signal)
  return [...new Set(addresses.flat())].sort().slice(0, addressesMax)
}

/**
 * The addresses that answer for the zone, by whether they have the TXT record. Those that are silent or refuse are in
 * neither list, because resolvers pass over them.
 */
export async function probeServers(
  deps: DnsDeps,
  addresses: readonly string[],
  zone: string,
  text: string,
): Promise<{ having: string[]; lacking: string[] }> {
  const verdicts = await Promise.all(
    addresses.map(async (address) => {
      const response = await askForTexts(deps, address, zone)
      if (!response?.flag_aa) return 'silent'
      const hasText = response.answers?.some((record) => record.type === 'TXT' && String(record.data) === text)
      return hasText ? 'having' : 'lacking'
    }),
  )
  return {
    having: addresses.filter((_, at) => verdicts[at] === 'having'),
    lacking: addresses.filter((_, at) => verdicts[at] === 'lacking'),
  }
}

/** The name servers of the closest zone above the name. */
async function findParentServers({ network, signal }: DnsDeps, name: string): Promise<string[]> {
  for (const parent of suffixesOf(name).slice(1)) {
    const servers = await unlessAborted(network.resolveNameServers(parent), signal)
    if (servers.length > 0) return servers.toSorted()
  }
  return []
}

/** The first response that is authoritative or a referral. */
async function askInTurn(deps: DnsDeps, addresses: string[], name: string): Promise<DecodedPacket | undefined> {
  for (const address of addresses) {
    const response = await askForTexts(deps, address, name)
    if (response && !response.flag_tc && (response.flag_aa || referralIn(response, name))) return response
  }
  return undefined
}

/** RFC 1034, 4.3.2. */
function referralIn({ flag_aa: isAuthoritative, authorities }: DecodedPacket, name: string): DelegatedZone | undefined {
  // An authoritative answer may list the servers of its own zone, which are no referral.
  return (isAuthoritative ? [name] : suffixesOf(name))
    .map((zone) => ({ zone, nameServers: targetsOf(authorities, 'NS', zone) }))
    .find(({ nameServers }) => nameServers.length > 0)
}

/** Only plain host names are taken, because they go into messages and to all nodes. */
function targetsOf(records: Answer[] | undefined, type: 'NS' | 'CNAME', name: string): string[] {
  return (records ?? [])
    .flatMap((record) => (record.type === type && record.name.toLowerCase() === name ? record.data.toLowerCase() : []))
    .filter((target) => /^[\w-]{1,63}(\.[\w-]{1,63})*$/.test(target))
    .sort()
    .slice(0, nameServersMax)
}

/** `a.b.c`, `b.c` and `c`. */
const suffixesOf = (name: string): string[] => name.split('.').map((_, at, labels) => labels.slice(at).join('.'))
