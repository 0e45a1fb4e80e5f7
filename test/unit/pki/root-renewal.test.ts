import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { connect, createServer } from 'node:tls'
import { errnoOf } from '#base/errors.js'
import { readDated } from '#pki/certificate-dates.js'
import { createHttpRoot, extraDomainsIn } from '#pki/http-authority.js'
import { createRootCa, rootDigest } from '#pki/root-ca.js'
import { endOfCopyMs, isOwnSwarmRoot, keepVouchedFor, latestPemOf, renewRoot, trustAnchors } from '#pki/root-renewal.js'
import { issueCertificate, type Issued } from '#test/support/http/issue-certificate.js'

const yearMs = 365.25 * 86_400_000
const nowMs = Date.UTC(2030, 0)
const yearsOf = (pem: string): number[] => readDated(pem).map(({ notAfterMs }) => new Date(notAfterMs).getUTCFullYear())

/** `ok`, or the code with which OpenSSL refuses the server. */
async function verify(leaf: Issued, ca: string): Promise<string | undefined> {
  const server = createServer({ cert: leaf.pem, key: leaf.keyPem }, (socket) => socket.end()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const socket = connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, ca })
  try {
    return await once(socket, 'secureConnect').then(() => 'ok', errnoOf)
  } finally {
    socket.destroy()
    server.close()
  }
}

describe('a root that has expired', () => {
  let root: Issued
  let leaf: Issued
  before(async () => {
    root = await issueCertificate('corp', undefined, -60_000)
    leaf = await issueCertificate('127.0.0.1', root)
  })

  it('still serves as a trust anchor, but only for valid certificates of its own key', async () => {
    assert.equal(await verify(leaf, root.pem), 'CERT_HAS_EXPIRED')
    const anchors = trustAnchors(root.pem)
    assert.equal(await verify(leaf, anchors), 'ok')
    assert.equal(await verify(await issueCertificate('127.0.0.1', root, -60_000), anchors), 'CERT_HAS_EXPIRED')
    const ofNamesake = await issueCertificate('127.0.0.1', await issueCertificate('corp'))
    assert.equal(await verify(ofNamesake, anchors), 'CERT_SIGNATURE_FAILURE')
  })

  it('vouches for its earlier signatures once it is renewed, and keeps its digest', async () => {
    const renewed = renewRoot({ certPem: root.pem, keyPem: root.keyPem }, Date.now())
    assert.equal(await verify(leaf, renewed), 'ok')
    assert.equal(await verify(leaf, latestPemOf(renewed)), 'ok')
    assert.equal(rootDigest(renewed), rootDigest(root.pem))
    const [first, second] = readDated(renewed).map(({ certificate }) => certificate)
    assert.ok(second?.verify(second.publicKey))
    assert.notEqual(second?.serialNumber, first?.serialNumber)
  })
})

describe('the renewal of a root', () => {
  it('keeps the constraints of the root for HTTPS, whose end stays when they change', async () => {
    const first = await createHttpRoot({ extraDomains: ['a.com'], nowMs })
    const renewed = { ...first, certPem: renewRoot(first, nowMs + 10 * yearMs) }
    assert.deepEqual([yearsOf(renewed.certPem), extraDomainsIn(renewed.certPem)], [[2050, 2060], ['a.com']])
    const changed = await createHttpRoot({ extraDomains: ['b.com'], earlier: renewed, nowMs: nowMs + 15 * yearMs })
    assert.deepEqual([yearsOf(changed.certPem), extraDomainsIn(changed.certPem)], [[2050, 2060], ['b.com']])
    const yearOfCopy = (years: number): number =>
      new Date(endOfCopyMs(changed.certPem, nowMs + years * yearMs)).getUTCFullYear()
    assert.deepEqual([-30, 9, 11].map(yearOfCopy), [2050, 2050, 2060])
  })

  it("is only for skep's own roots", async () => {
    const short = await issueCertificate('swarm-ca')
    const own = await createRootCa(nowMs)
    const roots = [own, { ...own, keyPem: '' }, await createRootCa(nowMs, 'corp'), { ...short, certPem: short.pem }]
    assert.deepEqual(roots.map(isOwnSwarmRoot), [true, false, false, false])
  })

  it('is trusted by a joining node, unlike any other root beside the one of its token', async () => {
    const [own, other] = [await createRootCa(nowMs), await createRootCa(nowMs)]
    const renewed = renewRoot(own, nowMs + yearMs)
    const unsigned = latestPemOf(trustAnchors(own.certPem))
    assert.equal(keepVouchedFor(renewed + other.certPem + unsigned), renewed)
  })
})
