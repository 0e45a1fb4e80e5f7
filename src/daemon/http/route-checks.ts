import { X509Certificate } from 'node:crypto'
import { hostname, networkInterfaces } from 'node:os'
import type { ServiceRoute } from '#manager/http/status.js'
import type { ReadTx } from '#manager/store/store.js'
import { wildcardOf } from '#model/http/http-certificate.js'
import { namesOf } from '#model/http/http-route.js'
import { fallbackCertificateName } from '#model/http/http-secret-rows.js'
import { nodeName } from '#model/node.js'

export interface AddressOwner {
  nodeName: string
  /** `node h2` or `this host` */
  title: string
}

/** Says whose an address is, if it is one of the swarm's. */
export function addressOwnersIn(tx: ReadTx): (address: string) => AddressOwner | undefined {
  const owners = new Map<string, AddressOwner>()
  for (const node of tx.list('node'))
    for (const address of [node.status.address, node.description?.dataPathAddress])
      if (address) owners.set(address, { nodeName: nodeName(node), title: `node ${nodeName(node)}` })
  // Reading them lists every container's link.
  let own: string[] | undefined
  const listOwn = (): string[] =>
    (own ??= Object.values(networkInterfaces()).flatMap((list = []) => list.map(({ address }) => address)))
  const isOwn = (address: string): boolean => address.startsWith('127.') || listOwn().includes(address)
  return (address) => owners.get(address) ?? (isOwn(address) ? { nodeName: hostname(), title: 'this host' } : undefined)
}

/** Whether a server's certificate is the one that the store has for the name. */
export function isCertificateOf(tx: ReadTx, name: string, served: X509Certificate | undefined): boolean {
  const issued = tx.get('httpCertificate', name)?.issued
  return issued !== undefined && served?.raw.equals(new X509Certificate(issued.chainPem).raw) === true
}

/** Whether a server is one of the swarm's proxies, by the certificate that it has for the name. */
export function isOfSwarm(tx: ReadTx, name: string, served: X509Certificate | undefined): boolean {
  const names = [name, wildcardOf(name), fallbackCertificateName]
  return names.some((one) => isCertificateOf(tx, one, served))
}

export const recordRemedy = 'add an A or AAAA record with the address of a node'

/** The name itself comes before its wildcard, and a longer path before a shorter one. */
export function findRoute(routes: readonly ServiceRoute[], name: string, path: string): ServiceRoute | undefined {
  const onPath = routes
    .filter(({ route }) => `${path}/`.startsWith(`${route.path}/`))
    .sort((a, b) => b.route.path.length - a.route.path.length)
  const wildcard = wildcardOf(name)
  return (
    onPath.find(({ route }) => namesOf(route).includes(name)) ??
    onPath.find(({ route }) => namesOf(route).includes(wildcard))
  )
}
