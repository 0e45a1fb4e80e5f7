import type { ServiceSpec } from '../service.js'

/** Where the public DNS sends the questions for a wildcard's challenge. */
export interface Delegation {
  /** `_acme-challenge.example.com`, or the name at the end of its CNAME records. */
  zone: string
  /** The targets of the zone's NS records. */
  nameServers: string[]
  /** The nodes that have the targets' addresses. Empty if one is no node's: then all listen, as NAT may lead to any. */
  nodeIds: string[]
}

/** In the table of the proxies' network, followed by a wildcard. The value is a `DnsChallengeRow` in JSON. */
export const dnsChallengeKeyPrefix = 'dns-challenge/'

export interface DnsChallengeRow extends Delegation {
  /** The TXT records: the swarm's marker, then the value of an open challenge. */
  texts: string[]
}

/** The name whose TXT record proves a wildcard (RFC 8555, 8.4). */
export const challengeNameOf = (wildcard: string): string => `_acme-challenge${wildcard.slice(1)}`

/** The TXT record that tells this swarm's name servers from others. Authorities ignore records that they do not expect. */
export const swarmMarkerOf = (clusterId = ''): string => `skep-swarm=${clusterId.slice(0, 12)}`

/** The name that skep suggests for its name servers. The wildcard's own address records already cover it. */
export const nameServerOf = (wildcard: string): string => `skep-ns${wildcard.slice(1)}`

/** What the owner of a domain has to do once. */
export function delegationRemedy(wildcard: string): string {
  const server = nameServerOf(wildcard)
  return `add the DNS record "${challengeNameOf(wildcard)}. NS ${server}.", point ${server} at one or more nodes, and open their port 53 for UDP and TCP`
}

export const publishesDnsPort = ({ endpoint }: ServiceSpec): boolean =>
  endpoint?.ports.some(({ publishedPort }) => publishedPort === 53) ?? false

export const dnsPortRemedy = 'publish it with mode=host on other nodes, or use cert=SECRET'

export const notDelegatedError = (wildcard: string): string =>
  `for a certificate that browsers trust, ${delegationRemedy(wildcard)}; or use cert=SECRET`
