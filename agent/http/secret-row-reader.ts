import { deepEqual } from '#model/schema/equality.js'
import { isAddressName, isWildcardName, namesOf } from '#model/http/http-route.js'
import {
  acmeThumbprintKey,
  certificateKeyPrefix,
  fallbackCertificateName,
  notOrderedKeyPrefix,
  usersKeyPrefix,
  type CertificateRow,
} from '#model/http/http-secret-rows.js'
import type { ProxyCertificate, ProxyRoute, ProxyState } from './proxy-state.js'

export type ProxySecrets = Pick<
  ProxyState,
  'certificates' | 'defaultCertificate' | 'users' | 'acmeThumbprint' | 'orderedNames'
>

/** Reads certificates, users and what ACME challenges need from the rows of the proxies' network. */
export class SecretRowReader {
  /** The names that share each value. One certificate from a secret may serve a thousand. */
  private namesByValue = new Map<string, string[]>()
  private certificates: readonly ProxyCertificate[] = []
  private users: ReadonlyMap<string, string> = new Map()
  private orderedNames: readonly string[] = []

  /** Lists and maps that have not changed are the objects of the last call. */
  read(
    rows: ReadonlyMap<string, string>,
    routes: readonly ProxyRoute[],
    listHostAddresses: () => readonly string[],
  ): ProxySecrets {
    this.readCertificates(rows)
    this.readUsers(rows, routes)
    this.readOrderedNames(rows, routes)
    const defaultCertificate = this.chooseDefault(listHostAddresses)
    return {
      certificates: this.certificates,
      ...(defaultCertificate && { defaultCertificate }),
      users: this.users,
      orderedNames: this.orderedNames,
      acmeThumbprint: JSON.parse(rows.get(acmeThumbprintKey) ?? '""') as string,
    }
  }

  private readCertificates(rows: ReadonlyMap<string, string>): void {
    const namesByValue = new Map<string, string[]>()
    for (const [key, value] of rows) {
      if (!key.startsWith(certificateKeyPrefix)) continue
      const names = namesByValue.get(value) ?? []
      names.push(key.slice(certificateKeyPrefix.length))
      namesByValue.set(value, names)
    }
    for (const names of namesByValue.values()) names.sort()
    const known = new Map([...this.namesByValue.keys()].map((value, at) => [value, this.certificates[at]]))
    const isKnown = ([value, names]: [string, string[]]): boolean => deepEqual(this.namesByValue.get(value), names)
    if (namesByValue.size === known.size && [...namesByValue].every(isKnown)) return
    this.certificates = [...namesByValue].map(([value, names]) => {
      const same = isKnown([value, names]) ? known.get(value) : undefined
      return same ?? { ...(JSON.parse(value) as CertificateRow), names }
    })
    this.namesByValue = namesByValue
  }

  private readOrderedNames(rows: ReadonlyMap<string, string>, routes: readonly ProxyRoute[]): void {
    const names = routes
      .flatMap(({ route }) => (route.https === 'off' ? [] : namesOf(route)))
      .filter((name) => !isWildcardName(name) && !rows.has(notOrderedKeyPrefix + name))
    if (!deepEqual(names, this.orderedNames)) this.orderedNames = names
  }

  private readUsers(rows: ReadonlyMap<string, string>, routes: readonly ProxyRoute[]): void {
    const users = new Map<string, string>()
    for (const { basicAuthSecret: secret } of routes.map(({ route }) => route)) {
      if (secret === undefined || users.has(secret)) continue
      const value = rows.get(usersKeyPrefix + secret.toLowerCase())
      if (value !== undefined) users.set(secret, JSON.parse(value) as string)
    }
    if (!deepEqual([...users], [...this.users])) this.users = users
  }

  /**
   * Clients send no name when they ask for an address (RFC 6066, section 3). Behind NAT, the host does not have the
   * address under which it is reached, so any certificate for an address is a better guess than the fallback.
   */
  private chooseDefault(listHostAddresses: () => readonly string[]): ProxyCertificate | undefined {
    const forAddresses = this.certificates.filter(({ names }) => names.some(isAddressName))
    if (forAddresses.length === 0) return this.certificates.find(({ names }) => names.includes(fallbackCertificateName))
    forAddresses.sort((a, b) => (String(a.names) < String(b.names) ? -1 : 1))
    const own = new Set(forAddresses.length > 1 ? listHostAddresses() : [])
    return forAddresses.find(({ names }) => names.some((name) => own.has(name))) ?? forAddresses[0]
  }
}
