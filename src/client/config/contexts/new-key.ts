import { createHash, generateKeyPairSync, X509Certificate } from 'node:crypto'
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls'
import { withTimeout, type Clock } from '#base/clock.js'
import { invalid, kindOf, unavailable } from '#base/errors.js'
import { parseHost } from '#client/host.js'
import { HttpClient } from '#client/http.js'
import { firstToAnswer } from '#client/manager-dialer.js'
import type { SwarmAddress } from '#model/access/swarm-address.js'
import { whoamiPath } from '#model/access/user-json.js'
import type { PortableKey } from './portable-key.js'

const answerTimeoutMs = 60_000

/** A key that is not registered yet, and a manager that can do so. The private key never leaves this machine. */
export interface NewKey {
  publicKeyPem: string
  ask(method: 'GET' | 'POST', path: string, body?: object): Promise<unknown>
  withCertificate(cert: string): PortableKey
}

/** `source` names where the address is from, such as `the invitation`. */
export async function createKey({ caDigest, managers }: SwarmAddress, source: string, clock: Clock): Promise<NewKey> {
  const found = await firstToAnswer(managers, clock, async (address, signal) => {
    const ca = await fetchCa(address, caDigest, signal)
    if (ca === undefined) throw invalid(`${source} is of another swarm than the one at this address`)
    const http = new HttpClient(parseHost(address, true), { ca, verify: true })
    // Only a manager with a quorum says that it knows no such key.
    await http.json('GET', whoamiPath, { signal }).catch((thrown: unknown) => {
      if (kindOf(thrown) !== 'unauthorized') throw thrown
    })
    return { address, ca, http }
  })
  const { publicKey, privateKey } = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  })
  const late = (): Error => unavailable(`the manager at ${found.address} does not answer: try again`)
  return {
    publicKeyPem: publicKey,
    ask: (method, path, body) => withTimeout(clock, answerTimeoutMs, found.http.json(method, path, { body }), late),
    withCertificate: (cert) => ({
      ca: found.ca,
      cert,
      key: privateKey,
      managers: [...new Set([found.address, ...managers])],
    }),
  }
}

/**
 * Takes the CA with this digest from a server's chain, and the certificates with which it has renewed itself. Nothing is
 * sent, because the server is not verified yet.
 */
async function fetchCa(address: string, digest: string, signal: AbortSignal): Promise<string | undefined> {
  const socket = (await new HttpClient(parseHost(address, true), { verify: false }).connection(signal)) as TLSSocket
  const { issuerCertificate: issuer }: Partial<DetailedPeerCertificate> = socket.getPeerCertificate(true) ?? {}
  socket.destroy()
  if (!issuer || createHash('sha256').update(issuer.raw).digest('hex') !== digest) return undefined
  // The last certificate of a chain is its own issuer, or has none.
  const chain = new Set<Partial<DetailedPeerCertificate>>([issuer])
  for (const { issuerCertificate } of chain) if (issuerCertificate) chain.add(issuerCertificate)
  const { publicKey } = new X509Certificate(issuer.raw)
  return [...chain]
    .flatMap(({ raw }) => (raw ? new X509Certificate(raw) : []))
    .filter((one) => one.publicKey.equals(publicKey) && one.verify(publicKey))
    .join('')
}
