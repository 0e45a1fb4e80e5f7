import type { IssuedCertificate } from '#model/http/http-certificate.js'
import { isAddressName, isWildcardName, namesOf, type HttpRoute } from '#model/http/http-route.js'
import { fallbackCertificateName } from '#model/http/http-secret-rows.js'
import { isPrivateName, isSwarmName } from '#model/http/private-names.js'

/** Where the certificate for a name has to come from. */
export type WantedCertificate =
  { source: 'acme' } | { source: 'swarm'; names: readonly string[] } | { source: 'secret'; secret: string }

/** Keeps a certificate for addresses small. */
const sharedAddressesMax = 100

/**
 * The certificates that routes need, by name. An ACME directory that the user has set may be a private one, so it is
 * also asked for names that Let's Encrypt refuses.
 */
export function wantedCertificates(
  routes: readonly HttpRoute[],
  hasOwnDirectory: boolean,
): Map<string, WantedCertificate> {
  const wanted = new Map<string, WantedCertificate>()
  for (const route of routes.filter(({ https }) => https !== 'off')) {
    for (const name of namesOf(route)) {
      if (wanted.get(name)?.source === 'secret') continue
      if (route.certificateSecret !== undefined) wanted.set(name, { source: 'secret', secret: route.certificateSecret })
      else wanted.set(name, isForAcme(name, hasOwnDirectory) ? { source: 'acme' } : { source: 'swarm', names: [name] })
    }
  }
  // Clients send no name for an address, so a proxy has one certificate for all addresses of its host.
  const addresses = [...wanted.keys()].filter((name) => isAddressName(name) && wanted.get(name)?.source === 'swarm')
  const names = addresses.sort()
  if (names.length <= sharedAddressesMax) for (const name of names) wanted.set(name, { source: 'swarm', names })
  if (routes.length > 0) wanted.set(fallbackCertificateName, { source: 'swarm', names: [fallbackCertificateName] })
  return wanted
}

function isForAcme(name: string, hasOwnDirectory: boolean): boolean {
  if (isSwarmName(name)) return false
  return hasOwnDirectory || (!isPrivateName(name) && (isAddressName(name) || name.includes('.')))
}

/** The names in the certificate that the swarm's authority signs, if any. A wildcard has one until ACME delivers. */
export function namesToSign(
  name: string,
  want: WantedCertificate | undefined,
  issued?: IssuedCertificate,
): readonly string[] | undefined {
  if (want?.source === 'swarm') return want.names
  return want?.source === 'acme' && isWildcardName(name) && issued?.source !== 'acme' ? [name] : undefined
}

/** The domains outside the private ones for which the swarm's authority has to sign, sorted. */
export function extraDomainsOf(wanted: ReadonlyMap<string, WantedCertificate>): string[] {
  const names = [...wanted].flatMap(([name, want]) => (namesToSign(name, want) && !isPrivateName(name) ? [name] : []))
  return [...new Set(names.map((name) => name.replace(/^\*\./, '')))].sort()
}
