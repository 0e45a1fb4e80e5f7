import { strict as assert } from 'node:assert'
import { createPublicKey } from 'node:crypto'
import { once } from 'node:events'
import { createServer as createProxy, type RequestListener } from 'node:http'
import { createServer, type Server } from 'node:https'
import type { AddressInfo } from 'node:net'
import { hostAcmeNetwork } from '#manager/http/acme/acme-network.js'
import { checkChain, createRequest, renewalIdOf } from '#manager/http/acme/chain.js'
import { AcmeClient } from '#manager/http/acme/client.js'
import { createKeyPem } from '#manager/http/acme/jws.js'
import { completeOrder } from '#manager/http/acme/order.js'
import { retryAfterMs } from '#manager/http/acme/problem.js'
import { readCsr } from '#pki/csr.js'
import { generateKeyPair, signingAlgorithm, x509 } from '#pki/x509.js'
import { Transport } from '#registry/transport.js'
import { issueCertificate, type Issued } from '#test/support/http/issue-certificate.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

const name = 'app.example.test'
const errorType = 'urn:ietf:params:acme:error:'

describe('the ACME client with an authority that misbehaves', () => {
  const account = { keyPem: createKeyPem(), url: 'https://127.0.0.1/account' }
  const { signal } = new AbortController()
  let root: Issued
  let server: Server
  let base = ''
  let handle: RequestListener
  let transport: Transport
  let clock: ManualClock
  let client: AcmeClient
  let posts = 0
  const answer = (status: number, body: object, headers = {}): void =>
    void (handle = (_, response) => response.writeHead(status, headers).end(JSON.stringify(body)))
  const createClient = (directoryUrl: string): AcmeClient =>
    new AcmeClient({ directoryUrl, trust: { id: '', insecure: false, ca: [root.pem] }, transport, clock, signal })

  before(async () => {
    root = await issueCertificate('root')
    const { pem, keyPem } = await issueCertificate('127.0.0.1', root)
    server = createServer({ cert: pem, key: keyPem }, (request, response) => {
      response.setHeader('Replay-Nonce', 'nonce')
      const directory = { newNonce: `${base}/dir`, newAccount: base, newOrder: base, renewalInfo: base }
      if (request.url === '/dir') return void response.end(JSON.stringify(directory))
      posts++
      handle(request, response)
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    base = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
  })
  after(() => server.close().closeAllConnections())
  beforeEach(() => {
    posts = 0
    clock = new ManualClock()
    transport = new Transport({ userAgent: 'test' })
    client = createClient(`${base}/dir`)
  })
  afterEach(() => transport[Symbol.dispose]())

  it('reports subproblems in one line without control characters', async () => {
    const subproblems = [{ type: `${errorType}caa`, detail: 'not\n\u001b[1mallowed', identifier: { value: name } }]
    answer(403, { type: `${errorType}compound`, detail: 'two problems', subproblems })
    await assert.rejects(client.placeOrder(account, name), {
      message: `the authority refuses: two problems (compound); ${name}: not [1mallowed (caa)`,
      type: 'compound',
    })
  })

  it('gives up on an authority that rejects every nonce', async () => {
    answer(400, { type: `${errorType}badNonce` })
    await assert.rejects(client.placeOrder(account, name), { name: 'AuthorityAway' })
    assert.equal(posts, 10)
  })

  it('orders without "replaces" if the authority refuses that, but not after a rate limit', async () => {
    handle = (_, response) => {
      if (posts === 1) response.writeHead(409).end(JSON.stringify({ type: `${errorType}alreadyReplaced` }))
      else response.writeHead(201, { location: `${base}/order` }).end('{}')
    }
    assert.equal(await client.placeOrder(account, name, 'a.b'), `${base}/order`)
    answer(429, { type: `${errorType}rateLimited` })
    await assert.rejects(client.placeOrder(account, name, 'a.b'), { type: 'rateLimited' })
    assert.equal(posts, 3)
  })

  it('limits the size and the time of an answer', async () => {
    answer(200, { padding: 'x'.repeat(200_000) })
    await assert.rejects(client.readOrder(account, base), /more than the 131072 bytes/)
    handle = (_, response) => void response.write('{', () => void clock.advance(30_000))
    await assert.rejects(client.readOrder(account, base), /no answer from 127.0.0.1:\d+ within 30 s/)
  })

  it('refuses URLs without HTTPS, a page that is no directory, and an empty renewal window', async () => {
    answer(201, {}, { location: base.replace('https', 'http') })
    await assert.rejects(client.placeOrder(account, name), /no usable URL for "order"/)
    await assert.rejects(createClient(`${base}/page`).placeOrder(account, name), /page gives no ACME directory/)
    answer(200, { suggestedWindow: { start: '2030-01-02T00:00:00Z', end: '2030-01-01T00:00:00Z' } })
    await assert.rejects(client.readRenewalInfo('a.b'), /without a valid window/)
  })

  it('asks about a slow order within minutes whatever Retry-After says, and gives each step a day', async () => {
    const order = { accountUrl: account.url, url: base, keyPem: createKeyPem(), startedAtMs: clock.nowMs() }
    const saveOrder = async (change: object): Promise<void> => void Object.assign(order, change)
    const complete = (): Promise<unknown> => completeOrder({ client, account, saveOrder, clock, signal }, name, order)
    const statuses = ['pending', 'pending', 'ready']
    handle = (_, response) =>
      void response
        .setHeader('retry-after', '86400')
        .end(JSON.stringify({ status: statuses.shift() ?? 'processing', finalize: base }))
    for (const [hours, pauseMs] of [
      [0, 10_000],
      [1, 180_000],
      [25, 10_000],
      [1, 180_000],
    ] as const) {
      await clock.advance(hours * 3_600_000)
      await assert.rejects(complete(), { name: 'OrderPending', pauseMs })
    }
    await clock.advance(24 * 3_600_000)
    await assert.rejects(complete(), { name: 'AcmeProblem' })
  })

  it("goes through the daemon's HTTP proxy", async () => {
    const targets: unknown[] = []
    const proxy = createProxy().on('connect', ({ url }, socket) => {
      targets.push(url)
      socket.end('HTTP/1.1 403 Forbidden\r\n\r\n')
    })
    await once(proxy.listen(0, '127.0.0.1'), 'listening')
    const httpsProxy = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`
    transport = hostAcmeNetwork({ httpProxy: '', httpsProxy, noProxy: '' }).createTransport()
    await assert.rejects(createClient('https://ca.invalid/dir').findAccount(account.keyPem), /HTTP status 403/)
    proxy.close()
    assert.deepEqual(targets, ['ca.invalid:443'])
  })
})

describe('the parts of ACME messages', () => {
  it('reads Retry-After as seconds or a date, up to a week', () => {
    const nowMs = Date.parse('2030-01-01T00:00:00Z')
    const texts = ['120', 'Tue, 01 Jan 2030 00:01:00 GMT', 'Mon, 01 Jan 2029 00:00:00 GMT', 'soon', '9'.repeat(30)]
    assert.deepEqual(
      texts.map((text) => retryAfterMs({ 'retry-after': text }, nowMs)),
      [120_000, 60_000, 0, 0, 7 * 86_400_000],
    )
  })

  it('requests an IPv6 address as an address', async () => {
    const keyPem = createKeyPem()
    const request = await readCsr(
      Buffer.from(await createRequest('2001:db8::1', keyPem), 'base64url').toString('base64'),
    )
    const der = Buffer.from(request.rawData)
    assert.ok(der.includes(Buffer.from('871020010db8000000000000000000000001', 'hex')))
    assert.ok(der.includes(createPublicKey(keyPem).export({ format: 'der', type: 'spki' })))
  })

  it('gives the renewal id of the example in RFC 9773, 4.1', async () => {
    const { X509CertificateGenerator, AuthorityKeyIdentifierExtension } = await x509()
    const certificate = await X509CertificateGenerator.createSelfSigned({
      serialNumber: '0087654321',
      name: 'CN=example',
      keys: await generateKeyPair(),
      signingAlgorithm,
      extensions: [new AuthorityKeyIdentifierExtension('69885b6b87464041e1b37b847ba0ae2cde01c8d4')],
    })
    assert.equal(await renewalIdOf(certificate.toString('pem')), 'aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE')
  })

  it('accepts only a valid chain for the name and key, and keeps nothing but its certificates', async () => {
    const [root, other] = [await issueCertificate('root'), await issueCertificate('root')]
    const leaf = await issueCertificate(name, root)
    const check = (text: string, wanted = name, nowMs = Date.now()): string =>
      checkChain(text, wanted, leaf.keyPem, nowMs).chainPem
    assert.equal(check(`${leaf.pem}\n${other.keyPem}${root.pem}`), `${leaf.pem}\n${root.pem}\n`)
    assert.throws(() => check(root.pem), /is for another key/)
    assert.throws(() => check(leaf.pem, 'other.example.test'), /is not for other.example.test/)
    assert.throws(() => check(`${leaf.pem}\n${other.pem}`), /is not signed by its chain/)
    assert.throws(() => check(leaf.pem, name, Date.now() + 2 * 3_600_000), /expired at/)
    assert.throws(() => check('<html>'), /cannot be read/)
    assert.throws(() => check(leaf.pem + root.pem.repeat(6)), /too long a chain/)
  })
})
