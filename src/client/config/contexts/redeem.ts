import { createHash, generateKeyPairSync, X509Certificate } from 'node:crypto'
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls'
import { withTimeout, type Clock } from '#base/clock.js'
import { invalid, kindOf, unavailable } from '#base/errors.js'
import { parseHost } from '#client/host.js'
import { HttpClient } from '#client/http.js'
import { firstToAnswer } from '#client/manager-dialer.js'
import type { Invitation } from '#model/access/invitation.js'
import { complete, text } from '#model/schema/json-check.js'
import { redeemPath, whoamiPath, type RedemptionJson } from '#model/access/user-json.js'
import type { PortableKey } from './portable-key.js'

const redeemTimeoutMs = 60_000
const answer = complete<{ Certificate: string }>({ Certificate: text })

/** Creates a key, and has the swarm accept it. The private key never leaves this machine. */
export async function redeemInvitation(invitation: Invitation, clock: Clock): Promise<PortableKey> {
  const { name, secret, caDigest, managers } = invitation
  const found = await firstToAnswer(managers, clock, async (address, signal) => {
    const ca = await fetchCa(address, caDigest, signal)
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
  const body: RedemptionJson = { Name: name, Secret: secret, PublicKey: publicKey }
  const redeemed = found.http.json('POST', redeemPath, { body })
  const late = (): Error => unavailable(`the manager at ${found.address} does not answer: try again`)
  const { Certificate: cert } = answer(await withTimeout(clock, redeemTimeoutMs, redeemed, late), '')
  return { ca: found.ca, cert, key: privateKey, managers: [...new Set([found.address, ...managers])] }
}

/** Takes the CA with this digest from a server's chain. Nothing is sent, because the server is not verified yet. */
async function fetchCa(address: string, digest: string, signal: AbortSignal): Promise<string> {
  const socket = (await new HttpClient(parseHost(address, true), { verify: false }).connection(signal)) as TLSSocket
  const { issuerCertificate: issuer }: Partial<DetailedPeerCertificate> = socket.getPeerCertificate(true) ?? {}
  socket.destroy()
  if (!issuer || createHash('sha256').update(issuer.raw).digest('hex') !== digest)
    throw invalid('the invitation is of another swarm than the one at this address')
  return new X509Certificate(issuer.raw).toString()
}
