import { Resolver } from 'node:dns/promises'
import type { ProxySettings } from '#registry/proxies.js'
import { Transport } from '#registry/transport.js'
import { TrustStore } from '#registry/trust-store.js'
import { resolveHostName } from '#sys/host-lookup.js'
import { version } from '#sys/version.js'

/** A leader's way to the authority and to the swarm's public names. A manager without it orders nothing. */
export interface AcmeNetwork {
  createTransport(): Transport
  /** The roots that this host trusts, in PEM. */
  readHostRoots(): Promise<readonly string[]>
  /** The IPv4 and IPv6 addresses of a name. Empty if it has none. Rejects if no name server answers. */
  resolve(name: string): Promise<string[]>
  /** The targets of a name's NS records. Empty if it has none, or no name server answers. */
  resolveNameServers(name: string): Promise<string[]>
  /** The port of name servers. */
  dnsPort: number
  /** The port on which authorities fetch tokens (RFC 8555, 8.3). */
  challengePort: number
}

/** The network of this host, with the daemon's HTTP proxies. */
export function hostAcmeNetwork(proxies: ProxySettings): AcmeNetwork {
  return {
    createTransport: () => new Transport({ userAgent: `skep/${version}`, proxies }),
    readHostRoots: async () => (await new TrustStore([]).of([], false)).ca ?? [],
    resolve: resolveName,
    resolveNameServers: (name) =>
      createResolver()
        .resolveNs(name)
        .catch(() => []),
    dnsPort: 53,
    challengePort: 80,
  }
}

const createResolver = (): Resolver => new Resolver({ timeout: 2_000, tries: 2 })

/**
 * Asks the name servers first, as the authority does: `/etc/hosts` often gives a host's own name a loopback address.
 * That file still serves names of a private authority that no name server has.
 */
async function resolveName(name: string): Promise<string[]> {
  const resolver = createResolver()
  const answers = await Promise.allSettled([resolver.resolve4(name), resolver.resolve6(name)])
  const addresses = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []))
  return addresses.length > 0 ? addresses : resolveHostName(name)
}
