import type { Duplex } from 'node:stream'
import { TLSSocket, type DetailedPeerCertificate } from 'node:tls'
import type { ApiUser } from '#model/api-user.js'

/** The connections that managers have opened to this node, with the user for whom each acts. */
export const usersOfManagers = new WeakMap<Duplex, ApiUser>()

/** The client of a connection. */
export function userOf(socket: Duplex): ApiUser {
  if (!(socket instanceof TLSSocket)) return usersOfManagers.get(socket) ?? {}
  const certificates: string[] = []
  const own = socket.getPeerCertificate(true)
  // The chain of a root ends in itself, and an unverified client has an empty one.
  for (let one: DetailedPeerCertificate | undefined = own; one?.raw; one = one.issuerCertificate) {
    const text = pem(one.raw)
    if (certificates.includes(text)) break
    certificates.push(text)
  }
  if (certificates.length === 0) return {}
  const name: string | string[] | undefined = own.subject.CN
  const user = Array.isArray(name) ? name.at(-1) : name
  return { certificates, ...(user !== undefined && { user }) }
}

function pem(der: Buffer): string {
  const lines = der.toString('base64').match(/.{1,64}/g) ?? []
  return `-----BEGIN CERTIFICATE-----\n${lines.join('\n')}\n-----END CERTIFICATE-----\n`
}
